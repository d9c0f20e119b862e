using System.Collections.Immutable;
using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <content>What leaders tell voters of the begin and the end of their epochs.</content>
internal sealed partial class RaftNode
{
    private void OnBeginQuorumEpoch(long callerId, RaftRequest.BeginQuorumEpoch begin)
    {
        MeetSecondLeader(begin);
        if (!IsFromLeader(callerId, begin, begin.LeaderId, begin.Epoch))
        {
            return;
        }

        Learn(begin.LeaderId, begin.Epoch, begin.LeaderEndPoints, isByLeader: true);
        Reply(callerId, begin, IsMeant(begin.Voter) ? ErrorCode.None : ErrorCode.InvalidVoterKey);
    }

    private void OnEndQuorumEpoch(long callerId, RaftRequest.EndQuorumEpoch end)
    {
        if (!IsFromLeader(callerId, end, end.LeaderId, end.Epoch))
        {
            return;
        }

        Learn(end.LeaderId, end.Epoch, end.LeaderEndPoints, isByLeader: true);
        if (Role == RaftRole.Follower && _state.LeaderId == end.LeaderId)
        {
            LoseContact();
            _deadlineMs = Math.Min(_deadlineMs, _nowMs + SuccessionMs(end.Successors));
        }

        Reply(callerId, end, ErrorCode.None);
    }

    private bool IsFromLeader(long callerId, RaftRequest request, int leaderId, int epoch)
    {
        if (epoch < Epoch)
        {
            Reply(callerId, request, ErrorCode.FencedLeaderEpoch);
            return false;
        }

        // Two leaders of one epoch cannot be: whoever says so has another quorum in mind.
        var isOther = epoch == Epoch && _state.LeaderId != QuorumState.NoNode && _state.LeaderId != leaderId;
        if (leaderId < 0 || leaderId == Self.Id || isOther)
        {
            Reply(callerId, request, ErrorCode.InvalidRequest);
            return false;
        }

        return true;
    }

    // The first successor stands at once, each next one later by twice the time, so that they do not split the votes.
    private long SuccessionMs(ImmutableArray<ReplicaKey> successors)
    {
        for (var i = 0; i < successors.Length; i++)
        {
            if (successors[i].Matches(Self))
            {
                var first = _options.ElectionBackoffMsMax >> Math.Min(20, successors.Length - 1);
                return i == 0 ? 0 : Math.Min(_options.ElectionBackoffMsMax, (long)first << (i - 1));
            }
        }

        return _options.ElectionBackoffMsMax;
    }
}
