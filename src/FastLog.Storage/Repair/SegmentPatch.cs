using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// What is to take the place of a segment's damaged ranges: batches of other replicas, gathered in the order of their
/// offsets. <see cref="PartitionRepair.TryApply"/> puts them in.
/// </summary>
public sealed class SegmentPatch
{
    // A longer range takes several patches.
    private const int SizeBytesMin = 1024 * 1024;
    private const int SizeBytesMax = 64 * 1024 * 1024;

    private readonly SegmentSet _set;
    private readonly LogProducers _producers;

    internal SegmentPatch(SegmentSet set, LogProducers producers, long segmentOffset) =>
        (_set, _producers, SegmentOffset, CutsCount) = (set, producers, segmentOffset, set.CutsCount);

    /// <summary>Bytes of the batches that were gathered.</summary>
    public long SizeInBytes { get; private set; }

    /// <summary>Whether it holds a segment, or as much as is kept in memory.</summary>
    public bool IsFull => SizeInBytes >= Math.Clamp(_set.Config.SegmentBytes, SizeBytesMin, SizeBytesMax);

    /// <summary>Whether it would change nothing.</summary>
    public bool IsEmpty => Pieces.Count == 0;

    /// <summary>The transactions that may have ended in skipped records, and of which nothing tells how.</summary>
    public IReadOnlyList<AbortedTransaction> UnknownOutcomes { get; private set; } = [];

    internal long SegmentOffset { get; }

    internal long CutsCount { get; }

    /// <summary>Without bytes where offsets have no records.</summary>
    internal List<(long FirstOffset, long EndOffset, byte[] Batch)> Pieces { get; } = [];

    /// <summary>Whether it has batches without records, which consumers must be helped over.</summary>
    internal bool HasEmptyBatches { get; private set; }

    /// <summary>The offsets of its markers that abort a transaction.</summary>
    internal List<long> AbortOffsets { get; } = [];

    /// <summary>Whether it gives records up.</summary>
    internal bool HasSkipped { get; private set; }

    /// <summary>Takes the batches of another replica, as far as they are those that this log had.</summary>
    /// <param name="firstOffset">The first offset that is missing.</param>
    /// <param name="endOffset">The end of the damaged range.</param>
    /// <param name="batches">What the other replica has from there on.</param>
    /// <param name="aborted">Its aborted transactions that reach into these batches.</param>
    /// <returns>The first offset that is still missing.</returns>
    public long Add(
        long firstOffset, long endOffset, ReadOnlySpan<byte> batches, IEnumerable<AbortedTransaction> aborted)
    {
        LearnEpochStart(firstOffset, endOffset, batches);
        var next = firstOffset;
        if (!KnowsAll(aborted, firstOffset, endOffset, batches))
        {
            return next;
        }

        while (next < endOffset && IsOwn(batches, out var header) && header.BaseOffset >= next)
        {
            if (header.BaseOffset > next)
            {
                if (!_set.MayHaveGaps && header.BaseOffset > _set.LogStartOffset)
                {
                    break;
                }

                next = Pass(next, Math.Min(header.BaseOffset, endOffset));
            }

            if (header.NextOffset > endOffset)
            {
                break;
            }

            var sizeBytes = (int)header.TotalSizeInBytes;
            Pieces.Add((next, header.NextOffset, batches[..sizeBytes].ToArray()));
            HasEmptyBatches |= header.RecordsCount == 0;
            if (IsAbort(header, batches))
            {
                AbortOffsets.Add(header.LastOffset);
            }

            SizeInBytes += sizeBytes;
            next = header.NextOffset;
            batches = batches[sizeBytes..];
        }

        return next;
    }

    /// <summary>Offsets that have no records, or none that anybody may read.</summary>
    /// <returns>Their end.</returns>
    public long Pass(long firstOffset, long endOffset)
    {
        Pieces.Add((firstOffset, endOffset, []));
        return endOffset;
    }

    /// <summary>Whether the log is whole before an offset. Only then it tells which transactions are open there.
    /// </summary>
    public bool MaySkip(long offset) => IsEmpty && !_set.Damage.Segments.Any(entry =>
        entry.Value?.Ranges.Any(range => range.FirstOffset < offset) ?? entry.Key < SegmentOffset);

    /// <summary>
    /// Gives records up. Empty batches stand for them, as after compaction, and markers for those that ended
    /// transactions; followers copy both. The markers follow from the log: see <see cref="MaySkip"/>.
    /// </summary>
    public void Skip(long firstOffset, long endOffset)
    {
        var search = MarkerSearch.Run(_set, _producers, new(SegmentOffset, firstOffset, endOffset));
        var next = firstOffset;
        foreach (var marker in search.Markers.OrderBy(marker => marker.Offset))
        {
            Pieces.AddRange(Placeholder.EmptyBatches(next, marker.Offset, _set.Epochs));
            next = marker.Offset + 1;
            Pieces.Add((marker.Offset, next, marker.ToBatch(_set.Epochs.EpochOf(marker.Offset))));
        }

        Pieces.AddRange(Placeholder.EmptyBatches(next, endOffset, _set.Epochs));
        AbortOffsets.AddRange(search.Markers.Where(marker => marker.End.IsAbort).Select(marker => marker.Offset));
        UnknownOutcomes = [.. UnknownOutcomes, .. search.Unknown];
        HasEmptyBatches = HasSkipped = true;
    }

    /// <summary>Whether it has the records of all offsets of a range.</summary>
    internal bool Restores(DamagedRange range) => !HasSkipped && range.EndOffset - range.FirstOffset == Pieces
        .Where(piece => piece.FirstOffset >= range.FirstOffset && piece.EndOffset <= range.EndOffset)
        .Sum(piece => piece.EndOffset - piece.FirstOffset);

    private static bool IsAbort(in RecordBatchHeader header, ReadOnlySpan<byte> batch) =>
        header.IsControl
        && EndMarker.Read(header, batch[RecordBatchHeader.SizeInBytes..(int)header.TotalSizeInBytes])?.IsAbort == true;

    // After a crash, an epoch that began within a hole is known only from the first batch behind it. An earlier batch
    // of that epoch has the same leader, so this log had it too. No CRC covers an epoch, so later batches must agree.
    private void LearnEpochStart(long firstOffset, long endOffset, ReadOnlySpan<byte> batches)
    {
        var last = new EpochEntry(RecordBatchHeader.NoPartitionLeaderEpoch, firstOffset);
        while (BatchScanner.TryReadHeader(batches, batches.Length, out var header)
            && header.BaseOffset >= firstOffset && header.NextOffset <= endOffset)
        {
            last = header.PartitionLeaderEpoch == last.Epoch
                ? last
                : new EpochEntry(header.PartitionLeaderEpoch, header.BaseOffset);
            firstOffset = header.NextOffset;
            batches = batches[(int)header.TotalSizeInBytes..];
        }

        _set.Epochs.MoveStartBack(last.Epoch, last.StartOffset, endOffset);
    }

    // Without its entry in this log's index, an aborted transaction would be served as committed. An entry that was
    // lost with its marker comes back with it: in these batches, or when later damage is repaired.
    private bool KnowsAll(
        IEnumerable<AbortedTransaction> aborted, long firstOffset, long endOffset, ReadOnlySpan<byte> batches)
    {
        var unknown = aborted
            .Where(transaction => transaction.FirstOffset < endOffset)
            .Except(new AbortSearch(_set).AbortedBetween(firstOffset, _set.LogEndOffset))
            .ToList();
        var next = firstOffset;
        while (unknown.Count > 0 && IsOwn(batches, out var header) && header.NextOffset <= endOffset)
        {
            if (IsAbort(header, batches))
            {
                unknown.RemoveAll(one => one.ProducerId == header.ProducerId && one.FirstOffset < header.BaseOffset);
            }

            next = header.NextOffset;
            batches = batches[(int)header.TotalSizeInBytes..];
        }

        next = IsOwn(batches, out _) ? endOffset : next;
        var isMoreToCome = _set.Damage.Ranges.Any(range => range.EndOffset > next);
        return unknown.Count == 0 || isMoreToCome || _set.Damage.UnreplayedOffset is not null;
    }

    // One leader wrote an epoch, so two batches of the same epoch and offset are the same.
    private bool IsOwn(ReadOnlySpan<byte> batches, out RecordBatchHeader header) =>
        BatchScanner.TryReadHeader(batches, batches.Length, out header)
        && new RecordBatchView(batches[..(int)header.TotalSizeInBytes]).IsCrcValid
        && _set.Epochs.EpochOf(header.LastOffset) is var epoch
        && (epoch < 0 || epoch == header.PartitionLeaderEpoch);
}
