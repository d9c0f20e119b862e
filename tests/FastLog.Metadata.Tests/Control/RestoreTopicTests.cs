using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Testing;

namespace FastLog.Metadata.Tests.Control;

public sealed class RestoreTopicTests
{
    private static readonly RemoteFolder Folder = new(new Guid("0f000000-0000-0000-0000-00000000000f"), "t");

    private static readonly RemoteLog Log = new RemoteLog(Folder)
        .Append([Segment(10, 20), Segment(20, 35)], [new(2, 10), new(7, 25)])
        .StartAt(12);

    private static readonly RestoredTopic Found =
        new(Folder.Id, 1007, 5000, [Log, new RemoteLog(Folder), new RemoteLog(Folder).StartAt(99)]);

    private readonly TestCluster _cluster = new(brokers: 0);
    private readonly ITestOutputHelper _output;

    public RestoreTopicTests(ITestOutputHelper output)
    {
        _output = output;
        _cluster.Register(
            TestCluster.Registration(1) with { Features = [.. FeatureLevels.Supported, FeatureLevels.RemoteStore] });
    }

    public static TheoryData<string, RestoredTopic> Refused => new()
    {
        { "not free", Found with { FolderId = Guid.Empty } },
        { "above those of its segments", Found with { LeaderEpoch = 7 } },
        { "epoch is out of range", Found with { LeaderEpoch = int.MaxValue } },
        { "epoch is out of range", Found with { LeaderEpoch = -1 } },
        { "producer id", Found with { NextProducerId = long.MaxValue } },
        { "offsets", Found with { Logs = [Log.StartAt(long.MaxValue)] } },
        { "do not fit", Found with { Logs = [new RemoteLog(Folder).Append([Segment(0, 9)], [new(1, 5), new(2, 3)])] } },
    };

    [Fact]
    public void One_decision_makes_the_topic_with_its_history()
    {
        var result = _cluster.Create(Topic(RestoredTopic.Decode("t", Found.Encode())));

        Assert.Equal(ErrorCode.None, result.Error);
        var topic = _cluster.Image.FindTopic("t")!;
        Assert.Equal(Folder, topic.Remote!.Folder);
        Assert.Equal(Log.Segments, topic.Remote.LogOf(0).Segments);
        Assert.Equal(Log.Epochs.ToArray(), topic.Remote.LogOf(0).Epochs.ToArray());
        Assert.Equal(
            [(12L, 35L), (0, 0), (99, 99)],
            Enumerable.Range(0, 3).Select(topic.Remote.LogOf).Select(log => (log.StartOffset, log.EndOffset)));
        Assert.Equal(1007, topic.FindPartition(2)!.LeaderEpoch);
        Assert.Equal(5000, _cluster.Image.NextProducerId);
        Assert.NotNull(_cluster.Image.ClusterFolder);
    }

    [Fact]
    public void A_log_of_more_segments_than_one_record_holds_arrives_whole()
    {
        var log = new RemoteLog(Folder).Append(
            [.. Enumerable.Range(0, 2500).Select(index => Segment(index, index + 1))], [new(1, 0), new(7, 2400)]);

        _cluster.Create(Topic(RestoredTopic.Decode("t", (Found with { Logs = [log] }).Encode())));

        var restored = _cluster.Image.FindTopic("t")!.Remote!.LogOf(0);
        Assert.Equal(log.Segments, restored.Segments);
        Assert.Equal((1, 7), (restored.EpochOf(2399), restored.EpochOf(2400)));
    }

    [Fact]
    public void The_next_producer_id_never_goes_down()
    {
        _cluster.Create(false, Topic(Found), Topic(Found with { FolderId = Guid.NewGuid(), NextProducerId = 9 }, "u"));
        _cluster.Create(Topic(Found with { FolderId = Guid.NewGuid(), NextProducerId = 8 }, "v"));

        Assert.Equal(3, _cluster.Image.TopicsCount);
        Assert.Equal(5000, _cluster.Image.NextProducerId);
    }

    [Fact]
    public void Only_the_same_topic_counts_as_restored_already()
    {
        _cluster.Create(Topic(Found));
        _cluster.Create(new NewTopic { Name = "u" });

        Assert.Equal(ErrorCode.TopicAlreadyExists, _cluster.Create(Topic(Found)).Error);
        AssertRefused("Another topic", Topic(Found with { FolderId = Guid.NewGuid() }));
        AssertRefused("Another topic", Topic(Found with { FolderId = Guid.NewGuid() }, "u"));
    }

    [Fact]
    public void A_folder_has_one_owner_and_none_while_it_is_deleted()
    {
        var results = _cluster.Create(false, Topic(Found), Topic(Found, "u"));

        Assert.Equal([ErrorCode.None, ErrorCode.InvalidRequest], results.Select(result => result.Error));
        AssertRefused("not free", Topic(Found, "u"));
        AssertRefused("not free", Topic(Found with { FolderId = _cluster.Image.ClusterFolder!.Id }, "u"));
        _cluster.Delete(new TopicReference("t", Guid.Empty));
        AssertRefused("being deleted", Topic(Found));
    }

    [Fact]
    public void A_topic_that_is_not_tiered_takes_no_folder() =>
        Assert.Equal(ErrorCode.InvalidConfig, _cluster.Create(Topic(Found) with { Configs = [] }).Error);

    [Theory]
    [MemberData(nameof(Refused))]
    public void What_would_break_the_topic_later_is_refused(string reason, RestoredTopic restored) =>
        AssertRefused(reason, Topic(restored));

    [Fact]
    public void No_bytes_break_an_invariant()
    {
        var random = TestSeed.Begin(_output);
        for (var round = 0; round < 3000; round++)
        {
            var bytes = (Found with { FolderId = Guid.NewGuid() }).Encode();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            try
            {
                var topic = Topic(RestoredTopic.Decode("t", bytes.AsMemory(0, bytes.Length - (round % 50 / 49))));
                var draft = new MetadataDraft(_cluster.Image);
                var offset = _cluster.Image.LastOffset;
                foreach (var (record, _) in _cluster.State.CreateTopics(_cluster.Image, [topic], false).Records)
                {
                    draft.Apply(record, ++offset, epoch: 1);
                }

                Assert.InRange(draft.ToDelta().After.NextProducerId, 0, long.MaxValue / 2);
            }
            catch (ProtocolException)
            {
                // The handler answers INVALID_REQUEST.
            }
        }
    }

    private static RemoteSegment Segment(long first, long end) => new(Guid.NewGuid(), first, end, 100, 1, 7);

    private static NewTopic Topic(RestoredTopic restored, string name = "t") => new()
    {
        Name = name,
        PartitionsCount = restored.Logs.Count,
        Configs = [new("remote.storage.enable", "true")],
        Restored = restored,
    };

    private void AssertRefused(string reason, NewTopic topic)
    {
        var decision = _cluster.State.CreateTopics(_cluster.Image, [topic], validateOnly: false);

        Assert.Empty(decision.Records);
        Assert.Equal(ErrorCode.InvalidRequest, decision.Result[0].Error);
        Assert.Contains(reason, decision.Result[0].Message, StringComparison.Ordinal);
    }
}
