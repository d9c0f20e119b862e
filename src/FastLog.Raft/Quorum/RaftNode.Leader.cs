using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Raft.Quorum;

/// <content>The leader: begins its epoch, commits what a majority holds, and gives up when it has lost them.</content>
internal sealed partial class RaftNode
{
    private LeaderState? _leader;

    /// <summary>What DescribeQuorum tells; null when this node does not lead.</summary>
    /// <param name="nowMs">The time.</param>
    public QuorumDescription? Describe(long nowMs)
    {
        if (_leader is not { } leader)
        {
            return null;
        }

        var voters = Voters;
        return new QuorumDescription(
            Self.Id,
            Epoch,
            leader.HighWatermark,
            [.. voters.Voters.Select(voter => Describe(voter.Key, leader.Find(voters, voter.Key), voter.EndPoints))],
            [
                .. leader.Replicas
                    .Where(replica => !voters.Contains(replica.Key))
                    .OrderBy(replica => replica.Key.Id)
                    .Select(replica => Describe(replica.Key, replica.Value, [])),
            ]);

        ReplicaDescription Describe(
            ReplicaKey key, ReplicaProgress? progress, ImmutableArray<QuorumEndPoint> endPoints) =>
            key.Matches(Self)
                ? new ReplicaDescription(key, _log.DurableEndOffset, 0, 0, endPoints)
                : new ReplicaDescription(
                    key,
                    progress?.LogEndOffset ?? -1,
                    AgoMs(progress?.FetchedMs),
                    AgoMs(progress?.CaughtUpMs),
                    endPoints);

        long AgoMs(long? atMs) => atMs is null or < 0 ? -1 : Math.Max(0, nowMs - atMs.Value);
    }

    private long Lead()
    {
        var leader = _leader;
        Invariant.Check(leader is not null, "a leader keeps its epoch's state");
        var quorumEndsMs = QuorumEndsMs(leader);
        if (_nowMs >= quorumEndsMs)
        {
            BecomeResigned();
            return _nowMs;
        }

        if (!_isLogChanging)
        {
            CommitByMajority(leader);
            AdvanceVoterChange(leader);
            if (!IsVoter && leader.HighWatermark > _log.VotersOffset)
            {
                // The others know that it votes no more.
                BecomeResigned();
                return _nowMs;
            }
        }

        if (DeclinesLead && leader.HighWatermark >= 0)
        {
            BecomeResigned();
            return _nowMs;
        }

        TellSilentVoters(leader);
        return Math.Min(
            Math.Min(quorumEndsMs, leader.NextBeginMs),
            Math.Min(AnswerWaiting(leader), leader.Change?.DeadlineMs ?? Never));
    }

    // A leader that a majority no longer hears may have a successor that it does not hear either.
    private long QuorumEndsMs(LeaderState leader)
    {
        var voters = Voters;
        var heardMs = LeaderState.ReachedByMajority(
            voters, voter => voter.Key.Matches(Self) ? Never : leader.FetchedMs(voters, voter));
        return heardMs == Never ? Never : heardMs + FetchTimeoutMs * 3L / 2;
    }

    private void CommitByMajority(LeaderState leader)
    {
        var voters = Voters;
        var end = LeaderState.ReachedByMajority(
            voters,
            voter => voter.Key.Matches(Self)
                ? _log.DurableEndOffset
                : leader.Find(voters, voter.Key)?.LogEndOffset ?? -1);

        // A majority may hold a record of an older epoch and still lose it to the leader of a newer one; with a record
        // of this epoch behind it that cannot be.
        if (end > leader.EpochStartOffset && end > leader.HighWatermark)
        {
            leader.HighWatermark = end;
            Commit(end);
        }
    }

    private void Commit(long highWatermark)
    {
        if (highWatermark > HighWatermark)
        {
            HighWatermark = highWatermark;
            _outputs.Add(new RaftOutput.Commit(highWatermark));
        }
    }

    private void TellSilentVoters(LeaderState leader)
    {
        if (_nowMs < leader.NextBeginMs)
        {
            return;
        }

        var voters = Voters;
        var intervalMs = Math.Max(1, _options.FetchTimeoutMs / 2);
        foreach (var voter in voters.Voters)
        {
            var progress = leader.Find(voters, voter.Key);
            if (voter.Id != Self.Id && (progress is null || _nowMs - progress.FetchedMs >= intervalMs))
            {
                var begin = new RaftRequest.BeginQuorumEpoch(Self.Id, Epoch, voter.Key, _options.EndPoints);
                Send(voter.Id, voter.EndPoints, begin);
            }
        }

        leader.ForgetSilent(voters, _nowMs);
        leader.NextBeginMs = _nowMs + intervalMs;
    }

    private void AppendFirstBatch(ImmutableArray<int> grantingVoters)
    {
        var change = new LeaderChange(Self.Id, [.. Voters.Voters.Select(voter => voter.Id)], grantingVoters);
        var batch = new ControlBatch(Epoch) { Leader = change };

        // Voters that the cluster was formatted with are in nobody's log yet, and the leader may have moved.
        if (_log.KRaftVersion > 0 && (_log.VotersOffset < 0 || HasMoved))
        {
            batch = batch with { KRaftVersion = _log.KRaftVersion, Voters = HasMoved ? Voters.With(AsVoter) : Voters };
        }

        ChangeLog(new RaftOutput.AppendControl(batch));
    }

    private ErrorCode CheckLeads(int epoch) =>
        epoch < Epoch ? ErrorCode.FencedLeaderEpoch
        : epoch > Epoch ? ErrorCode.UnknownLeaderEpoch
        : _leader is null ? ErrorCode.NotLeaderOrFollower
        : ErrorCode.None;
}
