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

    // A replica may be removed while its fetch waits for the connection.
    private readonly Dictionary<(int BrokerId, Guid TopicId, int Index), long> _lastSeenEnds = [];

    /// <summary>A follower sends a fetch.</summary>
    public void OnFetchSent(NodeMachine follower)
    {
        foreach (var replica in follower.Replicas?.Replicas ?? [])
        {
            _lastSeenEnds[(follower.Id, replica.TopicId, replica.Index)] = replica.Log.DurableEndOffset;
        }

        foreach (var (key, end) in _lastSeenEnds.Where(seen => seen.Key.BrokerId == follower.Id))
        {
            _durableEnds[key] = Math.Max(_durableEnds.GetValueOrDefault(key), end);
        }
    }

    /// <summary>A broker has done something.</summary>
    public void Look(int brokerId, ReplicaRegistry broker)
    {
        foreach (var replica in broker.Replicas)
        {
            _lastSeenEnds[(brokerId, replica.TopicId, replica.Index)] = replica.Log.DurableEndOffset;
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
