namespace FastLog.Replication;

/// <summary>
/// When the next fetch over one connection is sent: after the sync of the last answer, or one answer ahead of it. A
/// state machine without clock, lock or log.
/// <para>A fetch goes ahead only where the leader has just said that it has more. Kafka and older releases never say
/// so: they take a fetch's offsets for what is on the disk.</para>
/// </summary>
internal sealed class FetchWindow
{
    private Task _earlierSync = Task.CompletedTask;
    private Task _lastSync = Task.CompletedTask;
    private bool _leaderHasMore;

    /// <summary>Whether the next fetch goes ahead of a sync. It must not wait at the leader then, because the fetch
    /// behind it has to tell of that sync.</summary>
    public bool IsAhead { get; private set; }

    /// <summary>An answer is in the logs.</summary>
    /// <param name="sync">Completes when it is on the disk, or is no longer to be waited for.</param>
    /// <param name="leaderHasMore">Whether the leader said that more is waiting.</param>
    public void OnAnswer(Task sync, bool leaderHasMore) =>
        (_earlierSync, _lastSync, _leaderHasMore) = (_lastSync, sync, leaderHasMore);

    /// <summary>No partition may be fetched ahead for, so the next fetch follows the sync after all.</summary>
    public void OnNothingToAsk() => _leaderHasMore = false;

    /// <summary>The sync to wait for before asking here again; null when it is time to fetch.</summary>
    public Task? NextWait()
    {
        if (!_earlierSync.IsCompleted)
        {
            return _earlierSync;
        }

        var isSyncing = !_lastSync.IsCompleted;
        IsAhead = isSyncing && _leaderHasMore;
        return isSyncing && !_leaderHasMore ? _lastSync : null;
    }

    /// <summary>The connection has ended, and the next one may lead to another release.</summary>
    public void Reset() => (_lastSync, IsAhead) = (Task.CompletedTask, false);
}
