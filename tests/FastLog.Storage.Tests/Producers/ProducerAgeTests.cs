using FastLog.Records;
using FastLog.Storage.Checkpoints;
using FastLog.Storage.Producers;

namespace FastLog.Storage.Tests.Producers;

/// <summary>A producer expires when the cluster took its last batch long ago, and its timestamp is old too.</summary>
public sealed class ProducerAgeTests
{
    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;
    private const long LongAgoMs = 1;
    private const int Count = 200;
    private const int Spared = ProducerStateTable.SparedCount;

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

        Assert.Equal(kind == Break.CleanStop ? 0 : Spared, stand.Log.ExpireProducers(Day));
        Assert.Equal([0, 1000, 1001, 1002], IdsOf(stand));
        Assert.Equal(0, stand.Log.LastStableOffset(stand.Log.LogEndOffset));
        stand.Clock.NowMs += 12 * Hour;
        Assert.Equal(3, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public void No_producer_is_forgotten_before_its_timestamp_is_old()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, stand.Clock.NowMs + (Hour / 2));
        stand.Clock.NowMs += Day;
        Assert.Equal(0, stand.Log.ExpireProducers(Day));

        stand.Clock.NowMs += Hour / 2;
        Assert.Equal(1, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public void A_clock_that_goes_back_and_is_corrected_forgets_no_live_producer()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, Count, stand.Clock.NowMs);
        stand.Clock.NowMs -= 2 * Day;
        stand.Log.ExpireProducers(Day);
        stand.Clock.NowMs += 2 * Day;

        Assert.Equal(0, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public void What_another_release_wrote_beside_an_old_file_goes_by_its_timestamps()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, stand.Clock.NowMs);
        stand.Directory.CheckpointRecoveryPoints();
        var file = FileOf(stand);
        var before = file.ReadBytes();
        Write(stand, firstId: 1, Count, stand.Clock.NowMs);
        stand.Clock.NowMs += 14 * Day;
        Write(stand, firstId: 1000, 1, stand.Clock.NowMs);
        stand.Directory.CheckpointRecoveryPoints();
        file.WriteBytes(before);

        stand.Kill();

        Assert.Equal(Spared, stand.Log.ExpireProducers(Day));
        Assert.Equal([1000], IdsOf(stand));
    }

    [Fact]
    public void Batches_that_came_just_after_the_file_was_written_keep_their_producers()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();
        stand.Clock.NowMs += Hour / 2;
        Write(stand, firstId: 1, Count, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();
        stand.Clock.NowMs += Day - 1;

        stand.Kill();

        Assert.Equal(1, stand.Log.ExpireProducers(Day));
    }

    [Fact]
    public void The_ages_of_copied_batches_are_stored_with_the_next_recovery_point()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();
        for (var id = 1; id <= Count; id++)
        {
            stand.MustAppend(TestBatches.Stored(Batch(id, LongAgoMs), id, 0), AppendOrigin.Replication);
            stand.Log.AgeCopies(AppendTimes.AllUntimed, long.MaxValue);
        }

        stand.Flush();
        stand.Directory.CheckpointRecoveryPoints();
        stand.Kill();

        Assert.Equal(Spared, stand.Log.ProducersCount);
    }

    [Fact]
    public void A_topic_that_is_made_again_does_not_get_the_times_of_the_one_before()
    {
        var stand = new LogStand(logs: 2);
        Write(stand, firstId: 0, 2 * Count, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();
        FileOf(stand).Delete();
        stand.Kill();
        stand.Directory.CheckpointRecoveryPoints();
        stand.Delete();
        stand.Logs[0] = stand.Directory.CreateOrOpen(LogStand.Partition, LogStand.TopicId, stand.Config);
        Write(stand, firstId: 1000, Count, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();

        stand.Kill();

        Assert.Equal(0, stand.Log.ExpireProducers(Day));
        Assert.Equal(Count, stand.Log.ProducersCount);
    }

    [Fact]
    public void A_cut_of_recent_batches_leaves_the_file_to_the_next_checkpoint()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 10, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();

        stand.Log.TruncateTo(5);
        Assert.Equal(10, FileOf(stand).Read().Logs[LogStand.Partition].Times.EndOffset);
        stand.Directory.CheckpointRecoveryPoints();
        Assert.Equal(5, FileOf(stand).Read().Logs[LogStand.Partition].Times.EndOffset);
    }

    [Fact]
    public void Telling_and_taking_ages_allocates_nothing()
    {
        var (leader, copy) = (new LogStand(), new LogStand());
        Write(leader, firstId: 0, 1, LongAgoMs);
        Write(copy, firstId: 0, 1, LongAgoMs);

        Assert.Equal(0, Allocations.OfSteadyState(() => copy.Log.AgeCopies(leader.Log.TellAppendTimes(0, 1), 1)));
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

        Assert.Equal(5, stand.Log.ExpireProducers(Day));
        Assert.Equal([100, 101, 102], IdsOf(stand));
        stand.Kill();
        stand.Log.ExpireProducers(Day);
        Assert.Equal([100, 101, 102], IdsOf(stand));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5_000)]
    public void A_replay_never_holds_many_more_than_the_live_producers(int liveCount)
    {
        const int AllCount = 30_000;
        var (table, countMax) = (new ProducerStateTable(), 0);
        var expiry = new ProducerExpiry(AllCount - liveCount, UntimedEndOffset: 0, LongAgoMs);
        for (var id = 0; id < AllCount; id++)
        {
            RecordBatchHeader.TryRead(TestBatches.Stored(Batch(id, LongAgoMs), id, 0), out var header);
            table.Append(header, marker: null);
            countMax = Math.Max(countMax, table.Count);
            table.ExpireIfGrown(expiry);
        }

        Assert.InRange(countMax, liveCount, MostFor(liveCount));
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
        Assert.InRange(countMax, 0, MostFor(leader.Log.ProducersCount));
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
    public void Without_stored_times_the_last_writers_and_those_beyond_the_recovery_point_stay(string? content)
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, Count, LongAgoMs);
        Write(stand, firstId: 1000, 1, stand.Clock.NowMs);
        stand.Directory.CheckpointRecoveryPoints();
        Write(stand, firstId: 2000, 1, LongAgoMs);
        var file = FileOf(stand);
        file.Delete();
        if (content is not null)
        {
            file.WriteText(content);
        }

        stand.Kill();
        Assert.True(stand.Append(Batch(Count - Spared, LongAgoMs)).IsDuplicate);
        Assert.Equal(Spared, stand.Log.ExpireProducers(Day));
        Assert.Equal([1000, 2000], IdsOf(stand));
        stand.Directory.CheckpointRecoveryPoints();
        stand.Kill();
        stand.Log.ExpireProducers(Day);
        Assert.Equal([1000, 2000], IdsOf(stand));
    }

    [Fact]
    public void A_clock_that_jumps_ahead_forgets_no_producer_before_the_second_check()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, stand.Clock.NowMs);
        stand.Log.CheckProducers(Day);
        Write(stand, firstId: 1, Count, stand.Clock.NowMs);
        stand.Clock.NowMs += 2 * Day;

        Assert.Equal(1, stand.Log.CheckProducers(Day));
        Assert.Equal(Count, stand.Log.ProducersCount);
        Assert.Equal(Count, stand.Log.CheckProducers(Day));
    }

    [Fact]
    public async Task A_retry_across_an_upgrade_is_recognized_until_the_second_check()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, Count, LongAgoMs);
        var file = FileOf(stand);
        await stand.Directory.DisposeAsync();
        file.Delete();
        stand.Start();

        Assert.Equal(0, stand.Log.CheckProducers(Day));
        Assert.True(stand.Append(Batch(Count - Spared, LongAgoMs)).IsDuplicate);
        Assert.Equal(Spared, stand.Log.CheckProducers(Day));
    }

    [Fact]
    public async Task A_retry_is_recognized_after_a_rollback_of_weeks_and_a_second_upgrade()
    {
        var stand = new LogStand();
        Write(stand, firstId: 0, 1, LongAgoMs);
        stand.Directory.CheckpointRecoveryPoints();
        var file = FileOf(stand);
        var before = file.ReadBytes();
        stand.Clock.NowMs += 14 * Day;
        Write(stand, firstId: 1, 1, LongAgoMs);
        await stand.Directory.DisposeAsync();
        file.WriteBytes(before);

        stand.Start();

        Assert.True(stand.Append(Batch(1, LongAgoMs)).IsDuplicate);
    }

    [Fact]
    public void The_first_version_of_the_file_is_read()
    {
        var stand = new LogStand();
        var file = FileOf(stand);
        file.WriteText(
            "1\n1500\norders-0 00010203-0405-0607-0809-0a0b0c0d0e0f "
            + "AAAAAAAAAAUAAAAAAAAAAwAAAAAAAAAJ/////////Bg=\n2cfd3b68\n");

        var (topicId, times) = file.Read().Logs[LogStand.Partition];

        Assert.Equal(LogStand.TopicId, topicId);
        Assert.Equal(new ProducerExpiry(5, 3, 999), times.Expire(nowMs: 1999, expirationMs: 1000));
        Assert.Equal(new ProducerExpiry(9, 3, 1000), times.Expire(nowMs: 2000, expirationMs: 1000));
    }

    private static AppendTimesFile FileOf(LogStand stand) => new(stand.Files, stand.RootPath);

    private static int MostFor(int liveCount) => ((liveCount + Spared) * 9 / 8) + ProducerStateTable.GrowthMin;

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
