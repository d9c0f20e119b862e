using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage.Segments;

namespace FastLog.Broker.Shares;

/// <content>Records that are not in memory. The partition's disk reads them, outside of the lock.</content>
public sealed partial class LedSharePartition
{
    private const int SkippedBatchesMax = 100;

    private Task? _diskRead;
    private Task? _ageRead;
    private long _oldestTimestampMs = RecordBatchHeader.NoTimestamp;

    /// <summary>How old the first record to deliver from an offset on is; 0 when there is none. Until the disk has
    /// read it, the record that was found last stands for it.</summary>
    public long AgeMsFrom(long offset)
    {
        if (!TryNoteOldest(offset))
        {
            lock (_gate)
            {
                if (_ageRead is not { IsCompleted: false } && !_partition.Disk.IsHanging(DiskClass.Maintenance))
                {
                    _ageRead = _partition.Disk.RunAsync(DiskClass.Maintenance, () => TryNoteOldest(offset));
                }
            }
        }

        var timestampMs = Volatile.Read(ref _oldestTimestampMs);
        return timestampMs < 0 ? 0 : Math.Max(0, _context.Clock.WallMs - timestampMs);
    }

    /// <returns>False if that takes a thread of the disk.</returns>
    private bool TryNoteOldest(long offset)
    {
        using var reader = new ShareLogReader(_partition, Isolation);
        var batch = reader.Find(offset);
        for (var i = 1; i < SkippedBatchesMax && batch is { IsDeliverable: false } skipped; i++)
        {
            batch = reader.Find(skipped.LastOffset + 1);
        }

        if (reader.MissedOffset is not null)
        {
            return false;
        }

        var timestampMs = batch is { IsDeliverable: true } oldest ? oldest.TimestampMs : RecordBatchHeader.NoTimestamp;
        Volatile.Write(ref _oldestTimestampMs, timestampMs);
        return true;
    }

    // A read that is not begun now is missed again when the state's pause is over.
    private void ReadWhatWasMissed(ShareLogReader reader)
    {
        if (reader.MissedOffset is { } offset && _diskRead is null && !_partition.Disk.IsHanging(DiskClass.Consumer))
        {
            var isolation = Isolation;
            _diskRead = Start(() => ReadFromDiskAsync(offset, isolation));
        }

        reader.MissedOffset = null;
    }

    // The disk fills a reader of its own, which then takes the place of the one that missed.
    private async Task ReadFromDiskAsync(long offset, ReadIsolation isolation)
    {
        var reader = new ShareLogReader(_partition, isolation);
        try
        {
            await PageLoad.RunBeforeAsync(
                _partition.Disk, DiskClass.Consumer, () => reader.FindLoad(offset), () => reader.Find(offset))
                .ConfigureAwait(false);
            lock (_gate)
            {
                _diskRead = null;
                if (Failure == ErrorCode.None && isolation == Isolation)
                {
                    (_reader, reader) = (reader, _reader);
                }

                _state!.OnLogReadable();
                Settle();
            }
        }
        finally
        {
            reader?.Dispose();
        }
    }
}
