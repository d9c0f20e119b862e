using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>What the sync of one mirror has proven, and when. It lives in the memory of the broker that runs the sync,
/// so recording cannot fail, and a sync that does not run has proven nothing. Thread-safe.</summary>
public sealed class SyncLedger(TimeProvider time)
{
    private const int DifferencesMax = 100;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _parts = MirrorParts.Names.ToDictionary(name => name, _ => new Entry());

    /// <summary>A part has read both sides and repaired what it could.</summary>
    /// <param name="part">The part.</param>
    /// <param name="readAt">The timestamp from before its first question to the source.</param>
    /// <param name="left">What still differs.</param>
    /// <param name="lagMs">See <see cref="Comparison.LagMs"/>.</param>
    public void Record(string part, long readAt, List<Difference> left, long lagMs = 0)
    {
        var open = left.Where(one => one.Kind == DifferenceKind.Open).Select(one => one.Text).ToList();
        var notices = left.Where(one => one.Kind == DifferenceKind.Notice).Select(one => one.Text).ToList();
        var pending = left.Find(one => one.Kind == DifferenceKind.Pending)?.Text;
        lock (_gate)
        {
            // An incomplete comparison does not show that the differences of the last complete one are gone.
            _parts[part] = pending is null
                ? new Entry { ReadAt = readAt, LagMs = lagMs, Proven = open, Notices = notices }
                : _parts.GetValueOrDefault(part, new()) with { Latest = open, NewNotices = notices, Pending = pending };
        }
    }

    /// <summary>A part could not read both sides.</summary>
    public void RecordFailure(string part, string cause)
    {
        lock (_gate)
        {
            _parts[part] = _parts.GetValueOrDefault(part, new()) with { Latest = [cause] };
        }
    }

    public List<MirrorComparison> Describe()
    {
        lock (_gate)
        {
            return [.. _parts.Select(part => Describe(part.Key, part.Value))];
        }
    }

    private static List<string> Shortened(List<string> all) =>
        all.Count > DifferencesMax ? [.. all[..DifferencesMax], $"and {all.Count - DifferencesMax} more"] : all;

    private MirrorComparison Describe(string part, Entry entry)
    {
        var ageMs = entry.ReadAt is { } at ? (long?)time.GetElapsedTime(at).TotalMilliseconds + entry.LagMs : null;
        return new MirrorComparison(part, ageMs, Shortened([.. entry.Latest.Union(entry.Proven)]), entry.Pending)
        {
            Notices = Shortened([.. entry.NewNotices.Union(entry.Notices)]),
        };
    }

    private sealed record Entry
    {
        public long? ReadAt { get; init; }

        public long LagMs { get; init; }

        public List<string> Proven { get; init; } = [];

        public List<string> Latest { get; init; } = [];

        public List<string> Notices { get; init; } = [];

        public List<string> NewNotices { get; init; } = [];

        public string? Pending { get; init; }
    }
}
