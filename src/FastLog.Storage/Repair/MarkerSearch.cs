using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>
/// Finds the markers that must stand among offsets that are given up. Without its marker a transaction stays open, or
/// takes the outcome of its producer's next one.
/// </summary>
/// <param name="set">The damaged log.</param>
/// <param name="producers">Its producers as they are now.</param>
/// <param name="lost">The offsets.</param>
internal sealed class MarkerSearch(SegmentSet set, LogProducers producers, DamagedRange lost)
{
    private readonly ProducerReplay _replay = producers.NewReplay(set.Segments);
    private readonly ImmutableArray<LogSegment> _segments =
        set.Segments.RemoveAll(segment => segment.NextOffset <= lost.FirstOffset);

    /// <summary>The markers, in no order.</summary>
    public List<LostMarker> Markers { get; } = [];

    /// <summary>The transactions whose outcome nothing tells. They are aborted as far as there are offsets.</summary>
    public List<AbortedTransaction> Unknown { get; } = [];

    private long LostCount => lost.EndOffset - lost.FirstOffset;

    private bool IsReplayed => !(set.Damage.UnreplayedOffset < lost.EndOffset);

    /// <summary>Searches under the shape lock, which keeps the segments from being replaced.</summary>
    public static MarkerSearch Run(SegmentSet set, LogProducers producers, DamagedRange lost)
    {
        using (set.KeepSegments())
        {
            return set.IsUsable
                ? new MarkerSearch(set, producers, lost).Search()
                : throw new LogUnavailableException(set.Partition);
        }
    }

    private MarkerSearch Search()
    {
        if (ReadRemains() is { } found)
        {
            Markers.AddRange(found);
            return this;
        }

        var before = _replay.TableAt(lost.FirstOffset);
        var open = before.Producers
            .Where(producer => producer.TransactionFirstOffset != ProducerState.NoTransaction)
            .ToDictionary(producer => producer.ProducerId, producer => new InterruptedTransaction(producer));
        FollowIndexes(before, open);
        FollowProducers(open);
        FollowBatches(open);
        End(open.Values);
        return this;
    }

    private List<LostMarker>? ReadRemains()
    {
        if (_segments is not [var segment, ..]
            || Array.Find(segment.Holes, hole => hole.Range == lost) is not { HasRemains: true } hole)
        {
            return null;
        }

        using var held = segment.Log.Acquire();
        return LostMarker.ReadAll(new SalvagedFile(held.File, segment.SizeInBytes), hole);
    }

    private void FollowIndexes(ProducerStateTable before, Dictionary<long, InterruptedTransaction> open)
    {
        List<AbortedTransactionEntry> aborted = [];
        new AbortSearch(set).FindAborted(
            open.Count > 0 ? before.FirstOpenTransactionOffset : lost.FirstOffset, long.MaxValue, aborted);
        foreach (var (producerId, firstOffset, markerOffset, _) in aborted)
        {
            if (markerOffset >= lost.FirstOffset && markerOffset < lost.EndOffset)
            {
                Markers.Add(LostMarker.Of(before.Find(producerId) ?? new(producerId), markerOffset, isAbort: true));
            }

            // An index that was rebuilt without the lost offsets may have taken two transactions for one.
            if (open.TryGetValue(producerId, out var one) && markerOffset > one.Producer.TransactionFirstOffset
                && (IsReplayed || markerOffset < lost.EndOffset))
            {
                one.Compare(firstOffset);
            }
        }
    }

    // A state that was rebuilt without the lost offsets tells nothing of them.
    private void FollowProducers(Dictionary<long, InterruptedTransaction> open)
    {
        if (!IsReplayed)
        {
            return;
        }

        foreach (var producer in _replay.SnapshotFrom(lost.EndOffset)?.Producers ?? [])
        {
            open.GetValueOrDefault(producer.ProducerId)?.Compare(producer.TransactionFirstOffset);
        }

        foreach (var producer in producers.ActiveProducers())
        {
            open.GetValueOrDefault(producer.ProducerId)?.Compare(producer.CurrentTransactionStartOffset);
        }
    }

    private void FollowBatches(Dictionary<long, InterruptedTransaction> open)
    {
        Span<byte> window = stackalloc byte[BatchScanner.WindowBytes];
        foreach (var segment in _segments.TakeWhile(_ => open.Values.Any(one => !one.HasNextMarker)))
        {
            using var held = segment.Log.Acquire();
            var file = new SalvagedFile(held.File, segment.SizeInBytes);
            var scanner = new BatchScanner(file, window, 0, segment.SizeInBytes);
            while (scanner.MoveNext(segment.Holes))
            {
                var header = scanner.Header;
                if (header.BaseOffset >= lost.EndOffset && open.TryGetValue(header.ProducerId, out var one))
                {
                    one.Follow(header, header.IsControl ? EndMarker.Read(file, header, scanner.Position) : null);
                }
            }
        }
    }

    // Each marker takes the first free offset, so that it lies before its producer's next transaction.
    private void End(IReadOnlyCollection<InterruptedTransaction> open)
    {
        if (Markers.Count + open.Sum(one => (long)one.LostCount) == LostCount)
        {
            return;
        }

        var areAbortsKnown = set.Damage.UnreplayedOffset is null && _segments.All(HasWholeIndex);
        var taken = Markers.Select(marker => marker.Offset).ToHashSet();
        var offset = lost.FirstOffset;
        foreach (var transaction in open
            .Where(one => one.NeedsMarker(areAbortsKnown, LostCount))
            .OrderBy(one => (one.SuccessorOffset, one.HasNextMarker, one.Producer.TransactionFirstOffset)))
        {
            var producer = transaction.Producer;
            if (!areAbortsKnown)
            {
                Unknown.Add(new(producer.ProducerId, producer.TransactionFirstOffset));
            }

            while (taken.Contains(offset))
            {
                offset++;
            }

            // A follower's index may rightly have it end with that later abort, and an earlier one would show the rest.
            if (offset < lost.EndOffset && (IsReplayed || !transaction.IsAbortNext))
            {
                Markers.Add(LostMarker.Of(producer, offset++, isAbort: !areAbortsKnown));
            }
        }
    }

    // A segment that is lost takes its index along, and a hole at the end of the one before may hide that.
    private bool HasWholeIndex(LogSegment segment) => segment.Holes is not [.., var last]
        || (!set.Store.TruncationMarker(segment.BaseOffset).Exists
            && (last.Range.EndOffset < segment.NextOffset
                || last.Range.EndOffset == last.Range.FirstOffset + 1
                || segment == _segments[^1]));
}
