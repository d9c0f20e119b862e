using FastLog.Records;

namespace FastLog.Storage.Tests.Logs;

/// <summary>Nothing in a log directory grows with time alone. Every day has the same work.</summary>
public sealed class MonthTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const long Day = TimeSpan.MillisecondsPerDay;

    private static readonly LogConfig Deleted = new() { SegmentMs = 6 * Hour, RetentionMs = 2 * Day };
    private static readonly LogConfig Compacted = Deleted with { IsCompacted = true, IsDeleted = false };

    private readonly LogStand _stand = new(config: Deleted);
    private long _lastProducer;

    [Fact]
    public void A_directory_keeps_no_more_after_a_month_than_after_ten_days()
    {
        var compacted = Open("compacted", Compacted);
        var early = Live(compacted, fromDay: 0, untilDay: 10);
        var late = Live(compacted, fromDay: 10, untilDay: 30);

        Assert.True(_stand.Directory.DeletedSegmentsCount > 50);
        Assert.True(late["ProducerStateTable._producers"] > 24);
        Assert.True(late.GrownSince(early) is [], string.Join('\n', late.GrownSince(early)));
    }

    private ObjectCensus Live(PartitionLog compacted, int fromDay, int untilDay)
    {
        for (var day = fromDay; day < untilDay; day++)
        {
            var passing = Open($"of-day-{day:00}", Deleted);
            for (var hour = 0; hour < 24; hour += 2)
            {
                Write(_stand.Log, leaderEpoch: day);
                Write(passing, leaderEpoch: 0);
                Write(compacted, leaderEpoch: 0);
                _stand.Flush();
                _stand.Directory.RunCatchUp();
                _stand.Clock.Advance(2 * Hour);
                Maintain();
            }

            var options = new CleanerOptions { DedupeBufferBytes = 65_536 };
            _stand.Directory.Clean(compacted, compacted.LogEndOffset, options);
            _stand.Directory.DeleteAll([passing.Partition]);
        }

        _stand.Clock.Advance(Hour);
        return new([_stand.Directory, _stand.Clock], one => one is IFileSystem or IFile);
    }

    private PartitionLog Open(string topic, LogConfig config) =>
        _stand.Directory.CreateOrOpen(new(topic, 0), Guid.NewGuid(), config);

    /// <summary>New producers: an idempotent one, one that commits, one that aborts, and one that never writes.
    /// </summary>
    private void Write(PartitionLog log, int leaderEpoch)
    {
        Append(Batch(isTransactional: false), AppendOrigin.Client);
        foreach (var isCommitted in new[] { true, false })
        {
            Append(Batch(isTransactional: true), AppendOrigin.Client);
            using var marker = new RecordBatchBuilder();
            marker.Begin(producerId: _lastProducer, producerEpoch: 0, isTransactional: true, isControl: true);
            marker.AppendEndTransaction(_stand.Clock.NowMs, isCommitted, 1);
            Append(marker.Build().ToArray(), AppendOrigin.Coordinator);
        }

        Assert.NotNull(log.GuardTransaction(++_lastProducer, 0, 0));

        // Every replica asks for this whenever its high watermark moves.
        Assert.Equal(log.LogEndOffset, log.LastStableOffset(log.LogEndOffset));

        void Append(byte[] batch, AppendOrigin origin) =>
            Assert.Equal(AppendError.None, log.Append(TestBatches.Sequence(batch), origin, leaderEpoch).Error);
    }

    private byte[] Batch(bool isTransactional) => TestBatches.Make(
        timestampMs: _stand.Clock.NowMs,
        producerId: ++_lastProducer,
        producerEpoch: 0,
        baseSequence: 0,
        isTransactional: isTransactional);

    /// <summary>What a node does every so often.</summary>
    private void Maintain()
    {
        var directory = _stand.Directory;
        var ends = directory.Logs.ToDictionary(log => log.Partition, log => log.LogEndOffset);
        directory.Logs.ToList().ForEach(log => log.ExpireProducers(Day));
        directory.WriteBehind();
        directory.CheckpointRecoveryPoints();
        directory.CheckpointHighWatermarks(ends);
        directory.DeleteOldSegments(ends);
        directory.CloseIdleFiles();
    }
}
