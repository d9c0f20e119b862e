using FastLog.Cluster.Recovery;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Tests.Recovery;

public sealed class RecoveredImageTests
{
    private static readonly Guid Id = new(1, 0, 0, new byte[8]);

    private readonly RecoveredImage _recovered = new("cluster", nodeId: 1);

    [Fact]
    public void A_lost_upload_leaves_a_gap_and_the_later_ones_count()
    {
        var folder = new RemoteFolder(Id, "t");

        _recovered.Replay(
            [
                new TopicRecord { Name = "t", TopicId = Id },
                RemoteRecords.Of(folder, Id, RemoteFolderState.InUse),
                Upload(0),
                Upload(20),
            ],
            formatted: null);

        var segments = _recovered.Image.FindTopic("t")!.Remote!.LogOf(0).Segments;
        Assert.Equal([(0, false), (10, true), (20, false)], segments.Select(one => (one.FirstOffset, one.IsGap)));

        RemoteLogRecord Upload(long at) => RemoteRecords.Of(Id, folder, 0, 0, [new(Id, at, at + 10, 1, 1, 0)], []);
    }

    [Fact]
    public void A_coordinators_topic_is_adopted_compacted_and_above_the_ids_in_its_folder()
    {
        FoundPartition[] found = [new(new("__consumer_offsets", 0), Id, Id, LeaderEpoch: 5000, ProducerId: 1L << 40)];

        _recovered.Adopt(found);
        _recovered.SkipUsedIds(lostCountMax: 1, found);
        _recovered.TurnOffRetention();

        var topic = _recovered.Image.FindTopic(Id)!;
        Assert.Equal(("compact", 5001), (topic.Overrides["cleanup.policy"], topic.Partitions[0].LeaderEpoch));
        Assert.True(_recovered.Image.NextProducerId > 1L << 40);
    }

    [Fact]
    public void An_adopted_partition_without_a_folder_is_named()
    {
        _recovered.Adopt([new(new("t", 0), Id, Id, 0, 0), new(new("t", 2), Id, Id, 0, 0)]);

        Assert.Collection(
            _recovered.Notes,
            note => Assert.Contains("its 2 folder(s)", note),
            note => Assert.StartsWith("t-1 starts empty", note));
    }

    [Fact]
    public void Neither_a_deleted_topic_nor_an_aborted_one_comes_back()
    {
        _recovered.Replay(
            [
                new RemoveTopicRecord { TopicId = Id },
                new BeginTransactionRecord(),
                new TopicRecord { Name = "aborted", TopicId = new(2, 0, 0, new byte[8]) },
                new AbortTransactionRecord(),
            ],
            formatted: null);
        _recovered.Adopt([new(new("deleted", 0), Id, Id, 0, 0)]);

        Assert.Empty(_recovered.Image.Topics);
    }
}
