using FastLog.Records;
using FastLog.Storage.Producers;

namespace FastLog.Storage.Tests.Producers;

/// <summary>A start holds no more producers than the running broker did.</summary>
public sealed class ReplayExpiryTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5_000)]
    public void A_replay_never_holds_many_more_than_the_live_producers(int liveCount)
    {
        var (table, expiry, countMax) = (new ProducerStateTable(), new ReplayExpiry(nowMs: 10_000, 1_000), 0);
        for (var id = 0; id < 30_000; id++)
        {
            RecordBatchHeader.TryRead(TestBatches.Stored(Batch(id, id < liveCount ? 10_000 : 1), id, 0), out var first);
            table.Append(first, marker: null);
            countMax = Math.Max(countMax, table.Count);
            expiry.ExpireIfGrown(table);
        }

        expiry.Expire(table);

        Assert.Equal(liveCount + ReplayExpiry.SparedCount, table.Count);
        Assert.InRange(countMax, 0, (table.Count * 9 / 8) + ReplayExpiry.GrowthMin);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Producers_that_have_expired_do_not_come_back(bool isTruncation)
    {
        var stand = new LogStand();
        stand.MustAppend(TestBatches.Make(producerId: 0, producerEpoch: 0, baseSequence: 0, isTransactional: true));
        for (var id = 1; id < 3_000; id++)
        {
            stand.MustAppend(Batch(id, stand.Clock.NowMs));
        }

        stand.Clock.NowMs += LogStand.Options.ProducerIdExpirationMs;
        stand.MustAppend(Batch(5_000, stand.Clock.NowMs));
        for (var id = 3_000; id < 3_100; id++)
        {
            stand.MustAppend(Batch(id, ManualClock.StartMs));
        }

        stand.Flush();

        if (isTruncation)
        {
            stand.Log.TruncateTo(stand.Log.LogEndOffset - 1);
        }
        else
        {
            stand.Kill();
        }

        Assert.Equal(2 + ReplayExpiry.SparedCount, stand.Log.ActiveProducers().Count);
        Assert.Equal(0, stand.Log.LastStableOffset(stand.Log.LogEndOffset));
        Assert.True(stand.Append(Batch(5_000, stand.Clock.NowMs)).IsDuplicate);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_retry_of_a_producer_with_old_timestamps_is_known_after_a_crash(bool hasSnapshot)
    {
        var stand = new LogStand(options: LogStand.Options with { SnapshotRule = new(1, 0, 0, 1) });
        stand.MustAppend(Batch(7, timestampMs: 1));
        stand.Flush();
        if (hasSnapshot)
        {
            stand.Directory.CheckpointRecoveryPoints();
        }

        stand.Kill();

        Assert.Equal(hasSnapshot, stand.Files.FileExists(stand.LogPath(1, SegmentNames.Snapshot)));
        Assert.True(stand.Append(Batch(7, timestampMs: 1)).IsDuplicate);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_is_known_however_many_live_producers_wrote_after_it(bool isTruncation)
    {
        var stand = new LogStand();
        stand.MustAppend(Batch(0, timestampMs: 1));
        for (var id = 1; id <= 2 * ReplayExpiry.GrowthMin; id++)
        {
            stand.MustAppend(Batch(id, stand.Clock.NowMs));
        }

        stand.Flush();

        if (isTruncation)
        {
            stand.Log.TruncateTo(stand.Log.LogEndOffset - 1);
        }
        else
        {
            stand.Kill();
        }

        Assert.True(stand.Append(Batch(0, timestampMs: 1)).IsDuplicate);
    }

    private static byte[] Batch(long producerId, long timestampMs) =>
        TestBatches.Make(timestampMs: timestampMs, producerId: producerId, producerEpoch: 0, baseSequence: 0);
}
