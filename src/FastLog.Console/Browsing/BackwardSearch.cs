namespace FastLog.WebConsole.Browsing;

/// <summary>
/// Decides how a search goes back from the newest record. Logs can only be read forwards, so it asks for windows of
/// offsets, each before the last one. It gives a match out when no partition can have a newer one, and never holds
/// more matches than the page has room for.
/// </summary>
internal sealed class BackwardSearch
{
    private readonly Dictionary<int, Lane> _lanes;
    private int _room;
    private int _heldCount;

    public BackwardSearch(IEnumerable<(int Partition, long First, long End)> ranges, int limit)
    {
        _lanes = ranges.ToDictionary(range => range.Partition, range => new Lane(range.First, range.End));
        _room = limit;
    }

    /// <summary>Where the partitions end that have more to search. Between windows it leaves no match out.</summary>
    public IEnumerable<(int Partition, long Offset)> Cursor =>
        from lane in _lanes
        let end = lane.Value.Held.Last?.Value.Offset + 1 ?? lane.Value.UnreadEnd
        where end > lane.Value.First
        select (lane.Key, end);

    private Lane? Newest =>
        _lanes.Values.Where(lane => lane.Held.Count > 0).MaxBy(lane => lane.Held.Last!.Value.TimestampMs);

    private IEnumerable<KeyValuePair<int, Lane>> Awaited
    {
        get
        {
            var newestMs = Newest?.Held.Last!.Value.TimestampMs ?? long.MinValue;
            return _lanes.Where(lane => lane.Value is { IsOpen: true, Held.Count: 0 } open
                && open.ReachedMs >= newestMs);
        }
    }

    /// <summary>The ranges to read next, each from its start to its end; none when the page is complete.</summary>
    public List<(int Partition, long First, long End)> NextWindows(long offsetsCount)
    {
        List<(int, long, long)> windows = [];
        foreach (var (partition, lane) in _room > 0 ? Awaited.ToList() : [])
        {
            var end = lane.UnreadEnd;
            (lane.UnreadEnd, lane.IsWindowUnseen) = (Math.Max(lane.First, end - offsetsCount), true);
            windows.Add((partition, lane.UnreadEnd, end));
        }

        return windows;
    }

    /// <summary>A record of a window was read, whether it matches or not.</summary>
    public void See(int partition, long timestampMs)
    {
        var lane = _lanes[partition];
        if (lane.IsWindowUnseen)
        {
            (lane.ReachedMs, lane.IsWindowUnseen) = (timestampMs, false);
        }
    }

    /// <summary>A record of a window matches.</summary>
    public void Add(ShownRecord match)
    {
        _lanes[match.Partition].Held.AddLast(match);
        if (++_heldCount > _room)
        {
            // The oldest match is left to the next page, and with it all that lies before it.
            var oldest = _lanes.Values.Where(lane => lane.Held.Count > 0)
                .MinBy(lane => lane.Held.First!.Value.TimestampMs)!;
            (oldest.UnreadEnd, oldest.IsCut) = (oldest.Held.First!.Value.Offset + 1, true);
            oldest.Held.RemoveFirst();
            _heldCount--;
        }
    }

    /// <summary>The matches that are certain now that the windows are read, the newest first.</summary>
    public List<ShownRecord> Take()
    {
        List<ShownRecord> taken = [];
        while (Newest is { } lane && !Awaited.Any())
        {
            taken.Add(lane.Held.Last!.Value);
            lane.Held.RemoveLast();
            (_heldCount, _room) = (_heldCount - 1, _room - 1);
        }

        return taken;
    }

    private sealed class Lane(long first, long end)
    {
        public long First => first;

        public long UnreadEnd { get; set; } = end;

        /// <summary>The time of the oldest record that was read.</summary>
        public long ReachedMs { get; set; } = long.MaxValue;

        public bool IsWindowUnseen { get; set; }

        public bool IsCut { get; set; }

        public bool IsOpen => !IsCut && UnreadEnd > first;

        /// <summary>Matches that are not given out yet, in the order of their offsets.</summary>
        public LinkedList<ShownRecord> Held { get; } = [];
    }
}
