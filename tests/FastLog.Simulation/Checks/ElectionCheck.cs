using FastLog.Raft.Quorum;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Checks;

/// <summary>An epoch has one leader at most, and a voter gives one vote in it, also when it was restarted
/// since.</summary>
internal sealed class ElectionCheck
{
    private readonly Dictionary<int, ReplicaKey> _leaders = [];
    private readonly Dictionary<(ReplicaKey Voter, int Epoch), ReplicaKey> _votes = [];

    /// <summary>A replica leads an epoch.</summary>
    public void OnLeader(ReplicaKey leader, int epoch)
    {
        if (_leaders.TryGetValue(epoch, out var other) && other != leader)
        {
            throw new SimulationFailure($"epoch {epoch} has two leaders: {other.Id} and {leader.Id}");
        }

        _leaders[epoch] = leader;
    }

    /// <summary>A replica has lost its disk. Votes for itself that it forgets do no harm: it counts them no
    /// more.</summary>
    public void OnEmptied(ReplicaKey voter) =>
        _votes.Where(vote => vote.Key.Voter == voter && vote.Value == voter)
            .ToList()
            .ForEach(vote => _votes.Remove(vote.Key));

    /// <summary>A replica tells somebody of its vote: another's, or that it stands itself.</summary>
    public void OnVote(ReplicaKey voter, int epoch, ReplicaKey candidate)
    {
        if (_votes.TryGetValue((voter, epoch), out var other) && other != candidate)
        {
            throw new SimulationFailure(
                $"node {voter.Id} votes twice in epoch {epoch}: for {other.Id} and for {candidate.Id}");
        }

        _votes[(voter, epoch)] = candidate;
    }
}
