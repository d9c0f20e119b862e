namespace FastLog.Interop.Chaos;

/// <summary>What writers, readers and disks told, in the order in which it came.</summary>
internal sealed class History
{
    private readonly Lock _lock = new();
    private readonly List<HistoryEvent> _events = [];
    private readonly List<string> _failures = [];
    private readonly Dictionary<(HistoryKind Kind, string Who, int Partition), (int Count, long LastOffset)> _told = [];

    /// <summary>A copy of all so far.</summary>
    public IReadOnlyList<HistoryEvent> Events
    {
        get
        {
            lock (_lock)
            {
                return [.. _events];
            }
        }
    }

    /// <summary>Why writers gave up records.</summary>
    public IReadOnlyList<string> Failures
    {
        get
        {
            lock (_lock)
            {
                return [.. _failures];
            }
        }
    }

    /// <summary>Takes down an event.</summary>
    public void Add(HistoryEvent told)
    {
        lock (_lock)
        {
            _events.Add(told with { AtMs = Environment.TickCount64 });
            var key = (told.Kind, told.Who, told.Partition);
            _told[key] = (_told.GetValueOrDefault(key).Count + 1, told.Offset);
        }
    }

    /// <summary>Takes down what a script wrote: an event, and behind one of a record that was given up the reason.
    /// Other lines are warnings of its runtime.</summary>
    public void AddLine(string line)
    {
        if (!Enum.TryParse<HistoryKind>(line.Split(' ')[0], out _))
        {
            return;
        }

        var told = HistoryEvent.Parse(line);
        if (told.Kind == HistoryKind.GivenUp)
        {
            GiveUp(told.Who, told.Partition, told.Value, line);
        }
        else
        {
            Add(told);
        }
    }

    /// <summary>Takes down that a writer gave a record up.</summary>
    public void GiveUp(string who, int partition, string value, string reason)
    {
        Add(new HistoryEvent(HistoryKind.GivenUp, who, partition, Value: value));
        lock (_lock)
        {
            _failures.Add($"{DateTime.UtcNow:HH:mm:ss} {value} to partition {partition}: {reason}");
        }
    }

    /// <summary>How many events of a kind there are.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="who">Whose events count; null for everybody's.</param>
    public int Count(HistoryKind kind, string? who = null)
    {
        lock (_lock)
        {
            return _told.Where(told => told.Key.Kind == kind && (who is null || told.Key.Who == who))
                .Sum(told => told.Value.Count);
        }
    }

    /// <summary>The offset that was told last; null when there was none.</summary>
    public long? LastOffset(HistoryKind kind, string who, int partition)
    {
        lock (_lock)
        {
            return _told.TryGetValue((kind, who, partition), out var told) ? told.LastOffset : null;
        }
    }

    /// <summary>Writes it to a file, a line for each event, as <see cref="HistoryEvent.Parse"/> reads them.</summary>
    public void Save(string path) => File.WriteAllLines(path, Events.Select(told => told.ToString()));
}
