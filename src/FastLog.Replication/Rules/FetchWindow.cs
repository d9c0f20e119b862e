namespace FastLog.Replication;

/// <summary>
/// When the next fetch over one connection is sent: after the sync of the last answer, or one answer ahead of it. A
/// state machine without clock, lock or log.
/// <para>A fetch goes ahead only where the leader has just said that it has more, or takes reports of syncs. Kafka says
/// neither: it takes a fetch's offsets for what is on the disk.</para>
/// </summary>
internal sealed class FetchWindow
{
    private Task _earlierSync = Task.CompletedTask;
    private Task _lastSync = Task.CompletedTask;
    private bool _mayGoAhead;
    private bool _canReport;

    /// <summary>Whether the next fetch goes ahead of a sync.</summary>
    public bool IsAhead { get; private set; }

    /// <summary>Completes when the last answer is on the disk.</summary>
    public Task LastSync => _lastSync;

    /// <summary>The sync to report if it ends before the next fetch is answered; null for none.</summary>
    public Task? SyncToReport => IsAhead && _canReport ? _lastSync : null;

    /// <summary>Whether the next fetch may wait at the leader: not if the one behind it must tell of a sync.</summary>
    public bool MayWaitAtLeader => !IsAhead || _canReport;

    /// <summary>An answer is in the logs.</summary>
    /// <param name="sync">Completes when it is on the disk, or is no longer to be waited for.</param>
    /// <param name="leaderHasMore">Whether the leader said that more is waiting.</param>
    /// <param name="canReport">Whether the leader can be told of the sync while a fetch waits there.</param>
    public void OnAnswer(Task sync, bool leaderHasMore, bool canReport = false) =>
        (_earlierSync, _lastSync, _mayGoAhead, _canReport) = (_lastSync, sync, leaderHasMore || canReport, canReport);

    /// <summary>No partition may be fetched ahead for, so the next fetch follows the sync after all.</summary>
    public void OnNothingToAsk() => _mayGoAhead = false;

    /// <summary>The sync to wait for before asking here again; null when it is time to fetch.</summary>
    public Task? NextWait()
    {
        if (!_earlierSync.IsCompleted)
        {
            return _earlierSync;
        }

        var isSyncing = !_lastSync.IsCompleted;
        IsAhead = isSyncing && _mayGoAhead;
        return isSyncing && !_mayGoAhead ? _lastSync : null;
    }

    /// <summary>The connection has ended, and the next one may lead to another release.</summary>
    public void Reset() => (_lastSync, IsAhead) = (Task.CompletedTask, false);
}
