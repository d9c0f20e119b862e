using System.Collections.Immutable;

namespace FastLog.Raft.Quorum;

/// <content>Followers, and whoever looks for a leader: both fetch, one request at a time.</content>
internal sealed partial class RaftNode
{
    private LeaderContact _contact;
    private long _fetchId;
    private Server _asked;

    // Who answered as the leader while it was looked for.
    private Server? _found;
    private long _nextFetchMs;
    private long _nextUpdateMs;
    private long _appendedAtOffset = -1;
    private int _searched;

    private Voter AsVoter => new(Self, _options.EndPoints);

    private bool HasMoved =>
        !_options.EndPoints.IsEmpty
        && Voters.Find(Self.Id) is { } voter
        && voter.Key.Matches(Self)
        && !voter.EndPoints.AsSpan().SequenceEqual(_options.EndPoints.AsSpan());

    private long Follow()
    {
        CommitFetched();
        if (!MayStand)
        {
            AskToJoin();
            return FetchNext();
        }

        if (_nowMs >= _deadlineMs)
        {
            BecomeProspective();
            return _nowMs;
        }

        TellMove();
        return Math.Min(_deadlineMs, FetchNext());
    }

    private void CommitFetched()
    {
        if (!_isLogChanging)
        {
            Commit(Math.Min(_fetchedHighWatermark, _log.End.Offset));
            RecoverIfCaughtUp();
        }
    }

    // The leader takes a fetch as proof of what this replica holds, so what was appended must be durable first.
    private long FetchNext()
    {
        if (_fetchId != 0 || _isLogChanging || _log.DurableEndOffset < _log.End.Offset)
        {
            return Never;
        }

        if (_appendedAtOffset == _log.End.Offset)
        {
            // The log took none of the records: the leader would send the same ones at once.
            _nextFetchMs = _nowMs + _options.FetchWaitMs;
        }

        _appendedAtOffset = -1;
        if (_nowMs < _nextFetchMs)
        {
            return _nextFetchMs;
        }

        if ((NextToSurvey() ?? NextServer()) is { } server)
        {
            _asked = server;
            _fetchId = Send(server.Id, server.EndPoints, NextFetch());
        }

        return Never;
    }

    private RaftRequest NextFetch()
    {
        if (_snapshot is { } part)
        {
            return new RaftRequest.FetchSnapshot(Self, Epoch, part.Snapshot, part.Position, _options.FetchBytesMax);
        }

        if (MustSurvey)
        {
            return LookAt(_log.End);
        }

        if (Role == RaftRole.Follower && _contact != LeaderContact.Lost && BatchToCompare is { } last)
        {
            return LookAt(new OffsetAndEpoch(last.BaseOffset, last.PartitionLeaderEpoch));
        }

        // The first fetch does not wait, as the high watermark is news.
        var waitMs = Role == RaftRole.Follower && _contact == LeaderContact.Heard ? _options.FetchWaitMs : 0;
        return new RaftRequest.Fetch(Self, Epoch, _log.End, waitMs, _options.FetchBytesMax)
        {
            HighWatermark = _fetchedHighWatermark,
        };
    }

    private Server? NextServer()
    {
        var leader = new Server(_state.LeaderId, _leaderEndPoints);
        if (Role == RaftRole.Follower && _contact != LeaderContact.Lost)
        {
            return _found ?? leader;
        }

        List<Server> servers = [.. Voters.Voters
            .Where(voter => voter.Id != Self.Id && voter.Id != leader.Id && !voter.EndPoints.IsEmpty)
            .Select(voter => new Server(voter.Id, voter.EndPoints))];
        if (Role == RaftRole.Follower)
        {
            // It was just asked: if it is paused or cut off, the next answer takes a timeout as well.
            servers.Add(leader);
        }

        servers.AddRange(_options.BootstrapServers
            .Select((endPoint, i) => new Server(-2 - i, [endPoint])));
        if (servers.Count == 0)
        {
            return null;
        }

        _searched = (_searched + 1) % servers.Count;
        return servers[_searched];
    }

    private bool TakeFetch(long requestId)
    {
        if (requestId != _fetchId)
        {
            return false;
        }

        _fetchId = 0;
        return true;
    }

    private void LoseContact()
    {
        if (_contact != LeaderContact.Lost)
        {
            _searched = -1;
        }

        _contact = LeaderContact.Lost;
        (_found, _isCompared) = (null, false);
        _nextFetchMs = _nowMs + _options.RetryBackoffMs;
    }

    private void ChangeLog(RaftOutput change)
    {
        _isLogChanging = true;
        _outputs.Add(change);
    }

    // A voter that listens elsewhere than the log says is not reached by candidates and leaders.
    private void TellMove()
    {
        if (_contact == LeaderContact.Heard && _log.KRaftVersion > 0 && _nowMs >= _nextUpdateMs && HasMoved)
        {
            _nextUpdateMs = _nowMs + _options.FetchTimeoutMs;
            Send(_state.LeaderId, _leaderEndPoints, new RaftRequest.UpdateVoter(Epoch, AsVoter));
        }
    }

    // Only between two fetches: the answers of a connection keep their order, and a fetch may wait.
    private void AskToJoin()
    {
        var mayJoin = _options is { JoinsByItself: true, CanVote: true, EndPoints.IsEmpty: false }
            && _log.KRaftVersion > 0
            && Standing == Standing.Whole
            && IsCaughtUp;
        if (!mayJoin || _contact != LeaderContact.Heard || _fetchId != 0 || _nowMs < _nextUpdateMs)
        {
            return;
        }

        _nextUpdateMs = _nowMs + _options.FetchTimeoutMs;
        // A voter of this id is this node before it lost its disk, and makes room first.
        RaftRequest change = Voters.Find(Self.Id) is { } former
            ? new RaftRequest.RemoveVoter(former.Key)
            : new RaftRequest.AddVoter(AsVoter, _options.RequestTimeoutMs / 2) { AckWhenCommitted = false };
        Send(_state.LeaderId, _leaderEndPoints, change);
    }

    private enum LeaderContact
    {
        /// <summary>Known by hearsay.</summary>
        Untried,

        /// <summary>It answers fetches.</summary>
        Heard,

        /// <summary>It does not answer, or does not lead: others may know better.</summary>
        Lost,
    }

    private readonly record struct Server(int Id, ImmutableArray<QuorumEndPoint> EndPoints);
}
