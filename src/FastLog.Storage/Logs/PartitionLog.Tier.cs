using FastLog.Storage.Logs;
using FastLog.Storage.Segments;
using FastLog.Storage.Transactions;

namespace FastLog.Storage;

/// <content>
/// What tiered storage needs of a log. The log knows no store: it starts where its own files do, and is told below
/// which offset retention may take them.
/// </content>
public sealed partial class PartitionLog
{
    private long _tieredEndOffset;
    private (LogSegment? Segment, long Offset, int Position) _rangeStart;

    /// <summary>With <see cref="LogConfig.IsTiered"/>, retention takes nothing at or beyond this offset.</summary>
    public long TieredEndOffset
    {
        get => Volatile.Read(ref _tieredEndOffset);
        set => Volatile.Write(ref _tieredEndOffset, value);
    }

    /// <summary>What the log has from the batch with an offset on, segment by segment.</summary>
    /// <param name="offset">Where to begin.</param>
    /// <param name="expiredBeforeMs">An older timestamp deletes records, so it is checked against the batches.</param>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public List<SegmentRange> RangesFrom(long offset, long expiredBeforeMs = long.MinValue)
    {
        List<SegmentRange> ranges = [];
        RunLocked(() =>
        {
            var first = Math.Max(offset, LogStartOffset);
            for (var i = FloorIndex(_segments, first); i < _segments.Length && first < LogEndOffset; i++)
            {
                var (segment, isActive) = (_segments[i], i + 1 == _segments.Length);
                var end = isActive ? LogEndOffset : _segments[i + 1].BaseOffset;
                var sizeInBytes = segment.SizeInBytes - PositionOf(segment, first);
                ranges.Add(new SegmentRange(first, end, sizeInBytes, AgeFromMs(segment, expiredBeforeMs), isActive)
                {
                    FirstAppendMs = FirstAppendMsOf(segment),
                });
                first = end;
            }
        });
        return ranges;
    }

    /// <summary>How far into a range retention would delete now if <see cref="TieredEndOffset"/> let it.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public long FindExpiredEnd(long firstOffset, long endOffset)
    {
        var reached = firstOffset;
        RunLocked(() =>
        {
            var sizeInBytes = SizeInBytes;
            for (var i = 0; i < _segments.Length && reached < endOffset; sizeInBytes -= _segments[i++].SizeInBytes)
            {
                var end = i + 1 < _segments.Length ? _segments[i + 1].BaseOffset : LogEndOffset;
                if (end > reached && ReasonToGo(_segments[i], end, sizeInBytes, NowMs, Config) is null)
                {
                    break;
                }

                reached = Math.Max(reached, end);
            }
        });
        return Math.Min(reached, endOffset);
    }

    /// <summary>Begins to read a closed range that <see cref="RangesFrom"/> has named.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">The log has that range no more.</exception>
    public SegmentCopy OpenCopy(SegmentRange range)
    {
        SegmentCopy? copy = null;
        RunLocked(() =>
        {
            var index = FloorIndex(_segments, range.FirstOffset);
            var segment = _segments[index];
            if (range.FirstOffset >= LogStartOffset
                && _segments.ElementAtOrDefault(index + 1)?.BaseOffset == range.EndOffset
                && PositionOf(segment, range.FirstOffset) is var position
                && segment.SizeInBytes - position == range.SizeInBytes)
            {
                using var held = segment.Log.Acquire();
                held.EnsureOpen();
                copy = new SegmentCopy(this, ViewOf(_segments, index), position, range.FirstOffset);
                segment.Log.Acquire();
            }
        });
        return copy ?? throw new IOException($"{Partition} has changed at offset {range.FirstOffset}");
    }

    /// <summary>The aborted transactions that reach into a range below the last stable offset.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public AbortedRange[] AbortedRanges(long firstOffset, long endOffset)
    {
        List<AbortedTransactionEntry> found = [];
        FindAborted(firstOffset, endOffset, found);
        return [.. found.Select(entry => new AbortedRange(entry.ProducerId, entry.FirstOffset, entry.LastOffset))];
    }

    /// <summary>The producer snapshot at the start of a segment.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public byte[] ProducerSnapshotAt(long offset)
    {
        var snapshot = ReadProducerSnapshot(offset);
        if (snapshot is null)
        {
            RunLocked(() => snapshot = ProducerSnapshot.Encode(_producers.Before(offset)));
        }

        return snapshot!;
    }

    /// <summary>Whether a closed segment lacks records behind its last batch that another replica may have.</summary>
    internal bool IsShort(LogSegment segment, long endOffset) => IsRefusedAtEndOf(segment, endOffset);

    /// <summary>A copy met a wrong batch. In a segment that was cut or replaced meanwhile that is no damage.</summary>
    internal void ReportDamage(LogSegment segment, int position, long offset)
    {
        if (position < segment.SizeInBytes && !IsBeingCut && Segments.Contains(segment))
        {
            Damage.ReportBatch(segment, position, offset);
        }
    }

    // All that was uploaded is decided, and the markers may never come to this log: no transaction stays open.
    private void PlaceProducerSnapshot(long offset, ReadOnlySpan<byte> snapshot)
    {
        ProducerStateTable producers = new();
        if (!ProducerSnapshot.TryDecode(snapshot, producers))
        {
            return;
        }

        foreach (var producer in producers.Producers)
        {
            producer.TransactionFirstOffset = ProducerState.NoTransaction;
        }

        _store.Space.UseReserve(() => _store.Snapshot(offset).WriteBytes(ProducerSnapshot.Encode(producers)));
    }

    // For a segment of an earlier run, its first timestamp stands in, unless the file is older. A time that lies ahead
    // is from before the clock was set back.
    private long FirstAppendMsOf(LogSegment segment)
    {
        segment.FirstAppendMs = Math.Min(NowMs, segment.FirstAppendMs ?? Math.Min(
            FirstTimestampOf(segment) is >= 0 and var timestampMs ? timestampMs : long.MaxValue,
            _store.Files.FileModifiedMs(segment.Log.File.Path)));
        return segment.FirstAppendMs.Value;
    }

    // Asked every second for the same offset, and an idle log's files are to stay closed.
    private int PositionOf(LogSegment segment, long offset)
    {
        if (offset <= segment.BaseOffset)
        {
            return 0;
        }

        if (_rangeStart.Segment != segment || _rangeStart.Offset != offset)
        {
            using var held = segment.Log.Acquire();
            MakeReady(segment);
            _rangeStart = (segment, offset, (int)FindCut(segment, offset).Position);
        }

        return _rangeStart.Position;
    }
}
