using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

public sealed class TieringTests
{
    private const string Key = "remote.storage.enable";

    private readonly TestCluster _cluster = new(ControllerOptions.From(LiveBrokerConfig.Defaults), brokers: 1);

    public TieringTests() => GiveStore(1);

    private TopicImage Topic => _cluster.Image.FindTopic("t")!;

    private RemoteLog Log => Topic.Remote!.LogOf(0);

    [Fact]
    public void A_topic_is_tiered_only_when_every_broker_has_a_store_and_raises_the_level_first()
    {
        _cluster.StartBroker(2);
        Assert.StartsWith("Tiered storage is off on broker 2", Create().Message);
        Assert.DoesNotContain(FeatureLevels.TieredStorageVersion, _cluster.Image.Features.Keys);

        GiveStore(2);
        var records = _cluster.State.CreateTopics(_cluster.Image, [NewTiered("t")], validateOnly: false).Records
            .Select(one => one.Record).ToList();
        Assert.InRange(
            records.FindIndex(record => record is FeatureLevelRecord),
            0,
            records.FindIndex(record => record is RemoteFolderRecord));
        Assert.Equal(ErrorCode.None, Create().Error);
        Assert.NotEqual(_cluster.Image.ClusterFolder!.Id, Log.Folder.Id);

        FeatureUpdate lower = new(FeatureLevels.TieredStorageVersion, 0, FeatureUpgradeType.UnsafeDowngrade);
        Assert.Contains(
            "has been tiered", _cluster.State.UpdateFeatures(_cluster.Image, 1, [lower], false).Result.Message);
    }

    [Theory]
    [InlineData("cleanup.policy=compact", "compacted topic")]
    [InlineData("cleanup.policy=compact,delete", "compacted topic")]
    [InlineData("retention.ms=10 local.retention.ms=11", "must not keep more")]
    [InlineData("retention.ms=10 local.retention.ms=-1", "must not keep more")]
    [InlineData("retention.bytes=10 local.retention.bytes=11", "must not keep more")]
    [InlineData("remote.log.copy.disable=true local.retention.ms=5", "must be -2 or equal")]
    [InlineData("remote.log.copy.disable=true retention.ms=5 local.retention.ms=5", null)]
    [InlineData("retention.ms=-1 local.retention.ms=5 local.retention.bytes=-1", null)]
    public void Settings_that_contradict_tiering_are_refused(string settings, string? reason)
    {
        var made = _cluster.Create(NewTiered("t", settings.Split(' ')));

        Assert.Equal(reason is null ? ErrorCode.None : ErrorCode.InvalidConfig, made.Error);
        Assert.Contains(reason ?? "", made.Message ?? "");
    }

    [Fact]
    public void A_key_that_Kafka_left_on_neither_blocks_other_changes_nor_tiers_the_topic()
    {
        _cluster.Create(new NewTopic { Name = "t" });
        var type = (sbyte)ConfigResourceType.Topic;
        var left = new ConfigRecord { ResourceType = type, ResourceName = "t", Name = Key, Value = "true" };
        _cluster.Apply([new(left, 0)]);

        Assert.Equal(ErrorCode.None, Set("retention.ms", "5").Error);
        Assert.Null(Topic.Remote);
        Set(Key, "false");
        Set(Key, "true");
        Assert.NotNull(Topic.Remote);
    }

    [Fact]
    public void An_internal_topic_is_never_tiered() =>
        Assert.Equal(ErrorCode.InvalidConfig, _cluster.Create(NewTiered(InternalTopics.ConsumerOffsets)).Error);

    [Fact]
    public void Only_the_leader_extends_the_remote_log_and_only_at_its_end()
    {
        Create();

        Assert.Equal(ErrorCode.None, Upload(5, 10));
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Upload(10, 20, leaderEpoch: 1));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Upload(5, 10));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Upload(8, 20));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Upload(11, 20));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Upload(10, 10));
        Assert.Equal(ErrorCode.None, Upload(10, 20));
        Assert.Equal((5, 20, 15), (Log.StartOffset, Log.EndOffset, Log.SizeInBytes));
    }

    [Fact]
    public void The_start_only_rises_and_takes_whole_segments_with_it()
    {
        Create();
        Upload(0, 10);
        Upload(10, 20);

        StartAt(12);
        StartAt(3);
        Assert.Equal((12, 20, 10), (Log.StartOffset, Log.EndOffset, Log.SizeInBytes));
        Assert.Equal(10, Assert.Single(Log.Epochs).Epoch);

        StartAt(25);
        Assert.Equal((25, 25, 0), (Log.StartOffset, Log.EndOffset, Log.SizeInBytes));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Upload(20, 30));
    }

    [Fact]
    public void Switching_off_needs_leave_to_delete_and_a_late_upload_finds_no_folder()
    {
        Create();
        Upload(0, 10);
        var first = Log.Folder;
        var late = RemoteRecords.Of(Topic.Id, first, 0, 0, [new(Guid.NewGuid(), 10, 20, 1, 0, 0)], []);

        Assert.Contains("remote.log.delete.on.disable", Set(Key, "false").Message);
        Set("remote.log.delete.on.disable", "true");
        Assert.Equal(ErrorCode.None, Set(Key, "false").Error);
        Assert.Null(Topic.Remote);
        Set(Key, "true");

        Assert.Equal(ErrorCode.UnknownTopicId, Change(late));
        Assert.Empty(Log.Segments);
        var second = Log.Folder;
        Assert.Equal(ErrorCode.InvalidRequest, Change(RemoteRecords.Of(second, Guid.Empty, RemoteFolderState.Gone)));
        _cluster.Delete(new TopicReference("t", Guid.Empty));
        Assert.Equal([first, second], _cluster.Image.RetiredFolders);
        Assert.Equal(ErrorCode.None, Change(RemoteRecords.Of(first, Guid.Empty, RemoteFolderState.Gone)));
        Assert.Equal([second], _cluster.Image.RetiredFolders);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_503)]
    [InlineData(9_000)]
    public void A_snapshot_has_all_that_is_known_of_the_store(long startOffset)
    {
        _cluster.Create(NewTiered("gone"));
        _cluster.Delete(new TopicReference("gone", Guid.Empty));
        Create();
        for (var first = 2; first < 5_000; first += 2)
        {
            Upload(first, first + 2);
        }

        StartAt(startOffset);

        var draft = new MetadataDraft(MetadataImage.Empty(_cluster.Image.ClusterId));
        var stored = MetadataCodec.Encode(ImageRecords.Of(_cluster.Image));
        draft.ApplySnapshot([.. stored.Select(MetadataCodec.Decode)], endOffset: 1, epoch: 1);
        var image = draft.ToDelta().After;
        var log = image.FindTopic("t")!.Remote!.LogOf(0);

        Assert.Equal((Log.Folder, Log.StartOffset, Log.EndOffset), (log.Folder, log.StartOffset, log.EndOffset));
        Assert.Equal(Log.Segments, log.Segments);
        Assert.Equal(Log.Epochs.AsEnumerable(), log.Epochs);
        Assert.Equal(_cluster.Image.ClusterFolder, image.ClusterFolder);
        Assert.Equal(Assert.Single(_cluster.Image.RetiredFolders), Assert.Single(image.RetiredFolders));
    }

    [Theory]
    [InlineData(null, "1", true)]
    [InlineData("1", "2", true)]
    [InlineData("2", "1", false)]
    [InlineData("1", null, false)]
    [InlineData(null, "mine", false)]
    [InlineData(null, "read-only", false)]
    [InlineData("read-only", "read-only", true)]
    [InlineData("read-only", "1", false)]
    [InlineData("read-only", null, false)]
    public void A_cluster_that_uses_the_store_takes_only_a_newer_claim(string? before, string? after, bool isTaken)
    {
        Assert.Equal(ErrorCode.None, Claim(before));
        Create();

        Assert.Equal(isTaken ? ErrorCode.None : ErrorCode.InvalidConfig, Claim(after));

        ErrorCode Claim(string? text)
        {
            var value = long.TryParse(text, out var epoch) ? $"{new StoreClaim(epoch, default, default)}" : text;
            var kind = text is null ? ConfigOperationKind.Delete : ConfigOperationKind.Set;
            return _cluster
                .Alter(new ConfigAlteration(ConfigResource.AllBrokers, [new(TieringConfig.ClaimKey, kind, value)]))
                .Error;
        }
    }

    [Fact]
    public void Only_a_whole_segment_becomes_a_gap_and_only_a_gap_is_filled()
    {
        Create();
        Upload(0, 10);
        Upload(10, 20);
        StartAt(2);

        Assert.Equal("0-10 10-20", Fill(RemoteSegment.Gap(0, 5), RemoteSegment.Gap(20, 30), Sound(0, 5)));
        Assert.Equal("0-10? 10-20", Fill(RemoteSegment.Gap(0, 10), Sound(8, 12)));
        Assert.Equal("1-4 4-6? 6-8 8-10? 10-20", Fill(Sound(1, 4), Sound(6, 8)));
        Assert.Equal((2, 20, 15), (Log.StartOffset, Log.EndOffset, Log.SizeInBytes));

        static RemoteSegment Sound(int first, int end) => new(Guid.NewGuid(), first, end, end - first, 0, 0);

        string Fill(params RemoteSegment[] segments)
        {
            var record = RemoteRecords.Of(Topic.Id, Log.Folder, 0, 0, [], []).WithFillings(segments);
            Assert.Equal(ErrorCode.None, Change(record));
            return string.Join(
                ' ', Log.Segments.Select(one => $"{one.FirstOffset}-{one.EndOffset}{(one.IsGap ? "?" : "")}"));
        }
    }

    [Fact]
    public void Snapshots_need_compaction_and_a_store_and_are_retired_when_they_are_switched_off()
    {
        const string snapshots = "fastlog.remote.snapshot.enable";
        _cluster.StartBroker(2);
        _cluster.Create(new NewTopic { Name = "t" });
        Assert.Contains("needs compact", Set(snapshots, "true").Message);
        Set("cleanup.policy", "compact");
        Assert.StartsWith("Tiered storage is off on broker 2", Set(snapshots, "true").Message);

        GiveStore(2);
        Set(snapshots, "true");
        var folder = SnapshotTopics.FolderOf(_cluster.Image, Topic.Id)!;
        Assert.StartsWith(_cluster.Image.ClusterFolder!.Prefix, folder.Prefix);
        Assert.Empty(_cluster.Image.RetiredFolders);

        Set(snapshots, "false");
        Assert.Equal(folder, Assert.Single(_cluster.Image.RetiredFolders));
    }

    private static NewTopic NewTiered(string name, params string[] settings) => new()
    {
        Name = name,
        Configs = [new(Key, "true"), .. settings.Select(one => one.Split('='))
            .Select(parts => KeyValuePair.Create(parts[0], (string?)parts[1]))],
    };

    private void GiveStore(int id) => _cluster.Register(
        TestCluster.Registration(id) with { Features = [.. FeatureLevels.Supported, FeatureLevels.RemoteStore] });

    private CreateTopicResult Create() => _cluster.Create(NewTiered("t"));

    private ErrorCode Upload(int first, int end, int leaderEpoch = 0) => Change(
        RemoteRecords.Of(
            Topic.Id, Log.Folder, 0, 0, [new(Guid.NewGuid(), first, end, end - first, 0, 0)], [new(first, first)]),
        leaderEpoch);

    private void StartAt(long offset) =>
        Assert.Equal(ErrorCode.None, Change(RemoteRecords.Of(Topic.Id, Log.Folder, 0, offset, [], [])));

    private ErrorCode Change(IMetadataRecord change, int leaderEpoch = 0)
    {
        var request = new AssignReplicasToDirsRequest
        {
            BrokerId = 1,
            BrokerEpoch = _cluster.Image.FindBroker(1)!.Epoch,
            RemoteLeaderEpoch = leaderEpoch,
        };
        var decision = ControllerState.ChangeRemote(_cluster.Image, request, change);
        _cluster.Apply(decision.Records);
        return decision.Result.ErrorCode;
    }

    private ConfigAlterationResult Set(string name, string value) => _cluster.Alter(new ConfigAlteration(
        new ConfigResource(ConfigResourceType.Topic, "t"), [new(name, ConfigOperationKind.Set, value)]));
}
