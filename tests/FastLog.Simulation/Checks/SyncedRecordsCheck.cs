using System.Runtime.InteropServices;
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

    // A replica may be cut or removed while its fetch waits for the connection.
    private readonly Dictionary<(int BrokerId, Guid TopicId, int Index), long> _seenEnds = [];

    /// <summary>A follower sends a fetch.</summary>
    public void OnFetchSent(NodeMachine follower)
    {
        foreach (var replica in follower.Replicas?.Replicas ?? [])
        {
            See(follower.Id, replica);
        }

        foreach (var (key, end) in _seenEnds.Where(seen => seen.Key.BrokerId == follower.Id))
        {
            _durableEnds[key] = end;
        }
    }

    /// <summary>A broker has done something.</summary>
    public void Look(int brokerId, Replica[] replicas)
    {
        foreach (var replica in replicas)
        {
            See(brokerId, replica);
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

    private void See(int brokerId, Replica replica)
    {
        var key = (brokerId, replica.TopicId, replica.Index);
        ref var end = ref CollectionsMarshal.GetValueRefOrAddDefault(_seenEnds, key, out _);
        end = Math.Max(end, replica.Log.DurableEndOffset);
    }
}
