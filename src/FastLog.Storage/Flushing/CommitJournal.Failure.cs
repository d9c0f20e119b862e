namespace FastLog.Storage;

/// <content>Going on without the journal after its own device has failed.</content>
internal sealed partial class CommitJournal
{
    // Another step may still fail on that file after the directory has stopped naming it.
    private volatile string? _abandonedPath;

    /// <summary>Told when the journal's own device has failed, and the segments have taken over.</summary>
    public Action<DiskException>? OnAbandoned { get; set; }

    /// <summary>Does a write that a full disk must not stop.</summary>
    public Action<Action> UseReserve { get; set; } = write => write();

    /// <summary>Why the journal takes nothing any more; null while it works.</summary>
    public DiskException? Failure
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    public bool IsUsable => Failure is null;

    public bool IsApart => Place.Folder is not null;

    private bool IsOfOwnDevice(DiskException failure) =>
        !failure.IsOutOfSpace && (Place.IsOnOwnDevice(failure.Path) || failure.Path == _abandonedPath);

    private void UseDevice(Action use)
    {
        try
        {
            use();
        }
        catch (DiskException failure) when (IsOfOwnDevice(failure))
        {
            Abandon(failure);
        }
    }

    // Memory or the segments hold all that the journal does, so no record is lost with its device. The guard goes
    // before the name, or a start would miss a journal. The name goes before a log is cut, or a replay would undo that.
    private void Abandon(DiskException failure)
    {
        lock (_lock)
        {
            if (Failure is not null)
            {
                return;
            }

            _rounds.Fail(failure);
            _rounds.EndAll();
            SyncAllLogs();
            _guard.Release();
            _abandonedPath = FilePath;
            UseReserve(Place.Leave);
            Dispose();
            Array.ForEach(_halves, half => half.Logs.Clear());
            (Failure, _isGuarded) = (failure, false);
        }

        OnAbandoned?.Invoke(failure);
    }
}
