using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Checks;

/// <summary>
/// A leader counts no record for a follower that the follower has not synced. Clients would see that only after power
/// cuts on several machines within one sync.
/// </summary>
internal sealed class SyncedRecordsCheck
{
    // The highest there ever was, since a fetch may arrive after its sender has cut its log or lost its disk.
    private readonly Dictionary<(int BrokerId, Guid TopicId, int Index), long> _durableEnds = [];

    /// <summary>A follower sends a fetch.</summary>
    public void OnFetchSent(BrokerMachine follower)
    {
        foreach (var replica in follower.Replicas?.Replicas ?? [])
        {
            var key = (follower.Id, replica.TopicId, replica.Index);
            _durableEnds[key] = Math.Max(_durableEnds.GetValueOrDefault(key), replica.Log.DurableEndOffset);
        }
    }

    /// <summary>A leader has taken note of a follower's fetch.</summary>
    public void OnFetchHeard(ReplicaRegistry leader, int followerId)
    {
        foreach (var replica in leader.Replicas)
        {
            var durableEnd = _durableEnds.GetValueOrDefault((followerId, replica.TopicId, replica.Index));
            if (replica.Leading?.Followers?.DurableEndOf(followerId) is { } counted && counted > durableEnd)
            {
                throw new SimulationFailure(
                    $"{replica}: the leader counts {counted} records for broker {followerId}, which has synced "
                    + $"{durableEnd}");
            }
        }
    }
}
