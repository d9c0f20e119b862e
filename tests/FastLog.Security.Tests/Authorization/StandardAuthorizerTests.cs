using System.Net;
using FastLog.Security.Authorization;
using static FastLog.Security.Authorization.AclOperation;
using static FastLog.Security.Authorization.AclPatternType;
using static FastLog.Security.Authorization.AclPermissionType;
using static FastLog.Security.Authorization.AclResourceType;

namespace FastLog.Security.Tests.Authorization;

public sealed class StandardAuthorizerTests(ITestOutputHelper output)
{
    private const string Here = "10.0.0.1";

    private static readonly KafkaPrincipal Alice = new("User", "alice");
    private static readonly KafkaPrincipal Bob = new("User", "bob");
    private static readonly AclOperation[] Operations = [.. Enum.GetValues<AclOperation>().Where(o => o > All)];

    [Fact]
    public void Without_ACLs_only_super_users_may_do_anything()
    {
        var authorizer = new StandardAuthorizer(new AclTable([]), new HashSet<KafkaPrincipal> { Alice }, false);

        Assert.True(Allows(authorizer, Alice, ClusterAction, Cluster, AclBinding.ClusterName));
        Assert.False(Allows(authorizer, Bob, Describe, Topic, "t"));
        Assert.True(authorizer.AllowsSomewhere(Alice, Here, Write, Topic));
        Assert.False(authorizer.AllowsSomewhere(Bob, Here, Write, Topic));
    }

    [Fact]
    public void Everyone_may_do_everything_to_what_no_ACL_is_about_when_so_configured()
    {
        var authorizer = With(isFree: true, Acl(Topic, "a", Literal, "User:alice", Read, Allow));

        Assert.True(Allows(authorizer, Bob, Write, Topic, "b"));
        Assert.False(Allows(authorizer, Bob, Read, Topic, "a"));
        Assert.False(Allows(authorizer, Alice, Write, Topic, "a"));
    }

    [Fact]
    public void What_forbids_counts_more_than_what_allows()
    {
        var authorizer = With(
            isFree: false,
            Acl(Topic, "*", Literal, "User:*", All, Allow),
            Acl(Topic, "secret-", Prefixed, "User:bob", Read, Deny));

        Assert.True(Allows(authorizer, Alice, Read, Topic, "secret-1"));
        Assert.False(Allows(authorizer, Bob, Read, Topic, "secret-1"));
        // To forbid reading is not to forbid knowing that it is there.
        Assert.True(Allows(authorizer, Bob, Describe, Topic, "secret-1"));
        Assert.True(Allows(authorizer, Bob, Read, Topic, "secre"));
    }

    [Theory]
    [InlineData("0:0:0:0:0:0:0:1", "::1", true)]
    [InlineData("2001:DB8::A", "2001:db8::a", true)]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1", true)]
    [InlineData("fe80::1", "fe80::1%3", true)]
    [InlineData("10.1", "10.0.0.1", false)]
    [InlineData("10.0.0.2", "10.0.0.1", false)]
    public void A_host_is_an_address_however_it_is_written(string inAcl, string client, bool isAllowed)
    {
        var acl = Acl(Topic, "t", Literal, "User:alice", Read, Allow) with { Host = inAcl };
        var host = ClientHost.Of(IPAddress.Parse(client));

        Assert.Equal(
            isAllowed, AclOperations.Has(With(isFree: false, acl).OperationsOf(Alice, host, Topic, "t"), Read));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void It_decides_as_the_rules_say_whatever_the_ACLs()
    {
        var random = TestSeed.Begin(output);
        for (var round = 0; round < 300; round++)
        {
            var acls = Enumerable.Range(0, random.Next(25)).Select(_ => Random(random)).ToList();
            var superUsers = random.Next(8) == 0 ? new HashSet<KafkaPrincipal> { Alice } : [];
            var isFree = random.Next(2) == 0;
            var authorizer = new StandardAuthorizer(new AclTable(acls), superUsers, isFree);
            var naive = new NaiveAuthorizer(acls, superUsers, isFree);
            List<string> names = [.. acls.SelectMany(acl => new[] { acl.ResourceName, acl.ResourceName + "~" }), "",
                "a", "~"];
            foreach (var principal in new[] { Alice, Bob, new KafkaPrincipal("Group", "alice") })
            {
                foreach (var host in new[] { Here, "10.0.0.2" })
                {
                    Compare(authorizer, naive, principal, host, names);
                }
            }
        }
    }

    [Fact]
    public void A_check_allocates_nothing()
    {
        var acls = Enumerable.Range(0, 1_000).SelectMany(i => new[]
        {
            Acl(Topic, $"topic-{i}", Literal, "User:alice", Read, Allow),
            Acl(Topic, $"team-{i}-", Prefixed, "User:bob", Write, Allow),
        });
        var authorizer = With(isFree: false, [.. acls]);

        var allowed = 0;
        var allocated = Allocations.OfSteadyState(() =>
        {
            allowed += Allows(authorizer, Alice, Read, Topic, "topic-77") ? 1 : 0;
            allowed += Allows(authorizer, Bob, Write, Topic, "team-77-x") ? 1 : 0;
            allowed += Allows(authorizer, Bob, Write, Topic, "team-7") ? 1 : 0;
        });

        Assert.Equal(0, allocated);
        Assert.True(allowed > 0 && allowed % 2 == 0);
    }

    private static void Compare(
        StandardAuthorizer authorizer, NaiveAuthorizer naive, KafkaPrincipal principal, string host, List<string> names)
    {
        foreach (var operation in Operations)
        {
            foreach (var name in names)
            {
                Assert.Equal(
                    naive.Allows(principal, host, operation, Topic, name),
                    AclOperations.Has(authorizer.OperationsOf(principal, host, Topic, name), operation));
            }

            // Rights that follow from others are not looked for there, as nobody asks for them.
            if (operation is not (Describe or DescribeConfigs))
            {
                Assert.Equal(
                    names.Exists(name => naive.Allows(principal, host, operation, Topic, name)),
                    authorizer.AllowsSomewhere(principal, host, operation, Topic));
            }
        }
    }

    private static AclBinding Random(Random random) => new(
        random.Next(6) == 0 ? Group : Topic,
        random.Next(6) == 0
            ? "*" : new string([.. Enumerable.Range(0, 1 + random.Next(4)).Select(_ => "ab"[random.Next(2)])]),
        random.Next(2) == 0 ? Literal : Prefixed,
        new[] { "User:alice", "User:bob", "User:*", "Group:alice" }[random.Next(4)],
        random.Next(3) == 0 ? Here : "*",
        (AclOperation)random.Next((int)All, (int)DescribeTokens + 1),
        random.Next(4) == 0 ? Deny : Allow);

    private static AclBinding Acl(
        AclResourceType type, string name, AclPatternType pattern, string principal, AclOperation operation,
        AclPermissionType permission) => new(type, name, pattern, principal, "*", operation, permission);

    private static StandardAuthorizer With(bool isFree, params AclBinding[] acls) =>
        new(new AclTable(acls), new HashSet<KafkaPrincipal>(), isFree);

    private static bool Allows(
        StandardAuthorizer authorizer, KafkaPrincipal principal, AclOperation operation, AclResourceType type,
        string name) =>
        AclOperations.Has(authorizer.OperationsOf(principal, Here, type, name), operation);
}
