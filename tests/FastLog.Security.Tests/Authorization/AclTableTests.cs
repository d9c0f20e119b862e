using FastLog.Security.Authorization;

namespace FastLog.Security.Tests.Authorization;

public sealed class AclTableTests(ITestOutputHelper output)
{
    private const AclResourceType Topic = AclResourceType.Topic;

    private static readonly KafkaPrincipal[] Principals =
        [KafkaPrincipal.User("alice"), KafkaPrincipal.User("bob"), KafkaPrincipal.User("*"), new("Group", "alice")];

    private static readonly string[] Hosts = ["10.0.0.1", "10.1.0.1", "::1"];

    [Fact]
    public void After_any_changes_it_says_what_a_look_at_every_ACL_says()
    {
        var random = TestSeed.Begin(output);
        for (var round = 0; round < 8; round++)
        {
            var (table, acls) = (AclTable.Empty, new List<AclBinding>());
            for (var step = 0; step < 80 || acls.Count > 0; step++)
            {
                var isAdded = acls.Count == 0 || (step < 80 && random.Next(3) > 0);
                // Kafka can store one ACL under two ids.
                var acl = isAdded && (acls.Count == 0 || random.Next(8) > 0) ? Draw(random) : Pick(random, [.. acls]);
                table = table.With(acl, isAdded);
                if (isAdded)
                {
                    acls.Add(acl);
                }
                else
                {
                    acls.Remove(acl);
                }

                Compare(acls, table, [acl.ResourceName, DrawName(random), DrawName(random) + "ab"]);
            }
        }
    }

    [Fact]
    public void A_change_leaves_the_table_before_as_it_was()
    {
        var acl = new AclBinding(
            AclResourceType.Topic,
            "a",
            AclPatternType.Prefixed,
            "User:alice",
            "*",
            AclOperation.Read,
            AclPermissionType.Allow);
        var before = new AclTable([acl]);

        var after = before.With(acl, isAdded: false);

        Compare([acl], before, ["ab"]);
        Compare([], after, ["ab"]);
    }

    private static void Compare(List<AclBinding> acls, AclTable table, string[] names)
    {
        foreach (var (principal, host) in Principals.SelectMany(_ => Hosts, (principal, host) => (principal, host)))
        {
            Assert.Equal(
                names.Select(name => Said(RightsOf(acls, principal, host, name))),
                names.Select(name => Said(table.RightsOf(principal, host, Topic, name))));
            // No ACL has an x in its name, so these stand for all names that only begin with a prefix, or with none.
            var everywhere = acls.SelectMany(acl => new[] { acl.ResourceName, acl.ResourceName + "x" }).Append("x")
                .Distinct().Select(name => RightsOf(acls, principal, host, name)).ToList();
            var isAllMentioned = acls.Exists(acl => acl.ResourceType == Topic && IsAboutAll(acl));
            foreach (var (operation, isFree) in new[]
                { (AclOperation.Write, false), (AclOperation.Write, true), (AclOperation.Describe, false) })
            {
                Assert.Equal(
                    (isFree && !isAllMentioned) || everywhere.Exists(one => AclOperations.Has(one.Granted, operation)),
                    table.AllowSomewhere(principal, host, operation, Topic, isFree));
            }
        }
    }

    private static AclRights RightsOf(List<AclBinding> acls, KafkaPrincipal principal, string host, string name)
    {
        AclRights rights = default;
        foreach (var acl in acls.Where(acl => acl.ResourceType == Topic && IsAbout(acl, name)))
        {
            rights.HasAcls = true;
            var from = ClientHost.Normalize(acl.Host);
            if ((acl.Principal == AclBinding.Everyone || acl.Principal == $"{principal.PrincipalType}:{principal.Name}")
                && (from == AclBinding.Wildcard || from == host || HostRange.Parse(from)?.Contains(host) == true))
            {
                var isAllowed = acl.Permission == AclPermissionType.Allow;
                rights.Allowed |= isAllowed ? AclOperations.AllowedBy(acl.Operation) : 0;
                rights.Denied |= isAllowed ? 0 : AclOperations.DeniedBy(acl.Operation);
            }
        }

        return rights;
    }

    private static bool IsAbout(AclBinding acl, string name) => acl.PatternType switch
    {
        AclPatternType.Literal => acl.ResourceName == name || IsAboutAll(acl),
        AclPatternType.Prefixed => name.StartsWith(acl.ResourceName, StringComparison.Ordinal),
        _ => false,
    };

    private static bool IsAboutAll(AclBinding acl) =>
        acl is { PatternType: AclPatternType.Literal, ResourceName: AclBinding.Wildcard };

    private static (int, int, bool) Said(AclRights rights) => (rights.Allowed, rights.Denied, rights.HasAcls);

    private static AclBinding Draw(Random random) => new(
        random.Next(8) == 0 ? AclResourceType.Group : AclResourceType.Topic,
        DrawName(random),
        random.Next(20) == 0 ? AclPatternType.Match : Pick(random, AclPatternType.Literal, AclPatternType.Prefixed),
        Pick(random, "User:alice", "User:bob", "User:*", "Group:alice", "alice"),
        Pick(random, "*", "*", "10.0.0.1", "10.0.0.0/16", "0:0:0:0:0:0:0:1", "::1"),
        Pick(random, AclOperation.All, AclOperation.Read, AclOperation.Write, AclOperation.Describe),
        random.Next(3) == 0 ? AclPermissionType.Deny : AclPermissionType.Allow);

    private static string DrawName(Random random) => random.Next(30) switch
    {
        0 => "",
        1 => "*",
        _ => new string(random.GetItems("aab".AsSpan(), 1 + random.Next(5))),
    };

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];
}
