namespace FastLog.Raft.Quorum;

/// <content>Leaders whose process has ended.</content>
internal sealed partial class RaftNode
{
    // Voters stand one after the other, so that the first has won before the next one splits the vote.
    private const int TurnMs = 40;

    /// <summary>
    /// The process of another node has ended, as its host says. A follower of it stands for election at once instead of
    /// when the fetch timeout is over. That is as safe as any other time: the others vote by the same rules, and those
    /// that still hear the leader refuse the pre-vote.
    /// </summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="nowMs">The time.</param>
    public void OnPeerGone(int nodeId, long nowMs)
    {
        Begin(nowMs);
        if (Role == RaftRole.Follower && nodeId == _state.LeaderId)
        {
            LoseContact();
            var turn = Voters.Voters.Count(voter => voter.Id < Self.Id && voter.Id != nodeId);
            _deadlineMs = Math.Min(_deadlineMs, _nowMs + (turn * TurnMs) + _options.Random(TurnMs / 2));
        }

        Advance();
    }
}
