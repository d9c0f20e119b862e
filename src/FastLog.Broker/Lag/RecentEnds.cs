namespace FastLog.Broker.Lag;

/// <summary>
/// Where a partition ended at the last few readings. That dates its newest offsets by the broker's own clock. Records
/// are taken to have come evenly between two readings. A mutable struct: do not copy it.
/// </summary>
internal struct RecentEnds
{
    private const long GapsPerLookBack = 3;

    private ShortList<(long AtMs, long End)> _ends;

    public RecentEnds(long nowMs, long end) => _ends.Add((nowMs, end));

    public readonly (long AtMs, long End) Newest => _ends.Items[^1];

    /// <summary>Adds a reading, and forgets what is not needed to look back so far from the one before.</summary>
    public void Add(long nowMs, long end, long lookBackMs)
    {
        _ends.RemoveFirst(Math.Max(0, LastUpTo(Newest.AtMs - lookBackMs)));
        if (_ends.Items is [.., var before, var last] && last.AtMs - before.AtMs < lookBackMs / GapsPerLookBack)
        {
            _ends.RemoveLast();
        }

        _ends.Add((nowMs, end));
    }

    /// <summary>The end at a moment up to the newest reading; null if that is before the oldest.</summary>
    public readonly long? At(long atMs)
    {
        var index = LastUpTo(atMs);
        if (index < 0 || index == _ends.Items.Length - 1)
        {
            return index < 0 ? null : Newest.End;
        }

        var (before, after) = (_ends.Items[index], _ends.Items[index + 1]);
        var written = (double)(after.End - before.End) * (atMs - before.AtMs) / (after.AtMs - before.AtMs);
        return before.End + (long)written;
    }

    /// <summary>Whether an offset is at or after the end that the partition had at a moment. The end only rises, so
    /// the oldest reading also answers for earlier moments.</summary>
    public readonly bool IsReached(long offset, long atMs) => offset >= (At(atMs) ?? _ends.Items[0].End);

    private readonly int LastUpTo(long atMs)
    {
        var index = _ends.Items.Length - 1;
        while (index >= 0 && _ends.Items[index].AtMs > atMs)
        {
            index--;
        }

        return index;
    }
}
