namespace FastLog.Broker.Lag;

/// <summary>
/// Where a partition ended at the last few readings. That dates its newest offsets by the broker's own clock. Records
/// are taken to have come evenly between two readings. Immutable.
/// </summary>
internal readonly struct RecentEnds
{
    private const long GapsPerLookBack = 3;

    private readonly (long AtMs, long End)[] _ends;

    public RecentEnds(long nowMs, long end) => _ends = [(nowMs, end)];

    private RecentEnds((long AtMs, long End)[] ends) => _ends = ends;

    public (long AtMs, long End) Newest => _ends[^1];

    /// <summary>Adds a reading, and forgets what is not needed to look back so far from the one before.</summary>
    public RecentEnds With(long nowMs, long end, long lookBackMs)
    {
        var fromMs = Newest.AtMs - lookBackMs;
        var first = Math.Max(0, Array.FindLastIndex(_ends, one => one.AtMs <= fromMs));
        var kept = _ends.AsSpan(first);
        var isCrowded = kept is [.., var before, var last] && last.AtMs - before.AtMs < lookBackMs / GapsPerLookBack;
        return new([.. isCrowded ? kept[..^1] : kept, (nowMs, end)]);
    }

    /// <summary>The end at a moment up to the newest reading; null if that is before the oldest.</summary>
    public long? At(long atMs)
    {
        var index = Array.FindLastIndex(_ends, one => one.AtMs <= atMs);
        if (index < 0 || index == _ends.Length - 1)
        {
            return index < 0 ? null : Newest.End;
        }

        var (before, after) = (_ends[index], _ends[index + 1]);
        var written = (double)(after.End - before.End) * (atMs - before.AtMs) / (after.AtMs - before.AtMs);
        return before.End + (long)written;
    }

    /// <summary>Whether an offset is at or after the end that the partition had at a moment. The end only rises, so
    /// the oldest reading also answers for earlier moments.</summary>
    public bool IsReached(long offset, long atMs) => offset >= (At(atMs) ?? _ends[0].End);
}
