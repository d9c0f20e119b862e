using FastLog.Tiering.Objects;

namespace FastLog.Replication.Tiering;

/// <summary>
/// The uploads of a partition that have failed a read, and at which offset. A consumer's download may be wrong once, so
/// it only raises a suspicion. An entry stays until that offset is read or the upload is gone. Thread-safe.
/// </summary>
internal sealed class DamagedUploads
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ObjectName, (long Offset, string? Why, long Turn)> _entries = [];
    private long _lastTurn;

    public bool HasSuspects
    {
        get
        {
            lock (_lock)
            {
                return _entries.Values.Any(entry => entry.Why is null);
            }
        }
    }

    /// <summary>New suspects first, then those whose last check is longest ago.</summary>
    public List<(ObjectName Name, long Offset)> InOrderOfChecks()
    {
        lock (_lock)
        {
            return [.. _entries.OrderBy(pair => pair.Value.Turn).Select(pair => (pair.Key, pair.Value.Offset))];
        }
    }

    /// <summary>Null unless the damage is confirmed.</summary>
    public string? WhyDamaged(ObjectName name)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(name).Why;
        }
    }

    /// <returns>Whether this is news.</returns>
    public bool Suspect(ObjectName name, long offset)
    {
        lock (_lock)
        {
            return _entries.TryAdd(name, (offset, null, 0));
        }
    }

    public void Confirm(ObjectName name, long offset, string why)
    {
        lock (_lock)
        {
            _entries[name] = (offset, why, ++_lastTurn);
        }
    }

    /// <summary>Moves an entry whose check has proved nothing to the end of the order.</summary>
    public void Postpone(ObjectName name)
    {
        lock (_lock)
        {
            if (_entries.TryGetValue(name, out var entry))
            {
                _entries[name] = entry with { Turn = ++_lastTurn };
            }
        }
    }

    public void Forget(ObjectName name)
    {
        lock (_lock)
        {
            _entries.Remove(name);
        }
    }

    public void ForgetAll(Func<ObjectName, bool> isMatch)
    {
        lock (_lock)
        {
            _entries.Keys.Where(isMatch).ToList().ForEach(name => _entries.Remove(name));
        }
    }
}
