using FastLog.Records;

namespace FastLog.Storage;

/// <summary>A transaction's marker that is written again, because its offset is given up.</summary>
internal readonly record struct LostMarker(
    long Offset, long ProducerId, short ProducerEpoch, long TimestampMs, EndMarker End)
{
    private const int SizeInBytes = 78;
    private const int CoordinatorEpochsMax = 1024;

    /// <summary>The marker for a producer as the log last knew it.</summary>
    public static LostMarker Of(ProducerState producer, long offset, bool isAbort) => new(
        offset,
        producer.ProducerId,
        Math.Max(producer.Epoch, (short)0),
        Math.Max(producer.LastTimestampMs, 0),
        new(isAbort, Math.Max(producer.CoordinatorEpoch, 0)));

    /// <summary>All markers of a hole whose batches have kept their headers; null for any other hole.</summary>
    public static List<LostMarker>? ReadAll(IReadableFile file, in SegmentHole hole)
    {
        List<LostMarker> markers = [];
        var next = hole.Range.FirstOffset;
        var window = new byte[RecordBatchHeader.SizeInBytes];
        var scanner = new BatchScanner(file, window, hole.Position, hole.EndPosition);
        while (scanner.MoveNext() && scanner.Header is { RecordsCount: > 0 } header && header.BaseOffset == next)
        {
            // No single damaged field hides a marker.
            if (header.IsControl
                || header is { TotalSizeInBytes: SizeInBytes, HasProducerId: true, BaseSequence: < 0 })
            {
                if (FindByCrc(header) is not { } marker)
                {
                    return null;
                }

                markers.Add(marker);
            }

            next = header.NextOffset;
        }

        return next == hole.Range.EndOffset && scanner.NextPosition == hole.EndPosition ? markers : null;
    }

    public byte[] ToBatch(int leaderEpoch)
    {
        using var builder = new RecordBatchBuilder();
        builder.Begin(
            Offset,
            producerId: ProducerId,
            producerEpoch: ProducerEpoch,
            isTransactional: true,
            isControl: true,
            partitionLeaderEpoch: leaderEpoch);
        builder.AppendEndTransaction(TimestampMs, committed: !End.IsAbort, End.CoordinatorEpoch);
        return builder.Build().ToArray();
    }

    // The record of a marker says so little that all its values can be tried.
    private static LostMarker? FindByCrc(in RecordBatchHeader header)
    {
        var isPlausible = header is { ProducerId: >= 0, ProducerEpoch: >= 0, MaxTimestamp: >= 0 };
        for (var i = 0; isPlausible && i < 2 * CoordinatorEpochsMax; i++)
        {
            var end = new EndMarker(IsAbort: i % 2 == 0, CoordinatorEpoch: i / 2);
            var marker = new LostMarker(
                header.BaseOffset, header.ProducerId, header.ProducerEpoch, header.MaxTimestamp, end);
            if (new RecordBatchView(marker.ToBatch(leaderEpoch: 0)).Header.Crc == header.Crc)
            {
                return marker;
            }
        }

        return null;
    }
}
