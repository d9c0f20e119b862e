using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;

namespace FastLog.Tiering.Restore;

/// <summary>What the store has of one attempt to upload a segment.</summary>
/// <param name="Name">What the names of its objects tell.</param>
/// <param name="IsFinished">Whether its manifest is there, readable or not.</param>
/// <param name="Manifest">Its manifest; null unless that is readable and the other objects are there too.</param>
public sealed record FoundSegment(ObjectName Name, bool IsFinished, SegmentManifest? Manifest);

/// <summary>Offsets from a first one up to an end, which is not among them.</summary>
/// <param name="FirstOffset">The first.</param>
/// <param name="EndOffset">The one behind the last.</param>
public readonly record struct OffsetRange(long FirstOffset, long EndOffset);

/// <summary>The log that a partition's objects make without the metadata that recorded them.</summary>
/// <param name="Log">The log.</param>
/// <param name="LeftOut">Uploaded offsets that are not in it because a segment is missing or damaged.</param>
public sealed record SegmentChain(RemoteLog Log, IReadOnlyList<OffsetRange> LeftOut)
{
    /// <summary>Chooses the segments. A finished upload counts whether the controller had recorded it or not, since
    /// only committed records are uploaded. Of several runs with holes between them, the newest is taken.</summary>
    /// <param name="folder">The topic's folder.</param>
    /// <param name="markedStart">The highest mark of a start; null for none.</param>
    /// <param name="found">All attempts, in any order.</param>
    public static SegmentChain Choose(RemoteFolder folder, long? markedStart, IReadOnlyCollection<FoundSegment> found)
    {
        var start = markedStart ?? 0;
        var current = WithoutSuperseded(found).Where(one => one.Name.EndOffset > start).ToList();
        var chain = NewestRun(current.Select(one => one.Manifest).OfType<SegmentManifest>(), start);
        var log = new RemoteLog(folder)
            .Append([.. chain.Select(one => one.Segment)], chain.SelectMany(one => one.Epochs))
            .StartAt(start);

        var end = current.Where(one => one.IsFinished).Max(one => (long?)one.Name.EndOffset) ?? start;
        // When nothing is whole, new records still must not get the offsets of old ones.
        log = chain.Count == 0 && current.Exists(one => one.IsFinished) ? log.StartAt(end) : log;
        // A leader marks every start above 0, so what lies between the mark and the oldest segment is missing.
        OffsetRange[] around = [new(start, log.StartOffset), new(Math.Max(start, log.EndOffset), end)];
        return new SegmentChain(log, [.. around.Where(range => range.FirstOffset < range.EndOffset)]);
    }

    // A leader begins to upload where the recorded log ends. What earlier leaders have left behind that point was
    // never recorded, and after an unclean election it holds other records.
    private static IEnumerable<FoundSegment> WithoutSuperseded(IEnumerable<FoundSegment> found)
    {
        var limit = long.MaxValue;
        foreach (var ofEpoch in found.GroupBy(one => one.Name.LeaderEpoch).OrderByDescending(group => group.Key))
        {
            foreach (var one in ofEpoch.Where(one => one.Name.EndOffset <= limit))
            {
                yield return one;
            }

            if (ofEpoch.Any(one => one.IsFinished))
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
