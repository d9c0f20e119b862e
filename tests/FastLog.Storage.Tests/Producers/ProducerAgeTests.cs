using FastLog.Records;
using FastLog.Storage.Checkpoints;
using FastLog.Storage.Producers;

namespace FastLog.Storage.Tests.Producers;

/// <summary>A producer ages by when the cluster took its last batch, whatever its records' timestamps are.</summary>
public sealed class ProducerAgeTests
{
    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;
    private const long LongAgoMs = 1;
    private const int Count = 200;

    public enum Break
    {
        None,
        Kill,
        KillAfterCheckpoint,
        PowerCutAfterSnapshot,
        CleanStop,
        Truncation,
    }

    public static TheoryData<Break> Breaks => [.. Enum.GetValues<Break>()];

    [Theory]
    [MemberData(nameof(Breaks))]
    public async Task No_retry_of_records_with_old_timestamps_is_stored_twice(Break kind)
    {
        var stand = StandFor(kind);
        Write(stand, firstId: 0, Count, LongAgoMs);
        stand.Clock.NowMs += Day - 1;

        await BreakAsync(stand, kind);

        Assert.Equal(0, stand.Log.ExpireProducers(Day));
        Assert.All(Enumerable.Range(0, Count), id => Assert.True(stand.Append(Batch(id, LongAgoMs)).IsDuplicate));
    }

    [Theory]
    [InlineData(Break.KillAfterCheckpoint)]
    [InlineData(Break.PowerCutAfterSnapshot)]
    [InlineData(Break.CleanStop)]
    [InlineData(Break.Truncation)]
    public async Task Expired_producers_do_not_come_back_and_the_others_get_no_younger(Break kind)
    {
        var stand = StandFor(kind);
        stand.MustAppend(TestBatches.Make(producerId: 0, producerEpoch: 0, baseSequence: 0, isTransactional: true));
        Write(stand, firstId: 1, Count, stand.Clock.NowMs);
        stand.Clock.NowMs += 12 * Hour;
        Write(stand, firstId: 1000, 3, LongAgoMs);
        stand.Clock.NowMs += 12 * Hour;

        await BreakAsync(stand, kind);

        Assert.Equal([0, 1000, 1001, 1002], IdsOf(stand));
        Assert.Equal(0, stand.Log.LastStableOffset(stand.Log.LogEndOffset));
        stand.Clock.NowMs += 12 * Hour;
        Assert.Equal(3, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public void A_timestamp_in_the_future_keeps_no_producer()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, stand.Clock.NowMs + (Hour / 2));
        stand.Clock.NowMs += Day;

        Assert.Equal(1, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public async Task A_producer_ages_from_the_marker_of_its_transaction()
    {
        var stand = new LogStand();
        stand.Clock.NowMs -= 2 * Day;
        stand.MustAppend(TestBatches.Make(
            timestampMs: LongAgoMs, producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true));
        stand.Clock.NowMs += 2 * Day;
        stand.MustAppend(TestBatches.MakeMarker(7, 0, committed: true, coordinatorEpoch: 0), AppendOrigin.Coordinator);
        await stand.RestartCleanly();

        Assert.Equal(0, stand.Log.ExpireProducers(Day));
        stand.Clock.NowMs += Day;
        Assert.Equal(1, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public void Batches_that_replace_truncated_ones_are_new_also_after_a_crash()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 10, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();
        stand.Clock.NowMs += 2 * Day;
        stand.Log.TruncateTo(5);
        Write(stand, firstId: 100, 3, LongAgoMs);

        Assert.Equal(0, stand.Log.ExpireProducers(Day));
        stand.Kill();
        Assert.Equal([100, 101, 102], IdsOf(stand));
    }

    [Fact]
    public void Forgotten_producers_stay_forgotten_when_the_expiration_is_raised()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, Count, stand.Clock.NowMs);
        stand.Clock.NowMs += Hour;
        Assert.Equal(Count, stand.Log.ExpireProducers(Hour));
        stand.Directory.CheckpointRecoveryPoints();

        stand.Kill();

        Assert.Empty(IdsOf(stand));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5_000)]
    public void A_replay_never_holds_many_more_than_the_live_producers(int liveCount)
    {
        const int AllCount = 30_000;
        var (table, countMax) = (new ProducerStateTable(), 0);
        var expiry = new ProducerExpiry(AllCount - liveCount, UntimedEndOffset: 0, TimeMs: 0);
        for (var id = 0; id < AllCount; id++)
        {
            RecordBatchHeader.TryRead(TestBatches.Stored(Batch(id, LongAgoMs), id, 0), out var header);
            table.Append(header, marker: null);
            countMax = Math.Max(countMax, table.Count);
            table.ExpireIfGrown(expiry);
        }

        Assert.InRange(countMax, liveCount, liveCount + ProducerStateTable.GrowthMin);
    }

    [Theory]
    [InlineData(AppendOrigin.Replication, true)]
    [InlineData(AppendOrigin.Replication, false)] // From Kafka, or from an earlier release.
    [InlineData(AppendOrigin.Mirror, false)]
    public void A_copy_of_a_week_holds_about_as_many_producers_as_the_leader(AppendOrigin origin, bool isTold)
    {
        var (leader, copy, countMax) = (new LogStand(), new LogStand(), 0);
        for (var hour = 0; hour < 7 * 24; hour++)
        {
            leader.Clock.NowMs += Hour;
            Write(leader, firstId: hour * 10, 10, isTold ? LongAgoMs : leader.Clock.NowMs);
        }

        leader.Log.ExpireProducers(Day);

        // Ages are told, so the clocks need not agree.
        copy.Clock.NowMs = leader.Clock.NowMs + (isTold ? 3 * Day : 0);
        var end = leader.Log.LogEndOffset;
        foreach (var batch in leader.ReadAll())
        {
            var told = isTold ? leader.Log.TellAppendTimes(copy.Log.LogEndOffset, end) : [];
            copy.MustAppend(batch, origin);
            if (origin == AppendOrigin.Replication)
            {
                copy.Log.AgeCopies(told, end);
            }

            countMax = Math.Max(countMax, copy.Log.ProducersCount);
        }

        Assert.Equal(24 * 10, leader.Log.ProducersCount);
        Assert.InRange(countMax, 0, leader.Log.ProducersCount + ProducerStateTable.GrowthMin);
        Assert.InRange(leader.Log.TellAppendTimes(0, end).Length, 1, 16 * (AppendTimes.StepsCount + 2));
        Assert.Empty(leader.Log.TellAppendTimes(end - 1, highWatermark: end - 1));
        foreach (var laterMs in new[] { 0, 12 * Hour })
        {
            foreach (var stand in new[] { leader, copy })
            {
                stand.Clock.NowMs += laterMs;
                stand.Log.ExpireProducers(Day);
            }

            Assert.Equal(IdsOf(leader), IdsOf(copy));
        }
    }

    [Theory]
    [InlineData(null)] // As Kafka and earlier releases leave a directory.
    [InlineData("2\nof a later release\n")]
    [InlineData("1\n00000000\n")]
    public void Without_stored_times_only_batches_below_the_recovery_point_go_by_their_timestamps(string? content)
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, Count, LongAgoMs);
        Write(stand, firstId: 1000, 1, stand.Clock.NowMs);
        stand.Directory.CheckpointRecoveryPoints();
        Write(stand, firstId: 2000, 1, LongAgoMs);
        var file = new SideFile(stand.Files, Path.Combine(stand.RootPath, AppendTimesFile.Name));
        file.Delete();
        if (content is not null)
        {
            file.WriteText(content);
        }

        stand.Kill();
        Assert.Equal([1000, 2000], IdsOf(stand));
        stand.Directory.CheckpointRecoveryPoints();
        stand.Kill();
        Assert.Equal([1000, 2000], IdsOf(stand));
    }

    [Fact]
    public void The_first_version_of_the_file_is_read()
    {
        var stand = new LogStand();
        var file = new AppendTimesFile(stand.Files, stand.RootPath);
        file.WriteText(
            "1\norders-0 00010203-0405-0607-0809-0a0b0c0d0e0f "
            + "AAAAAAAAAAUAAAAAAAAAAwAAAAAAAAAJ/////////Bg=\n1acc723c\n");

        var (topicId, times) = file.Read()[LogStand.Partition];

        Assert.Equal(LogStand.TopicId, topicId);
        Assert.Equal(new ProducerExpiry(5, 3, 999), times.Expire(nowMs: 1999, expirationMs: 1000));
        Assert.Equal(new ProducerExpiry(9, 3, 1000), times.Expire(nowMs: 2000, expirationMs: 1000));
    }

    private static LogStand StandFor(Break kind) => new(options: kind == Break.PowerCutAfterSnapshot
        ? LogStand.Options with { SnapshotRule = new(1, 0, 0, 1) }
        : null);

    private static async Task BreakAsync(LogStand stand, Break kind)
    {
        if (kind is Break.KillAfterCheckpoint or Break.PowerCutAfterSnapshot)
        {
            stand.Directory.CheckpointRecoveryPoints();
        }

        switch (kind)
        {
            case Break.Kill or Break.KillAfterCheckpoint:
                stand.Kill();
                break;
            case Break.PowerCutAfterSnapshot:
                stand.CutPower(survival: 0);
                break;
            case Break.CleanStop:
                await stand.RestartCleanly();
                break;
            case Break.Truncation:
                stand.Append();
                stand.Log.TruncateTo(stand.Log.LogEndOffset - 1);
                break;
        }
    }

    private static void Write(LogStand stand, int firstId, int count, long timestampMs)
    {
        for (var id = firstId; id < firstId + count; id++)
        {
            stand.MustAppend(Batch(id, timestampMs));
        }

        stand.Flush();
    }

    private static List<long> IdsOf(LogStand stand) =>
        [.. stand.Log.ActiveProducers().Select(producer => producer.ProducerId).Order()];

    private static byte[] Batch(long producerId, long timestampMs) =>
        TestBatches.Make(timestampMs: timestampMs, producerId: producerId, producerEpoch: 0, baseSequence: 0);
}
