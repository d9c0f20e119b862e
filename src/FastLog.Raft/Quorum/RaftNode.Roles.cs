using System.Collections.Immutable;
using FastLog.Records;

namespace FastLog.Raft.Quorum;

/// <content>The transitions between roles. Each stores what must be remembered before anything else is put
/// out.</content>
internal sealed partial class RaftNode
{
    private const int BackoffBaseMs = 100;

    private int _roleChanges;
    private int _lostElections;

    // When the role ends unless something happens.
    private long _deadlineMs;
    private ImmutableArray<QuorumEndPoint> _leaderEndPoints = [];

    private void Start()
    {
        var leaderEndPoints = Voters.Find(_state.LeaderId)?.EndPoints ?? [];
        if (IsVoter && Voters.Count == 1 && Standing == Standing.Whole)
        {
            BecomeCandidate();
        }
        else if (_state.LeaderId == Self.Id)
        {
            BecomeResigned();
        }
        else if (!leaderEndPoints.IsEmpty)
        {
            BecomeFollower(_state.LeaderId, Epoch, leaderEndPoints);
        }
        else
        {
            BecomeUnattached(Epoch, RandomElectionMs());
        }
    }

    private void BecomeUnattached(int epoch, long electionInMs)
    {
        _leaderEndPoints = [];
        Enter(RaftRole.Unattached, InEpoch(epoch), electionInMs);
    }

    private void BecomeFollower(int leaderId, int epoch, ImmutableArray<QuorumEndPoint> endPoints)
    {
        _leaderEndPoints = endPoints;
        _contact = LeaderContact.Untried;
        (_found, _isCompared) = (null, false);
        Enter(RaftRole.Follower, InEpoch(epoch) with { LeaderId = leaderId }, FetchTimeoutMs);
    }

    private void BecomeProspective()
    {
        Enter(RaftRole.Prospective, _state, RandomElectionMs());
        AskForVotes();
    }

    private void BecomeCandidate()
    {
        var state = new QuorumState
        {
            LeaderEpoch = checked(Math.Max(Epoch, _doubtedEpoch) + 1),
            VotedId = Self.Id,
            VotedDirectoryId = Self.DirectoryId,
        };

        // Who was not whole stands only with a log that lacks nothing.
        Standing = Standing.Whole;
        Enter(RaftRole.Candidate, state, RandomElectionMs());
        AskForVotes();
    }

    private void BecomeLeader(ImmutableArray<int> grantingVoters)
    {
        Invariant.Check(!_isLogChanging, "a leader knows where its epoch starts");
        Enter(RaftRole.Leader, _state with { LeaderId = Self.Id }, Never);
        (_lostElections, _declinedWins) = (0, 0);
        _leader = new LeaderState(_log.End.Offset, _nowMs);
        AppendFirstBatch(grantingVoters);
    }

    private void BecomeResigned()
    {
        var successors = _leader?.OthersByLogEnd(Voters, Self.Id) ?? [];
        Enter(RaftRole.Resigned, _state, RandomElectionMs());
        SendToVoters(_ => new RaftRequest.EndQuorumEpoch(Self.Id, Epoch, successors, _options.EndPoints));
    }

    private void Enter(RaftRole role, QuorumState state, long inMs)
    {
        var left = _leader;
        _leader = null;
        _ballot = null;
        _fetchId = 0;
        _snapshot = null;
        _roleChanges++;
        Role = role;
        _deadlineMs = inMs == Never ? Never : _nowMs + inMs;
        Store(state);
        if (left is not null)
        {
            RefuseWaiting(left);
        }
    }

    private void Store(QuorumState state)
    {
        Invariant.Check(state.LeaderEpoch >= Epoch, "an epoch never goes back");
        if (state == _state)
        {
            return;
        }

        _state = state;
        if (_outputs.Count > 0 && _outputs[^1] is RaftOutput.StoreState)
        {
            // Nobody was told of the state before: one write is enough for both.
            _outputs.RemoveAt(_outputs.Count - 1);
        }

        _outputs.Add(new RaftOutput.StoreState(state));
    }

    private QuorumState InEpoch(int epoch) => epoch == Epoch ? _state : new QuorumState { LeaderEpoch = epoch };

    // Whoever decides on the metadata must know all of it first.
    private void TellLeader()
    {
        var leader = new LeaderAndEpoch(LeaderId, Epoch);
        if (leader != _toldLeader && (_leader is null || _leader.HighWatermark >= 0))
        {
            _toldLeader = leader;
            _outputs.Add(new RaftOutput.ChangeLeader(leader.LeaderId, leader.Epoch));
        }
    }

    private long RandomElectionMs() => _options.ElectionTimeoutMs + _options.Random(_options.ElectionTimeoutMs);

    private long NextBackoffMs()
    {
        _lostElections++;
        var steps = _options.Random(2 << Math.Min(20, _lostElections - 1));
        return Math.Min((long)BackoffBaseMs * steps, _options.ElectionBackoffMsMax);
    }
}
