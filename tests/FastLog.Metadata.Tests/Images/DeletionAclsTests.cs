using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Tests.Images;

public sealed class DeletionAclsTests
{
    private static readonly Guid TopicId = IdOf(100);

    // One draft applies them all, as when a node replays its log.
    private readonly MetadataImage _image = Load(
    [
        new TopicRecord { Name = "orders", TopicId = TopicId },
        Acl(1, "*", AclPatternType.Literal),
        Acl(2, "ord", AclPatternType.Prefixed),
        Acl(3, "ord", AclPatternType.Literal),
        Acl(4, "other", AclPatternType.Prefixed),
        new RemoveTopicRecord { TopicId = TopicId, DeletedMs = 1, ExpiresMs = 2 },
        new RemoveAccessControlEntryRecord { Id = IdOf(2) },
        new RemoveAccessControlEntryRecord { Id = IdOf(4) },
        Acl(5, "orders", AclPatternType.Literal),
    ]);

    [Fact]
    public void A_deletion_has_the_ACLs_of_its_moment_in_the_log() => Assert.Equal(["ord", "*"], NamesIn(_image));

    [Fact]
    public void A_snapshot_keeps_them_by_what_has_changed_since()
    {
        var records = MetadataCodec.Encode(ImageRecords.Of(_image)).Select(MetadataCodec.Decode).ToList();

        Assert.Equal(["ord", "*"], NamesIn(Load(records)));
        Assert.Equal(2, records.OfType<NoOpRecord>().SelectMany(one => one.Deletions).Sum(one => one.AclsSince.Count));
    }

    [Fact]
    public void A_snapshot_of_0_9_0_leaves_them_unknown_for_good()
    {
        var old = Load([.. ImageRecords.Of(_image).Select(one => one.Record)
            .Where(record => record is not NoOpRecord { Deletions: [{ KnowsAcls: true }] })]);

        var again = Load([.. ImageRecords.Of(old).Select(one => one.Record)]);

        Assert.Null(Assert.Single(again.Deletions.Restorable).Acls);
    }

    private static Guid IdOf(int number) => new(number, 0, 0, new byte[8]);

    private static AccessControlEntryRecord Acl(int number, string name, AclPatternType pattern) => AclImage.ToRecord(
        IdOf(number),
        new(AclResourceType.Topic, name, pattern, "User:a", "*", AclOperation.Read, AclPermissionType.Allow));

    private static IEnumerable<string> NamesIn(MetadataImage image) =>
        image.Deletions.Find(TopicId)!.Acls!.Over("orders").Select(entry => entry.Acl.ResourceName);

    private static MetadataImage Load(IReadOnlyList<IMetadataRecord> records)
    {
        var draft = new MetadataDraft(MetadataImage.Empty("c"));
        draft.ApplySnapshot(records, 100, epoch: 1);
        return draft.ToDelta().After;
    }
}
