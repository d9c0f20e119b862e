using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <content>Topics that prefer some racks for their leaders.</content>
public sealed partial class ControllerState
{
    internal bool HasPreferences(MetadataImage image) => FindPreferring(image).Any();

    /// <summary>Puts the replicas of such topics in their preferred order, and gives leadership to the best one that
    /// is in sync and has no fault. It copies nothing.</summary>
    /// <returns>Whether there may be more to change.</returns>
    internal Decision<bool> FollowPreferences(MetadataImage image, Ailments ailments)
    {
        List<MetadataRecord> records = [];
        var counts = new LeaderCounts(image, FindPreferring(image));
        foreach (var topic in image.Topics)
        {
            if (_options.PreferenceOf(image, topic.Overrides) is not { } preference)
            {
                continue;
            }

            var order = new PreferredOrder(image, topic, preference, counts);
            for (var index = 0; index < topic.PartitionsCount && records.Count < ElectionsPerCheckMax; index++)
            {
                if (FollowPreference(image, topic, index, order, ailments) is { } change)
                {
                    Add(records, change);
                }
            }
        }

        return new(records, records.Count == ElectionsPerCheckMax);
    }

    private IEnumerable<TopicImage> FindPreferring(MetadataImage image) =>
        image.Topics.Where(topic => _options.PreferenceOf(image, topic.Overrides) is not null);

    private PartitionChange? FollowPreference(
        MetadataImage image, TopicImage topic, int index, PreferredOrder order, Ailments ailments)
    {
        var partition = topic.Partitions[index];
        if (partition.Leader == PartitionImage.NoLeader)
        {
            return null;
        }

        // Whoever began a reassignment recognizes it by the order of its replicas.
        var isMoving = partition.AddingReplicas.Length + partition.RemovingReplicas.Length > 0;
        var replicas = isMoving ? partition.Replicas : order.Arrange(partition.Replicas);
        var leader = replicas.Where(id => id == partition.Leader || MayTakeOver(id))
            .DefaultIfEmpty(partition.Leader)
            .MinBy(id => (order.RankOf(id), id != replicas[0], id != partition.Leader));
        if (leader == partition.Leader && replicas.AsSpan().SequenceEqual(partition.Replicas))
        {
            return null;
        }

        var change = new PartitionRules(_options, image, topic).Change(index);
        (change.Replicas, change.Election, change.Preferred) = (replicas, PartitionElection.Preferred, leader);
        return change;

        // A faulty replica stays in sync where too few others are.
        bool MayTakeOver(int id) => partition.Isr.Contains(id)
            && !partition.RemovingReplicas.Contains(id)
            && image.FindBroker(id) is { IsActive: true }
            && !ailments.KeepOut(partition, id);
    }
}
