using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;

namespace FastLog.Tiering.Restore;

/// <summary>What the store has of one attempt to upload a segment.</summary>
/// <param name="Name">What the names of its objects tell.</param>
/// <param name="IsFinished">Whether its manifest is there, readable or not.</param>
/// <param name="Manifest">Its manifest, read or rebuilt; null when the segment cannot be served.</param>
public sealed record FoundSegment(ObjectName Name, bool IsFinished, SegmentManifest? Manifest)
{
    /// <summary>Whether its batches and their indexes are there.</summary>
    public bool IsWhole { get; init; } = Manifest is not null;
}

/// <summary>Offsets from a first one up to an end, which is not among them.</summary>
/// <param name="FirstOffset">The first.</param>
/// <param name="EndOffset">The one behind the last.</param>
public readonly record struct OffsetRange(long FirstOffset, long EndOffset);

/// <summary>The log that a partition's objects make without the metadata that recorded them.</summary>
/// <param name="Log">The log.</param>
/// <param name="LeftOut">Its gaps: uploaded offsets whose segments are missing or damaged.</param>
public sealed record SegmentChain(RemoteLog Log, IReadOnlyList<OffsetRange> LeftOut)
{
    /// <summary>Chooses the segments. A finished upload counts whether the controller had recorded it or not, since
    /// only committed records are uploaded. What is missing becomes a gap.</summary>
    /// <param name="folder">The topic's folder.</param>
    /// <param name="markedStart">The highest mark of a start; null for none.</param>
    /// <param name="found">All attempts, in any order.</param>
    public static SegmentChain Choose(RemoteFolder folder, long? markedStart, IReadOnlyCollection<FoundSegment> found)
    {
        var start = markedStart ?? 0;
        var current = WithoutSuperseded(found).Where(one => one.Name.EndOffset > start).ToList();
        var finishedEnd = current.Where(one => one.IsFinished).Max(one => (long?)one.Name.EndOffset) ?? start;
        var whole = current.Select(one => one.Manifest).OfType<SegmentManifest>().ToList();

        // Uploads run side by side, so a hole behind the last manifest is no loss: the history ends there.
        var end = whole.Select(one => one.Segment).OrderBy(segment => segment.FirstOffset).Aggregate(
            finishedEnd, (reached, next) => next.FirstOffset <= reached ? Math.Max(reached, next.EndOffset) : reached);
        var runs = new Stack<List<SegmentManifest>>();
        while (NewestRun(whole.FindAll(one => one.Segment.EndOffset <= end), start) is [var oldest, ..] run)
        {
            runs.Push(run);
            end = oldest.Segment.FirstOffset;
        }

        // A leader marks every start above 0, so what lies between the mark and the oldest segment is missing.
        var chain = new SegmentChain(new RemoteLog(folder).StartAt(Math.Min(start, end)), []);
        foreach (var run in runs)
        {
            chain = chain.Through(run[0].Segment.FirstOffset);
            var log = chain.Log.Append(run.ConvertAll(one => one.Segment), run.SelectMany(one => one.Epochs));
            chain = chain with { Log = log.StartAt(start) };
        }

        return chain.Through(finishedEnd);
    }

    /// <summary>The chain of a log that is known to reach an offset, so that new records get no old offsets.</summary>
    public SegmentChain Through(long endOffset) => endOffset <= Log.EndOffset ? this : new SegmentChain(
        Log.Append([RemoteSegment.Gap(Log.EndOffset, endOffset)], []), [.. LeftOut, new(Log.EndOffset, endOffset)]);

    // A leader begins to upload where the recorded log ends. What earlier leaders have left behind that point was
    // never recorded, and after an unclean election it holds other records.
    internal static IEnumerable<FoundSegment> WithoutSuperseded(IEnumerable<FoundSegment> found)
    {
        var limit = long.MaxValue;
        foreach (var ofEpoch in found.GroupBy(one => one.Name.LeaderEpoch).OrderByDescending(group => group.Key))
        {
            foreach (var one in ofEpoch.Where(one => one.Name.EndOffset <= limit))
            {
                yield return one;
            }

            if (ofEpoch.Any(one => one.IsFinished || one.IsWhole))
            {
                limit = Math.Min(limit, ofEpoch.Min(one => one.Name.FirstOffset));
            }
        }
    }

    private static List<SegmentManifest> NewestRun(IEnumerable<SegmentManifest> whole, long start)
    {
        // For each end, the run that leads to it from farthest back.
        var runs = new SortedList<long, Run>();
        foreach (var manifest in whole.OrderBy(one => one.Segment.EndOffset).ThenBy(one => one.Segment.Id))
        {
            var segment = manifest.Segment;
            var before = runs.GetValueOrDefault(segment.FirstOffset);
            var run = new Run(before?.FirstOffset ?? Math.Max(segment.FirstOffset, start), manifest, before);
            if (runs.GetValueOrDefault(segment.EndOffset) is not { } known || run.FirstOffset < known.FirstOffset)
            {
                runs[segment.EndOffset] = run;
            }
        }

        Run? best = null;
        foreach (var (end, run) in runs.Reverse())
        {
            // What begins in the middle of a longer history is the rest of an attempt with other boundaries.
            best = best is null || (run.FirstOffset < best.FirstOffset && end > best.FirstOffset) ? run : best;
        }

        var chain = new List<SegmentManifest>();
        for (; best is not null; best = best.Before)
        {
            chain.Add(best.Last);
        }

        chain.Reverse();
        return chain;
    }

    private sealed record Run(long FirstOffset, SegmentManifest Last, Run? Before);
}
