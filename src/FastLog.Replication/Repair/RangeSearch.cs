using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>
/// One try at the damaged ranges of one segment: takes each offset from the first replica that has it, and notes why
/// the others are still missing.
/// </summary>
/// <param name="replica">The damaged replica.</param>
/// <param name="segmentOffset">The base offset of the segment.</param>
/// <param name="copies">Asks the others.</param>
/// <param name="directories">This broker's, whose stray folders may have what all replicas lack.</param>
/// <param name="skipped">Lost records that an operator has given up.</param>
internal sealed class RangeSearch(
    Replica replica,
    long segmentOffset,
    CopyClient copies,
    IEnumerable<LogDirectory> directories,
    IReadOnlyList<DamageReport> skipped)
{
    /// <summary>What was found.</summary>
    public SegmentPatch Patch { get; } = replica.Log.Repair.BeginPatch(segmentOffset);

    /// <summary>The offsets that came from other replicas, and from which.</summary>
    public List<(long FirstOffset, long EndOffset, int BrokerId)> Found { get; } = [];

    /// <summary>What the patch gives up.</summary>
    public List<DamageReport> Skipped { get; } = [];

    /// <summary>What nobody gave.</summary>
    public List<DamageReport> Missing { get; } = [];

    /// <summary>
    /// Where a replica that is in sync and whole gave nothing that fits: the records were never committed, this log's
    /// epochs or transactions are wrong too, or it is of another kind. Fetching the rest again helps in each case.
    /// </summary>
    public long? RefetchOffset { get; private set; }

    public async Task SearchAsync(DamagedRange range, CancellationToken cancellation)
    {
        var next = range.FirstOffset;
        if (range.EndOffset <= Math.Max(next, replica.Log.LogStartOffset))
        {
            next = Patch.Pass(next, range.EndOffset);
        }

        while (next < range.EndOffset && !Patch.IsFull)
        {
            next = await SearchFromAsync(next, range.EndOffset, cancellation).ConfigureAwait(false);
        }

        if (next < range.EndOffset)
        {
            Missing.Add(new DamageReport(replica.Log.Partition, next, range.EndOffset, DamageState.Waiting, []));
        }
    }

    /// <returns>Where to go on.</returns>
    private async Task<long> SearchFromAsync(long firstOffset, long endOffset, CancellationToken cancellation)
    {
        var asked = Math.Max(firstOffset, replica.Log.LogStartOffset);
        var (missingEnd, isRefused) = (endOffset, false);
        List<int> awaited = [];
        foreach (var brokerId in copies.OthersOf(replica))
        {
            var answer = await copies.ReadAsync(brokerId, replica, asked, cancellation).ConfigureAwait(false);
            if (answer.EndsSearch(brokerId == replica.Image.Leader, replica.Log.MayHaveGaps))
            {
                // A leader that cannot be asked now may be of either kind, so it is waited for.
                RefetchOffset ??= answer.Kind != CopyKind.Unknown ? firstOffset : null;
                await NoteMissingAsync(firstOffset, endOffset, [brokerId]).ConfigureAwait(false);
                return endOffset;
            }

            // Others leave out the batches that compaction has emptied, and may have removed tombstones by time alone.
            if (answer.Kind == CopyKind.Records && (answer.IsUnderstood || !replica.Log.MayHaveGaps)
                && await OnDiskAsync(() => Patch.Add(firstOffset, endOffset, answer.Batches, answer.Aborted))
                    .ConfigureAwait(false) is var next
                && next > firstOffset)
            {
                NoteFound(firstOffset, next, brokerId);
                return next;
            }

            if (answer.Kind == CopyKind.Records && firstOffset == segmentOffset
                && RecordBatchHeader.TryRead(answer.Batches, out var first)
                && await OnDiskAsync(() => replica.Log.Repair.TryWidenFirstHole(first.BaseOffset))
                    .ConfigureAwait(false))
            {
                await NoteMissingAsync(firstOffset, endOffset, [brokerId]).ConfigureAwait(false);
                return endOffset;
            }

            var isInSync = replica.Image.Isr.Contains(brokerId);
            isRefused |= isInSync && answer.Kind is (CopyKind.Records or CopyKind.Nothing);
            var isLacking = answer.Kind switch
            {
                CopyKind.Damaged => answer.DamagedEndOffset > asked || !answer.IsUnderstood,
                CopyKind.Nothing => answer.IsUnderstood && !isInSync,
                _ => false,
            };
            if (!isLacking)
            {
                awaited.Add(brokerId);
            }
            else if (answer.DamagedEndOffset > asked)
            {
                missingEnd = Math.Min(missingEnd, answer.DamagedEndOffset);
            }
        }

        if (awaited.Count == 0
            && await TakeFromStraysAsync(firstOffset, missingEnd).ConfigureAwait(false) is var foundEnd
            && foundEnd > firstOffset)
        {
            NoteFound(firstOffset, foundEnd, copies.NodeId);
            return foundEnd;
        }

        RefetchOffset ??= isRefused ? firstOffset : null;
        await NoteMissingAsync(firstOffset, missingEnd, awaited).ConfigureAwait(false);
        return missingEnd;
    }

    // Not for a compacted log: an old copy would bring back keys whose tombstones are gone.
    private async Task<long> TakeFromStraysAsync(long firstOffset, long endOffset)
    {
        var log = replica.Log;
        var mayFit = !log.MayHaveGaps && log.EpochOf(firstOffset) >= 0;
        foreach (var directory in directories.Where(directory => mayFit && !directory.IsOffline))
        {
            // A hung disk ends this try, so that nothing is called lost that it may have.
            var found = await directory.Disk.RunUnlessHungAsync(
                DiskClass.Maintenance, () => directory.Strays.Read(log, firstOffset, CopyService.BytesMax).ToList())
                .ConfigureAwait(false);
            foreach (var batches in found)
            {
                var end = await OnDiskAsync(() => Patch.Add(firstOffset, endOffset, batches, [])).ConfigureAwait(false);
                if (end > firstOffset)
                {
                    return end;
                }
            }
        }

        return firstOffset;
    }

    private Task<T> OnDiskAsync<T>(Func<T> work) => replica.Log.Disk.RunAsync(DiskClass.Maintenance, work);

    private void NoteFound(long firstOffset, long endOffset, int brokerId)
    {
        if (Found is [.., var last] && last.EndOffset == firstOffset && last.BrokerId == brokerId)
        {
            Found[^1] = last with { EndOffset = endOffset };
        }
        else
        {
            Found.Add((firstOffset, endOffset, brokerId));
        }
    }

    private async Task NoteMissingAsync(long firstOffset, long endOffset, List<int> awaited)
    {
        var state = awaited.Count > 0 ? DamageState.Waiting : DamageState.Lost;
        var report = new DamageReport(replica.Log.Partition, firstOffset, endOffset, state, awaited);
        if (state == DamageState.Lost && Patch.MaySkip(firstOffset)
            && skipped.Any(given => given.FirstOffset <= firstOffset && endOffset <= given.EndOffset))
        {
            await replica.Log.Disk.RunAsync(DiskClass.Maintenance, () => Patch.Skip(firstOffset, endOffset))
                .ConfigureAwait(false);
            Skipped.Add(report);
        }
        else
        {
            Missing.Add(report);
        }
    }
}
