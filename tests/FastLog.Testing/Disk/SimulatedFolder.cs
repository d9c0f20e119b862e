namespace FastLog.Testing.Disk;

/// <summary>
/// One directory: names as programs see them, as they were at the last sync, and what was done since, in order.
/// </summary>
internal sealed class SimulatedFolder
{
    private readonly List<Action<Dictionary<string, object>>> _unsynced = [];
    private Dictionary<string, object> _synced = [];

    public Dictionary<string, object> Entries { get; private set; } = [];

    public bool HasUnsyncedChanges => _unsynced.Count > 0;

    public void Change(Action<Dictionary<string, object>> change)
    {
        change(Entries);
        _unsynced.Add(change);
    }

    public void Sync()
    {
        _synced = new Dictionary<string, object>(Entries);
        _unsynced.Clear();
    }

    /// <summary>Another folder with all that programs see below this one, or with all that is synced.</summary>
    public SimulatedFolder Copy(bool isSyncedOnly)
    {
        var copy = new SimulatedFolder();
        foreach (var (name, node) in isSyncedOnly ? _synced : Entries)
        {
            copy.Entries[name] = node is SimulatedFolder folder
                ? folder.Copy(isSyncedOnly)
                : ((SimulatedInode)node).Copy(isSyncedOnly);
        }

        copy.Sync();
        return copy;
    }

    /// <summary>All below: names and bytes.</summary>
    public void SyncAll()
    {
        Sync();
        foreach (var node in Entries.Values)
        {
            if (node is SimulatedFolder folder)
            {
                folder.SyncAll();
            }
            else
            {
                ((SimulatedInode)node).Sync();
            }
        }
    }

    /// <summary>A file system journals names in order: some first part of the unsynced changes survives.</summary>
    public void Crash(Random random, double survival)
    {
        foreach (var change in _unsynced)
        {
            if (random.NextDouble() >= survival)
            {
                break;
            }

            change(_synced);
        }

        _unsynced.Clear();
        Entries = new Dictionary<string, object>(_synced);
        foreach (var node in Entries.Values)
        {
            if (node is SimulatedFolder folder)
            {
                folder.Crash(random, survival);
            }
            else
            {
                ((SimulatedInode)node).Crash(random, survival);
            }
        }
    }
}
