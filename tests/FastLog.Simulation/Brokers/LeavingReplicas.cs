using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// The replicas that a leader has asked to take out of the ISR. The controller may grant that after the leader's death,
/// so they cannot be counted on until the partition has changed.
/// </summary>
internal sealed class LeavingReplicas
{
    private readonly HashSet<(Guid TopicId, int Index, int PartitionEpoch, int BrokerId)> _asked = [];

    /// <summary>A broker has done something.</summary>
    public void Look(Replica[] replicas)
    {
        foreach (var replica in replicas)
        {
            if (replica.Leading?.Followers?.PendingChange is not { IsExpansion: false } change)
            {
                continue;
            }

            foreach (var id in replica.Image.Replicas.Except(change.Isr.Select(member => member.BrokerId)))
            {
                _asked.Add((replica.TopicId, replica.Index, change.PartitionEpoch, id));
            }
        }
    }

    /// <summary>The in-sync replicas of a partition that are not leaving.</summary>
    public IEnumerable<int> Staying(TopicImage topic, int index) => topic.Partitions[index].Isr
        .Where(id => !_asked.Contains((topic.Id, index, topic.Partitions[index].PartitionEpoch, id)));
}
