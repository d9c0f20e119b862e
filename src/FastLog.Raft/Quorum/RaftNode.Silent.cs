namespace FastLog.Raft.Quorum;

/// <content>Voters from which no answer is to be expected.</content>
internal sealed partial class RaftNode
{
    /// <summary>How much longer than the fetch timeout a leader and its followers wait for each other. It does not
    /// hold for a leader that resigns, or is known to be gone or silent.</summary>
    internal int GraceMs { get; set; }

    // A deposed leader that stayed for longer would be taken for one that went back in time (WatchOldLeader).
    private long FetchTimeoutMs => (long)_options.FetchTimeoutMs + (_leader is { MayBeDeposed: true } ? 0 : GraceMs);

    /// <summary>
    /// A voter is silent, cut off or stuck on its disk; told again and again while that lasts. Nothing waits for its
    /// answers: a follower of it stands for election, and a split vote ends at once. It is as safe as a request that
    /// fails, and voters that still hear the leader refuse the pre-vote.
    /// </summary>
    /// <param name="nodeId">The voter.</param>
    /// <param name="nowMs">The time.</param>
    public void OnPeerSilent(int nodeId, long nowMs)
    {
        _ballot?.Count(nodeId, isGranted: false);

        // A bootstrap server has no id, and may be that voter.
        var isLeaderSought = Role != RaftRole.Follower || nodeId == _state.LeaderId;
        if (_asked.Id == nodeId || (_asked.Id < 0 && isLeaderSought))
        {
            _fetchId = 0;
        }

        OnPeerGone(nodeId, nowMs);
    }
}
