using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

[Trait("Speed", "Slow")]
public sealed class TieredReplicaTests : TieredTests
{
    [Fact]
    public async Task Only_a_follower_is_told_that_an_offset_has_moved_to_the_store()
    {
        Create([1, 2]);
        await StopAsync(2);
        await WriteHistoryAsync(3);
        var request = RecordRequests.Fetch().From(ReplicaOn(1).TopicId, 0);
        request.ReplicaId = 2;

        Assert.Equal(ErrorCode.OffsetMovedToTieredStorage, Client.Send(request, 14).Only().ErrorCode);
        Assert.Equal(Values(0, 3), Client.Consume());
    }

    [Fact]
    public async Task A_new_replica_copies_only_the_tail_and_still_knows_a_duplicate()
    {
        Create([1, 2]);
        await StopAsync(2);
        var batch = TestBatch.Idempotent(producerId: 7, epoch: 0, baseSequence: 0, "v000");
        Client.Produce("t", batch);
        await WriteHistoryAsync(3, 4);
        Write(2);
        await JoinAsync(2);
        Assert.Equal(8, ReplicaOn(2).Log.LogStartOffset);
        Assert.Empty(Store.Asked(StoreRequest.Get, ObjectNames.Log));

        await StopAsync(1);
        await StopAsync(2);
        Start(2);
        Controller.Elect("t", 2, isr: [2]);
        AwaitWritable();
        Assert.Equal(0, Client.Produce("t", batch));
        Assert.Equal(Values(0, 10), Client.Consume());
    }

    // AutoMQ 3177
    [Fact]
    public async Task A_store_that_throttles_a_new_replica_only_delays_it()
    {
        Create([1, 2]);
        await StopAsync(2);
        await WriteHistoryAsync(3);
        Store.Refuse(StoreRequest.Get);
        Start(2);
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Get, ObjectNames.Indexes).Count >= 3);
        await Wait.UntilAsync(() => Broker(2).Tiering!.Problem is not null);
        Assert.Contains("SlowDown", Broker(2).Tiering!.Problem, StringComparison.Ordinal);
        Write(1);
        Assert.Equal([1], Controller["t"].Isr);

        Store.Fault = null;
        await Wait.UntilAsync(() => Controller["t"].Isr.Length == 2 && Broker(2).Tiering!.Problem is null);
        await ElectAsync(2);
        Assert.Equal(Values(0, 4), Client.Consume());
    }

    [Fact]
    public async Task An_archived_object_keeps_no_replica_out_of_sync()
    {
        Create([1, 2]);
        await StopAsync(2);
        await WriteHistoryAsync(3);
        Store.Fault = (kind, _, _) =>
            kind == StoreRequest.Get ? throw new UnreadableObjectException("archived") : Task.CompletedTask;
        Start(2);

        await Wait.UntilAsync(() => Controller["t"].Isr.Length == 2);
        Assert.Equal(3, ReplicaOn(2).Log.LogEndOffset);
    }

    // KAFKA-15181, KAFKA-17980, KAFKA-17766
    [Fact]
    public async Task A_broker_knows_its_history_at_once_and_starts_and_stops_while_the_store_hangs()
    {
        Create([1]);
        await WriteHistoryAsync(3, 3);
        await StopAsync(1);
        Store.Hold(StoreRequest.Get);
        Start(1);
        Controller.Elect("t", 1, isr: [1]);

        Assert.Equal((0, 0), Client.Find(OffsetQueries.Earliest));
        Assert.Equal((5, 0), Client.Find(OffsetQueries.LatestTiered));
        Assert.Equal(ErrorCode.None, Client.FetchWithoutWait("t", 0).ErrorCode);
        Write(1);
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Get, ObjectNames.Indexes).Count > 0);
        await StopAsync(1).WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task An_unclean_leader_behind_the_store_goes_on_at_its_end()
    {
        Create([1, 2]);
        Write(2);
        await StopAsync(2);
        await WriteHistoryAsync(4);
        Write(2, prefix: "lost");
        await StopAsync(1);
        Start(2);
        ElectUnclean(2);
        AwaitWritable();
        Assert.Equal((0, 6), Client.EndOfEpoch(0));
        Assert.Equal((Controller["t"].LeaderEpoch, 6), Client.EndOfEpoch(Controller["t"].LeaderEpoch));

        Write(3);
        await JoinAsync(1);
        Assert.Equal(Values(0, 9), Client.Consume());
        await ElectAsync(1);
        Assert.Equal(Values(0, 9), Client.Consume());
    }

    // KAFKA-15241
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task An_unclean_leader_with_other_records_than_the_store_gives_them_up(int deletedCount)
    {
        Create([1, 2]);
        Write(2);
        await StopAsync(2);
        Controller.Change("t", record => record.Isr = [1, 2]);
        Client.TryProduce("t", TestBatch.Of([.. Values(2, 9, "never")]), acks: 1);
        await StopAsync(1);
        Start(2);
        Controller.Elect("t", 2);
        await WriteHistoryAsync(3);
        Configure("retention.bytes", deletedCount > 0 ? "0" : "-1");
        await Wait.UntilAsync(() => Remote.StartOffset == deletedCount);
        Configure("retention.bytes", "-1");
        await StopAsync(2);
        Start(1);
        ElectUnclean(1);
        await WriteHistoryAsync(2);

        Assert.Equal(Values(0, 7).Skip(deletedCount), Client.Consume(deletedCount));
    }

    [Fact]
    public async Task A_follower_does_not_skip_records_that_only_its_leader_has()
    {
        // Switching off leaves the replicas with different starts.
        Create([1, 2]);
        Write(3);
        Roll();
        Write(3);
        await UploadAsync();
        await FreeDiskAsync(2);
        SwitchOff();
        Write(1);
        Store.Fault = (_, name, _) =>
            ObjectNames.Parse(name)?.FirstOffset > 0 ? throw new IOException("503 SlowDown") : Task.CompletedTask;
        SwitchOn();
        await Wait.UntilAsync(() => ReplicaOn(2) is { Remote.EndOffset: 3, HighWatermark: 7 });

        // Clients go back to the leader for this error.
        Assert.Equal(ErrorCode.OffsetOutOfRange, ClientOf(2).FetchHistory(3).ErrorCode);
        Assert.Equal(Values(0, 7), Client.Consume());
        Store.Fault = null;
        await Wait.UntilAsync(() => ReplicaOn(2).Remote!.EndOffset == 6);
        Assert.Equal(Values(0, 7), ClientOf(2).Consume());
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task A_new_leader_deletes_uploads_only_if_its_start_is_older_than_tiering(bool isOlder, bool restarts)
    {
        CreateUntiered([1, 2]);
        Write(3);
        Roll();
        Write(4);
        ReplicaOn(2).Log.AdvanceLogStart(isOlder ? 6 : 1);
        SwitchOn();
        await Wait.UntilAsync(() => Remote.EndOffset == 3 && ReplicaOn(2).Log.Config.IsTiered);
        ReplicaOn(2).Log.AdvanceLogStart(6);
        if (restarts)
        {
            await StopAsync(2);
            Start(2);
            await Wait.UntilAsync(() => Controller["t"].Isr.Contains(2));
        }

        Assert.Equal(Values(0, 7), Client.Consume());
        await ElectAsync(2);
        await UploadAsync();

        Assert.Equal(isOlder ? 6 : 0, Remote.StartOffset);
        Assert.Equal(isOlder ? ErrorCode.OffsetOutOfRange : ErrorCode.None, Client.FetchHistory(0).ErrorCode);
        Assert.Equal(Values(6, 7), Client.Consume(6));
    }

    [Fact]
    public async Task A_reader_waits_in_a_gap_until_the_controller_has_moved_the_start()
    {
        CreateUntiered([1, 2]);
        Write(3);
        Roll();
        Write(4);
        ReplicaOn(2).Log.AdvanceLogStart(6);
        SwitchOn();
        await Wait.UntilAsync(() => Remote.EndOffset == 3 && ReplicaOn(2).Log.Config.IsTiered);
        Recorder.IsAway = true;
        await ElectAsync(2);
        await Wait.UntilAsync(() => Recorder.MissedCount > 0 && !ReplicaOn(2).MayAdopt(4));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Client.FetchHistory(4).ErrorCode);

        Recorder.IsAway = false;
        await Wait.UntilAsync(() => Remote.StartOffset == 6);
        Assert.Equal(ErrorCode.OffsetOutOfRange, Client.FetchHistory(4).ErrorCode);
    }

    [Fact]
    public async Task An_upload_that_is_not_recorded_spares_only_the_log_of_a_later_leader()
    {
        Create([1]);
        await WriteHistoryAsync(2);
        await ElectAsync(1);
        Write(2);
        var (log, names, uploaded) = (ReplicaOn(1).Log, new ObjectNames(Remote.Folder, 0), Remote.Segments[^1]);
        var older = uploaded with { FirstOffset = 20, EndOffset = 30 };
        var ofOlderLeader = names.Of(older, ObjectNames.Manifest);
        var ofSameLeader = names.Of(older with { LeaderEpoch = log.EpochOf(3) }, ObjectNames.Manifest);
        var mark = names.Of(uploaded with { Id = Guid.Empty, FirstOffset = 3, EndOffset = 3 }, ObjectNames.Start);

        Assert.Equal([2, 3, 4], Spared(recordedEnd: 2, ofOlderLeader));
        Assert.Equal([3, 4], Spared(recordedEnd: 2, ofOlderLeader, mark));
        Assert.Empty(Spared(recordedEnd: 2, ofSameLeader));
        Assert.Empty(Spared(recordedEnd: 10));

        IEnumerable<int> Spared(long recordedEnd, params string[] listed)
        {
            var probe = new StoreProbe(log, log.LogEndOffset);
            probe.Answer(new StoredPartition(names, listed), recordedEnd);
            return Enumerable.Range(2, 5).Where(offset => probe.Spares(offset, recordedEnd));
        }
    }

    private Task JoinAsync(int id)
    {
        Start(id);
        return Wait.UntilAsync(() => Controller["t"].Isr.Contains(id));
    }

    [Fact]
    public async Task A_replica_keeps_a_segment_that_it_does_not_find_in_the_store_although_it_finds_others()
    {
        Create([1, 2]);
        await WriteHistoryAsync(2);
        Write(3);
        Configure("local.retention.bytes", "1000000");
        await UploadAsync();
        Store.Refuse(StoreRequest.Put);
        var name = NameOf(1, ObjectNames.Log);
        Store.Lose(name);
        Configure("local.retention.bytes", "0");
        foreach (var id in Controller["t"].Isr)
        {
            await Wait.UntilAsync(() => Broker(id).Tiering!.Problem is not null);
            Assert.Equal(0, ReplicaOn(id).Log.DeleteOldSegments(highWatermark: 5));
        }

        Assert.EndsWith($"{name} is missing", Broker(2).Tiering!.Problem, StringComparison.Ordinal);

        // The leader uploads its copy again.
        Store.Fault = null;
        await Task.WhenAll(FreeDiskAsync(1), FreeDiskAsync(2));
        await Wait.UntilAsync(() => (Problem ?? Broker(2).Tiering!.Problem) is null);
        Assert.Equal(Values(0, 5), Client.Consume());
    }
}
