using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Raft.Quorum;

/// <content>Elections: standing for one, and voting.</content>
internal sealed partial class RaftNode
{
    private const int DeclinedWinsMax = 3;

    private Ballot? _ballot;
    private int _declinedWins;

    /// <summary>Whether this node resigns and lets others win, from the next input on. It still asks for pre-votes,
    /// because a voter that recovers learns from them where the logs end.</summary>
    internal bool DeclinesLead { get; set; }

    // If nobody else wins, this log may be the longest. Then the node leads until a majority has it.
    private bool AcceptsWin => !DeclinesLead || _declinedWins >= DeclinedWinsMax;

    // Unattached or resigned: looks for a leader until the election time.
    private long AwaitLeader()
    {
        CommitFetched();
        if (_nowMs < _deadlineMs)
        {
            return Math.Min(_deadlineMs, Role == RaftRole.Resigned ? Never : FetchNext());
        }

        if (Role == RaftRole.Resigned)
        {
            BecomeUnattached(Epoch, 0);
            return _nowMs;
        }

        if (MayStand)
        {
            BecomeProspective();
            return _nowMs;
        }

        return FetchNext();
    }

    private long Stand()
    {
        Invariant.Check(_ballot is not null, "who stands has a ballot");
        if (_ballot.IsWon && AcceptsWin && MayElect(_log.End, mayHaveVoted: false))
        {
            if (Role == RaftRole.Prospective)
            {
                BecomeCandidate();
            }
            else
            {
                BecomeLeader(_ballot.GrantingVoters);
            }
        }
        else if (_ballot.IsLost || _nowMs >= _deadlineMs)
        {
            _declinedWins += _ballot.IsWon && !AcceptsWin ? 1 : 0;
            Lose();
        }

        return _deadlineMs;
    }

    private void Lose()
    {
        if (_state.LeaderId != QuorumState.NoNode && !_leaderEndPoints.IsEmpty)
        {
            // Others may hear the leader still; it gets the time of an election to answer this node too.
            BecomeFollower(_state.LeaderId, Epoch, _leaderEndPoints);
            _deadlineMs = _nowMs + RandomElectionMs();
        }
        else
        {
            BecomeUnattached(Epoch, NextBackoffMs());
        }
    }

    private void AskForVotes()
    {
        _ballot = new Ballot(Voters, Self.Id);
        var isPreVote = Role == RaftRole.Prospective;
        SendToVoters(voter => new RaftRequest.Vote(Self, Epoch, _log.End, isPreVote, voter.Key));
    }

    private void OnVoteAnswered(int voterId, RaftRequest.Vote vote, bool isGranted)
    {
        if (vote.Epoch == Epoch && vote.IsPreVote == (Role == RaftRole.Prospective))
        {
            _ballot?.Count(voterId, isGranted);
        }
    }

    private void OnVote(long callerId, RaftRequest.Vote vote)
    {
        NoteAsker(vote.Candidate.Id, vote.Epoch, vote.LogEnd);
        if (vote.Epoch < Epoch)
        {
            Reply(callerId, vote, ErrorCode.FencedLeaderEpoch);
            return;
        }

        // A candidate has raised its epoch, so its log cannot have reached it.
        if (vote.Candidate.Id < 0
            || vote.LogEnd.Offset < 0
            || vote.LogEnd.Epoch < 0
            || vote.LogEnd.Epoch > (vote.IsPreVote ? vote.Epoch : vote.Epoch - 1))
        {
            Reply(callerId, vote, ErrorCode.InvalidRequest);
            return;
        }

        if (vote.Epoch > Epoch)
        {
            BecomeUnattached(vote.Epoch, RandomElectionMs());
        }

        if (!IsMeant(vote.Voter))
        {
            Reply(callerId, vote, ErrorCode.InvalidVoterKey);
            return;
        }

        var isGranted = IsGranted(vote);
        if (isGranted && !vote.IsPreVote)
        {
            if (IsFounding(vote.LogEnd))
            {
                Standing = Standing.Whole;
            }

            // Whoever votes gives the candidate time to lead.
            var voted = _state with { VotedId = vote.Candidate.Id, VotedDirectoryId = vote.Candidate.DirectoryId };
            Enter(RaftRole.Unattached, voted, RandomElectionMs());
        }

        Answer(callerId, new RaftResponse.Vote(ErrorCode.None, LeaderId, Epoch, isGranted));
    }

    private bool IsGranted(RaftRequest.Vote vote)
    {
        // Voters in the log may be older than the candidate's; static voters are the same everywhere. Who has
        // lost the log that named the voters goes by those that it knew.
        var isStranger = _log.Voters is null
            && !Voters.Contains(vote.Candidate)
            && !(Voters.Count == 0 && _promised.Voters.Contains(vote.Candidate.Id));
        if (!_options.CanVote
            || isStranger
            || vote.LogEnd < _log.End
            || !MayElect(vote.LogEnd, mayHaveVoted: !vote.IsPreVote && vote.Epoch <= _doubtedEpoch))
        {
            return false;
        }

        if (vote.IsPreVote)
        {
            return Role != RaftRole.Leader && (Role != RaftRole.Follower || _contact != LeaderContact.Heard);
        }

        var voted = new ReplicaKey(_state.VotedId, _state.VotedDirectoryId);
        return _state.LeaderId == QuorumState.NoNode
            && (voted.Id == QuorumState.NoNode || voted.Matches(vote.Candidate));
    }

    // Another directory of the same node has not made this one's promises. Old senders name nobody.
    private bool IsMeant(ReplicaKey voter) => voter.Id == QuorumState.NoNode || voter.Matches(Self);
}
