namespace FastLog.Replication;

/// <content>Which follower keeps writes waiting, for the list of slow requests. No decision depends on it.</content>
internal sealed partial class LeaderState
{
    /// <summary>The time for which followers have held the high watermark back.</summary>
    public FollowerWaits CommitWaits { get; } = new();

    /// <summary>The time for which they have held answers to acks=1 back.</summary>
    public FollowerWaits LeaseWaits { get; } = new();

    private void NoteWaits(long nowMs)
    {
        var lastId = HighWatermark < _durableEnd ? FindLastFollower(nowMs) : FollowerWaits.Nobody;
        CommitWaits.Note(lastId, nowMs);
        LeaseWaits.Note(IsHolding ? lastId : FollowerWaits.Nobody, nowMs);
    }

    // One that has just left the in-sync replicas is waited for until the controller lets the others go on.
    private int FindLastFollower(long nowMs)
    {
        var (lastId, lowest) = (FollowerWaits.Nobody, _durableEnd);
        foreach (var (id, follower) in _followers)
        {
            if (follower.DurableEnd < lowest && (IsAwaited(id, follower, nowMs) || Array.IndexOf(_isr.Former, id) >= 0))
            {
                (lastId, lowest) = (id, follower.DurableEnd);
            }
        }

        return lastId;
    }
}
