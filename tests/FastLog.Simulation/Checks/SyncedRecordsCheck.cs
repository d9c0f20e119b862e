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
    public void OnFetchSent(NodeMachine follower)
    {
        foreach (var replica in follower.Replicas?.Replicas ?? [])
        {
            var key = (follower.Id, replica.TopicId, replica.Index);
            _durableEnds[key] = Math.Max(_durableEnds.GetValueOrDefault(key), replica.Log.DurableEndOffset);
        }
    }

    /// <summary>A broker has done something.</summary>
    public void Look(ReplicaRegistry broker)
    {
        foreach (var replica in broker.Replicas)
        {
            if (replica.Leading?.Followers is not { } followers)
            {
                continue;
            }

            foreach (var followerId in replica.Image.Replicas)
            {
                var counted = followers.DurableEndOf(followerId);
                var durableEnd = _durableEnds.GetValueOrDefault((followerId, replica.TopicId, replica.Index));
                if (counted > durableEnd)
                {
                    throw new SimulationFailure(
                        $"{replica}: the leader counts {counted} records for broker {followerId}, which has synced "
                        + $"{durableEnd}");
                }
            }
        }
    }
}
