using System.Collections.Immutable;
using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <content>Who gets which request and answer, and what every one of them tells of the leader.</content>
internal sealed partial class RaftNode
{
    internal ImmutableArray<QuorumEndPoint> KnownLeaderEndPoints =>
        LeaderId == QuorumState.NoNode ? [] : LeaderId == Self.Id ? _options.EndPoints : _leaderEndPoints;

    private void Handle(long callerId, RaftRequest request)
    {
        switch (request)
        {
            case RaftRequest.Vote vote:
                OnVote(callerId, vote);
                break;
            case RaftRequest.BeginQuorumEpoch begin:
                OnBeginQuorumEpoch(callerId, begin);
                break;
            case RaftRequest.EndQuorumEpoch end:
                OnEndQuorumEpoch(callerId, end);
                break;
            case RaftRequest.Fetch fetch:
                OnFetch(callerId, fetch);
                break;
            case RaftRequest.FetchSnapshot fetch:
                OnFetchSnapshot(callerId, fetch);
                break;
            case RaftRequest.ApiVersions:
                Answer(callerId, new RaftResponse.ApiVersions(ErrorCode.None, AsVoter.KRaftVersionMax));
                break;
            default:
                OnVoterChange(callerId, request);
                break;
        }
    }

    private void HandleResponse(long requestId, SentRequest sent, RaftResponse response)
    {
        var isFetch = TakeFetch(requestId);
        var changes = _roleChanges;
        NoteAnswer(sent.To, response);
        Learn(response.LeaderId, response.Epoch, response.LeaderEndPoints);
        if (changes != _roleChanges)
        {
            return;
        }

        if (sent.Request is RaftRequest.Vote vote)
        {
            OnVoteAnswered(sent.To, vote, response is RaftResponse.Vote { IsGranted: true });
        }
        else if (isFetch)
        {
            WatchOldLeader(sent.To, response);
            OnFetchAnswered(sent.To, sent.Request, response);
        }
        else if (sent.Request is RaftRequest.ApiVersions)
        {
            OnVersionsAnswered(requestId, response as RaftResponse.ApiVersions);
        }
    }

    private void HandleFailure(long requestId, SentRequest sent)
    {
        if (sent.Request is RaftRequest.Vote vote)
        {
            OnVoteAnswered(sent.To, vote, isGranted: false);
        }
        else if (TakeFetch(requestId))
        {
            LoseContact();
        }
        else if (sent.Request is RaftRequest.ApiVersions)
        {
            OnVersionsAnswered(requestId, response: null);
        }
    }

    // Whoever is behind catches up by what others say of the leader, also when they refuse.
    private void Learn(int leaderId, int epoch, ImmutableArray<QuorumEndPoint> endPoints, bool isByLeader = false)
    {
        _hasHeardOfHistory |= leaderId >= 0;
        if (epoch < Epoch)
        {
            return;
        }

        var known = endPoints.IsDefaultOrEmpty ? Voters.Find(leaderId)?.EndPoints ?? [] : endPoints;
        var canFollow = leaderId >= 0 && leaderId != Self.Id && !known.IsEmpty;
        if (epoch > Epoch && !canFollow)
        {
            BecomeUnattached(epoch, RandomElectionMs());
        }
        else if (epoch > Epoch || (canFollow && IsNews(leaderId, isByLeader)))
        {
            BecomeFollower(leaderId, epoch, known);
        }
        else if (Role == RaftRole.Follower && leaderId == _state.LeaderId && !endPoints.IsDefaultOrEmpty)
        {
            // It may have moved since the voters were written down.
            _leaderEndPoints = known;
        }
    }

    // Whoever stands has lost the leader: only a word of its own brings it back.
    private bool IsNews(int leaderId, bool isByLeader) =>
        _state.LeaderId == QuorumState.NoNode
        || (_state.LeaderId == leaderId
            && (Role == RaftRole.Unattached || (Role == RaftRole.Prospective && isByLeader)));

    private long Send(int to, ImmutableArray<QuorumEndPoint> endPoints, RaftRequest request)
    {
        var id = ++_lastRequestId;
        _sent.Add(id, new SentRequest(to, request));
        _outputs.Add(new RaftOutput.Send(id, to, endPoints, request with { ClusterId = _options.ClusterId }));
        return id;
    }

    private void SendToVoters(Func<Voter, RaftRequest> request)
    {
        foreach (var voter in Voters.Voters)
        {
            if (voter.Id != Self.Id)
            {
                Send(voter.Id, voter.EndPoints, request(voter));
            }
        }
    }

    private void Answer(long callerId, RaftResponse response, long? readFrom = null, int readBytesMax = 0)
    {
        // A start forgets where a leader listens that is no voter, and Kafka fails on a leader that it cannot find.
        var told = Role != RaftRole.Leader && KnownLeaderEndPoints.IsEmpty
            ? response with { LeaderId = QuorumState.NoNode }
            : response with { LeaderEndPoints = KnownLeaderEndPoints };
        _outputs.Add(new RaftOutput.Answer(callerId, told) { ReadFrom = readFrom, ReadBytesMax = readBytesMax });
    }

    private void Reply(long callerId, RaftRequest request, ErrorCode error, string? message = null)
    {
        RaftResponse response = request switch
        {
            RaftRequest.Vote => new RaftResponse.Vote(error, LeaderId, Epoch, IsGranted: false),
            RaftRequest.Fetch => new RaftResponse.Fetch(error, LeaderId, Epoch),
            RaftRequest.FetchSnapshot => new RaftResponse.FetchSnapshot(error, LeaderId, Epoch),
            RaftRequest.ApiVersions => new RaftResponse.ApiVersions(error, KRaftVersionMax: 0),
            _ => new RaftResponse.Plain(error, LeaderId, Epoch),
        };
        Answer(callerId, response with { Message = message });
    }
}
