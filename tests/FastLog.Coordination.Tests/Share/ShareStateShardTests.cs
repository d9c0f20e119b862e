using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Coordination.Tests.Share.SimulatedShareCoordinator;

namespace FastLog.Coordination.Tests.Share;

public sealed class ShareStateShardTests
{
    private readonly SimulatedWorld _world = new(1) { IsNoisy = false };
    private readonly SimulatedShareCoordinator _coordinator;

    public ShareStateShardTests() => _coordinator = new(_world);

    [Fact]
    public void A_read_fences_earlier_leaders_and_a_reset_fences_all()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Read(1).Error);
        Initialize(5, 0);
        Read(2);
        _coordinator.Crash();
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Read(1).Error);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Write(new(5, 1, 9, [])));
        Assert.Equal(ErrorCode.None, Write(new(5, 2, 7, [])));
        Assert.Equal(ErrorCode.None, Write(new(5, 2, 6, [])));
        Assert.Equal(ErrorCode.InvalidRequest, Write(new(5, 2, 8, [new(9, 9, DeliveryState.Acquired, 1)])));
        Assert.Equal(ErrorCode.None, Initialize(5, 0));
        Assert.Equal(ErrorCode.FencedStateEpoch, Initialize(4, 0));
        Assert.Equal(7, Read(2).State.StartOffset);
        Initialize(6, 3);
        Assert.Equal(ErrorCode.FencedStateEpoch, Write(new(5, 2, 8, [])));
        Assert.Equal(3, Read(2).State.StartOffset);
        _coordinator.Ask((shard, turn) => shard.Delete(turn, Key));
        _coordinator.Crash();
        Assert.Equal(ErrorCode.InvalidRequest, Write(new(6, 2, 8, [])));
    }

    [Fact]
    public void Writes_in_any_order_outlast_crashes_and_compaction()
    {
        const int Finished = 9;
        var random = new Random(1);
        var expected = new int[600];
        Initialize(1, 0);
        for (var start = 0; start < 500; start++)
        {
            var first = random.Next(expected.Length - 8);
            var (last, progress) = (first + random.Next(8), random.Next(1, Finished + 1));
            var state = progress == Finished ? DeliveryState.Acknowledged : DeliveryState.Available;
            Write(new(1, 0, start, [new(first, last, state, (short)(progress % Finished))]));
            for (var offset = first; offset <= last; offset++)
            {
                expected[offset] = Math.Max(expected[offset], progress);
            }

            _coordinator.Crash();
            var stored = new int[expected.Length];
            foreach (var b in Read(0).State.Batches)
            {
                stored.AsSpan((int)b.FirstOffset, (int)b.Count).Fill(b.IsFinished ? Finished : b.DeliveryCount);
            }

            Assert.Equal([.. new int[start], .. expected[start..]], stored);
        }
    }

    [Fact]
    public void Resets_of_Kafka_share_an_epoch_until_a_leader_has_the_state()
    {
        Initialize(5, 10);
        _coordinator.Crash();
        Initialize(5, 20);
        Assert.Equal(20, Read(1).State.StartOffset);
        Initialize(5, 30);
        Assert.Equal(20, Read(1).State.StartOffset);
    }

    [Fact]
    public void A_state_that_Kafka_initialized_is_reset_with_its_epoch_even_after_it_was_rewritten()
    {
        var kafkas = new ShareSnapshotValue { StateEpoch = 5, StartOffset = 10, WriteTimestamp = 1 };
        Do((_, turn) => turn.Write(CoordinatorRecord.Of(ShareStateRecords.SnapshotKey(Key), kafkas)));
        Do((shard, turn) => shard.Rewrite(turn, Key));
        Initialize(5, 20);
        Assert.Equal(20, Read(0).State.StartOffset);
        _coordinator.Crash();
        Initialize(5, 30);
        Assert.Equal(20, Read(0).State.StartOffset);
    }

    [Fact]
    public void The_state_of_a_topic_that_is_missing_at_two_looks_in_a_row_is_deleted()
    {
        Initialize(1, 7);
        foreach (var hasTopic in (bool[])[false, true, false, false])
        {
            Assert.Equal(7, Summarize().State.StartOffset);
            Do((shard, turn) => shard.DeleteIfOrphaned(turn, Key, hasTopic));
        }

        Assert.Equal(ErrorCode.InvalidRequest, Read(1).Error);
    }

    [Theory]
    [InlineData(false, 7)]
    [InlineData(true, ShareState.NoOffset)]
    public void An_unread_partition_keeps_its_start_and_shows_none_to_Kafka(bool isRaised, long shown)
    {
        _coordinator.UsesKafkaRecords = isRaised;
        Initialize(1, ShareState.NoOffset);
        Write(new(1, 1, 7, []));
        _coordinator.Crash();
        Assert.Equal((7, shown), (Read(2).State.StartOffset, Summarize().State.StartOffset));
        Write(new(1, 2, 7, [new(7, 7, DeliveryState.Available, 1)]));
        Assert.Equal(7, Summarize().State.StartOffset);
    }

    [Fact]
    public void Pruning_leaves_only_what_Kafka_can_use_and_keeps_a_dead_letter()
    {
        var letter = new StateBatch(3, 3, DeliveryState.Archiving, 2);
        Initialize(1, 0);
        _coordinator.Ask((shard, turn) => shard.Delete(turn, Key));
        Initialize(2, 0);
        Write(new(2, 1, 0, [letter]));
        Assert.True(Load().HasOwnRecords);
        _coordinator.UsesKafkaRecords = true;
        _coordinator.Prune();
        _world.Time.Advance(100);
        Assert.Equal((false, 1), (Load().HasOwnRecords, _coordinator.Log.BatchesCount));
        _coordinator.Crash();
        Assert.Equal([letter], Read(1).State.Batches);
        _coordinator.Ask((shard, turn) => shard.Delete(turn, Key));
        Assert.False(Load().HasOwnRecords);

        ShareStateShard Load()
        {
            var shard = new ShareStateShard(() => true);
            ShardLoad.RunAsync(_coordinator.Log, shard, read => Task.FromResult(read()), Assert.Fail, default)
                .GetAwaiter().GetResult();
            return shard;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_dead_letter_is_stored_again_when_share_version_moves_between_1_and_2(bool isRaised)
    {
        var letter = new StateBatch(3, 3, DeliveryState.Archiving, 2);
        (_coordinator.UsesKafkaRecords, _coordinator.KnowsDeadLetters) = (true, !isRaised);
        Initialize(1, 0);
        Write(new(1, 1, 0, [letter]));
        Assert.False(IsToMigrate());

        _coordinator.KnowsDeadLetters = isRaised;
        Assert.True(IsToMigrate());
        _coordinator.Prune();
        _world.Time.Advance(100);

        Assert.False(IsToMigrate());
        _coordinator.Crash();
        Assert.Equal([letter], Read(1).State.Batches);

        bool IsToMigrate()
        {
            var shard = new ShareStateShard(() => true, () => _coordinator.KnowsDeadLetters);
            ShardLoad.RunAsync(_coordinator.Log, shard, read => Task.FromResult(read()), Assert.Fail, default)
                .GetAwaiter().GetResult();
            return shard.IsToMigrate;
        }
    }

    [Fact]
    public void The_bytes_of_a_snapshot_stay_as_they_are()
    {
        var record = ShareStateRecords.Snapshot(Key, 1, new(2, 3, 4, [new(7, 8, DeliveryState.Archived, 9)]), 5, 6);
        Assert.Equal("g:AQIDBAUGBwgJCgsMDQ4PEA:3", Key.ToString());
        Assert.Equal(
            "0000" + "000167" + "0102030405060708090A0B0C0D0E0F10" + "00000003",
            Convert.ToHexString(VersionPrefixed.ToArray(record.Key, record.KeyVersion)));
        Assert.Equal(
            $"0000{1:X8}{2:X8}{3:X8}{4:X16}{5:X16}{6:X16}" + $"02{7:X16}{8:X16}04000900" + $"010004{2:X8}",
            Convert.ToHexString(VersionPrefixed.ToArray(record.Value!, record.ValueVersion)));
    }

    private void Do(Action<ShareStateShard, Turn> decide) => _coordinator.Ask((shard, turn) =>
    {
        decide(shard, turn);
        return new();
    });

    private ErrorCode Initialize(int stateEpoch, long startOffset) =>
        _coordinator.Ask((shard, turn) => shard.Initialize(turn, Key, stateEpoch, startOffset)).Error;

    private ShareStateAnswer Read(int leaderEpoch) =>
        _coordinator.Ask((shard, turn) => shard.Read(turn, Key, leaderEpoch));

    private ShareStateAnswer Summarize() => _coordinator.Ask((shard, _) => shard.Summarize(Key));

    private ErrorCode Write(ShareState change) =>
        _coordinator.Ask((shard, turn) => shard.Write(turn, Key, change)).Error;
}
