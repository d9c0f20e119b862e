using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Tests.Control;

/// <summary>The controller finds ACLs through an index, and must find what a look at all of them finds.</summary>
public sealed class AclDecisionTests(ITestOutputHelper output)
{
    private readonly TestCluster _cluster = new();

    [Fact]
    public void It_creates_what_is_missing_and_deletes_what_a_filter_means()
    {
        var random = TestSeed.Begin(output);
        HashSet<AclBinding> expected = [];
        for (var step = 0; step < 500; step++)
        {
            AclBinding[] wanted = [Draw(random), Draw(random), Draw(random)];
            var creation = _cluster.State.CreateAcls(_cluster.Image, wanted);
            Assert.Equal(wanted.Count(expected.Add), creation.Records.Count);
            _cluster.Apply(creation.Records);

            var filter = Widen(AclFilter.Exactly(Draw(random)), random);
            var deletion = ControllerState.DeleteAcls(_cluster.Image, [filter]);
            Assert.Equal(Sorted(expected.Where(filter.Matches)), Sorted(deletion.Result[0].Deleted));
            expected.RemoveWhere(filter.Matches);
            _cluster.Apply(deletion.Records);
            Assert.Equal(Sorted(expected), Sorted(AclImage.Of(_cluster.Image).All));
        }
    }

    [Fact]
    public void An_ACL_that_is_stored_twice_is_deleted_twice()
    {
        var acl = Draw(TestSeed.Begin(output));
        _cluster.Apply([.. new[] { Guid.Empty, Guid.AllBitsSet }
            .Select(id => RecordVersions.Versioned(AclImage.ToRecord(id, acl)))]);

        Assert.Empty(_cluster.State.CreateAcls(_cluster.Image, [acl]).Records);
        var deletion = ControllerState.DeleteAcls(_cluster.Image, [AclFilter.Exactly(acl)]);
        _cluster.Apply(deletion.Records);

        Assert.Equal((ErrorCode.None, 2), (deletion.Result[0].Error, deletion.Records.Count));
        Assert.Empty(AclImage.Of(_cluster.Image).All);
    }

    private static IEnumerable<string> Sorted(IEnumerable<AclBinding> acls) =>
        acls.Select(acl => acl.ToString()).Order(StringComparer.Ordinal);

    private static AclFilter Widen(AclFilter filter, Random random) => filter with
    {
        ResourceType = Pick(random, filter.ResourceType, AclResourceType.Any),
        ResourceName = random.Next(8) == 0 ? null : filter.ResourceName,
        PatternType = Pick(random, filter.PatternType, AclPatternType.Any, AclPatternType.Match),
        Principal = Pick(random, filter.Principal, null),
        Host = Pick(random, filter.Host, null),
        Operation = Pick(random, filter.Operation, AclOperation.Any),
    };

    private static AclBinding Draw(Random random) => new(
        Pick(random, AclResourceType.Topic, AclResourceType.Group),
        Pick(random, "*", "a", "ab", "b"),
        Pick(random, AclPatternType.Literal, AclPatternType.Prefixed),
        Pick(random, "User:*", "User:al", "User:alice"),
        Pick(random, "*", "10.0.0.1"),
        Pick(random, AclOperation.Read, AclOperation.Write),
        Pick(random, AclPermissionType.Allow, AclPermissionType.Deny));

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];
}
