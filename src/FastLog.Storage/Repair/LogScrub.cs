using System.Collections.Immutable;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Reads what the disk has of one log, so that damage is found before a reader needs the records. It takes no lock,
/// and only notes what it meets in <see cref="LogDamage"/>.
/// </summary>
public sealed class LogScrub
{
    private readonly SegmentSet _set;
    private readonly LogReader _reader;
    private long _uncheckedBelow;

    internal LogScrub(SegmentSet set, LogReader reader) =>
        (_set, _reader, _uncheckedBelow) = (set, reader, set.Segments[^1].BaseOffset);

    /// <summary>Checks some batches of one segment. A step that meets damage ends with the segment, all of which
    /// <see cref="PartitionRepair.FindDamage"/> reads.</summary>
    /// <param name="offset">Where to begin.</param>
    /// <param name="endOffset">The step ends with the batch that reaches it.</param>
    /// <param name="bytesMax">It also ends with the batch that makes it this long.</param>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">A file may not be opened.</exception>
    public ScrubStep Step(long offset, long endOffset, int bytesMax)
    {
        if (!_set.IsUsable)
        {
            throw new LogUnavailableException(_set.Partition);
        }

        var (segments, startOffset) = (_set.Segments, _set.LogStartOffset);
        if (offset < startOffset)
        {
            return new ScrubStep(startOffset, 0, null);
        }

        var index = segments.FloorIndex(offset);
        var view = _set.ViewOf(segments, index);
        var segment = view.Segment;
        var passed = new ScrubStep(view.IsSealed ? segments[index + 1].BaseOffset : endOffset, 0, null);
        if (offset >= view.NextOffset)
        {
            return passed;
        }

        if (!segment.Log.TryAcquire())
        {
            return passed with { NextOffset = offset };
        }

        using var held = segment.Log;
        try
        {
            _set.MakeReady(segment);
            // The newest records may be in memory and in the journal only.
            var syncedEnd = view.IsSealed ? long.MaxValue : _set.RecoveryPoint;
            using var disk = offset < syncedEnd ? DirectReader.TryOpen(segment.Log.File) : null;
            if (disk is not null)
            {
                if (TryScrubDisk(view, disk, offset, Math.Min(endOffset, syncedEnd), bytesMax) is { } whole)
                {
                    return Ended(whole, segments, view);
                }

                // Good pages in the cache would hide from the repair what the disk has.
                disk.Uncache();
                held.Evict();
            }

            if (TryScrub(view, null, offset, endOffset, bytesMax, out var position) is { } step)
            {
                return Ended(step, segments, view);
            }

            if (_set.IsUncutSince(segments))
            {
                _set.Damage.ReportBatch(segment, position, offset);
            }
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            _set.ReportIfUnreadable(segments, segment, failure);
        }

        // What was met in a log that changed meanwhile is looked at again.
        return _set.IsUncutSince(segments) ? passed : passed with { NextOffset = offset };
    }

    /// <summary>
    /// Reads the last batch of one more of the older segments that the start found, the newest first. The start opens
    /// none of them, so only this notices one that is short or gone before a reader needs it.
    /// </summary>
    /// <returns>False when all were looked at.</returns>
    public bool CheckNextSegmentEnd()
    {
        var offset = _uncheckedBelow - 1;
        if (offset < _set.LogStartOffset)
        {
            return false;
        }

        var segments = _set.Segments;
        _uncheckedBelow = segments.Floor(offset).BaseOffset is var from && from <= offset ? from : 0;
        _reader.Read(offset, maxBytes: 1, upperBoundOffset: offset + 1, atLeastOneBatch: true).Lease?.Dispose();
        return true;
    }

    /// <summary>Takes a lone batch of a leader epoch that has not begun for damage: no CRC covers that field.</summary>
    /// <param name="leaderEpoch">The partition's present epoch.</param>
    public void CheckEpochs(int leaderEpoch)
    {
        if (_set.Epochs.LatestEpoch > leaderEpoch && !IsAheadOf(leaderEpoch))
        {
            _set.Damage.Doubt(StartOfEpochAfter(leaderEpoch));
        }
    }

    /// <summary>
    /// Whether the metadata is from an older copy. Two batches of a later epoch show that: a flipped bit changes one.
    /// </summary>
    /// <param name="leaderEpoch">The partition's present epoch.</param>
    public bool IsAheadOf(int leaderEpoch)
    {
        if (_set.Epochs.LatestEpoch <= leaderEpoch || _set.Epochs.LatestEpoch >= int.MaxValue / 2)
        {
            return false;
        }

        var offset = Math.Max(StartOfEpochAfter(leaderEpoch), _set.LogStartOffset);
        using var batches = _reader.ReadBatches(offset, _set.LogEndOffset, readBytesMax: 0);
        return offset >= _set.LogEndOffset
            || Enumerable.Range(0, 2).All(_ => batches.MoveNext() && batches.Header.PartitionLeaderEpoch > leaderEpoch);
    }

    private static ScrubStep? TryScrubDisk(
        in SegmentView view, DirectReader disk, long offset, long endOffset, int bytesMax)
    {
        try
        {
            return TryScrub(view, disk, offset, endOffset, bytesMax, out _);
        }
        catch (DiskException)
        {
            return null;
        }
    }

    private static ScrubStep? TryScrub(
        in SegmentView view, IReadableFile? file, long offset, long endOffset, int bytesMax, out int position)
    {
        var before = BatchScanner.From(
            view.Segment,
            stackalloc byte[RecordBatchHeader.SizeInBytes],
            Math.Max(offset - 1, view.Segment.BaseOffset),
            view.SizeInBytes);
        using var batches = new CheckedBatches(view, (int)before.NextPosition, file);
        var step = new ScrubStep(offset, 0, 0);
        position = 0;
        while (step.NextOffset < endOffset && step.SizeInBytes < bytesMax && batches.MoveNext())
        {
            var header = batches.Header;
            var isBefore = header.LastOffset < offset;
            if (!(isBefore ? batches.IsInPlace() : batches.IsSound()))
            {
                position = batches.Position;
                return null;
            }

            if (!isBefore)
            {
                var isAsWritten = header.BaseOffset <= step.NextOffset
                    && header.RecordsCount == header.LastOffsetDelta + 1L
                    && !header.HasDeleteHorizon;
                var digest = isAsWritten ? step.Digest + DigestOf(header) : null;
                step = new ScrubStep(header.NextOffset, step.SizeInBytes + (int)header.TotalSizeInBytes, digest);
            }
        }

        position = batches.NextPosition;
        return batches.IsBroken ? null : step;
    }

    // Brokers compare these, so the formula stays.
    private static long DigestOf(in RecordBatchHeader header)
    {
        const ulong Odd = 0x9E3779B97F4A7C15;
        var mixed = ((ulong)header.BaseOffset * Odd) ^ ((ulong)(uint)header.PartitionLeaderEpoch << 32 | header.Crc);
        mixed = (mixed ^ (mixed >> 32)) * Odd;
        return (long)(mixed ^ (mixed >> 29));
    }

    // A step that found no batch stands behind the segment's last one.
    private ScrubStep Ended(in ScrubStep step, ImmutableArray<LogSegment> segments, in SegmentView view)
    {
        if (step.SizeInBytes > 0)
        {
            return step;
        }

        if (view.IsSealed && _set.IsUncutSince(segments))
        {
            _set.IsRefusedAtEndOf(view.Segment, step.NextOffset);
        }

        return new ScrubStep(view.NextOffset, 0, null);
    }

    private long StartOfEpochAfter(int epoch) =>
        _set.Epochs.ToArray().First(entry => entry.Epoch > epoch).StartOffset;
}
