using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <content>Replicas that step back because their node is silent or cut off, or their disk slow or full.</content>
public sealed partial class ControllerState
{
    /// <summary>
    /// Has well replicas lead in place of ailing ones, and takes those out of the in-sync replicas where enough remain.
    /// These are the changes of a controlled shutdown, so a wrong suspicion costs an election and no committed record.
    /// </summary>
    /// <param name="image">The cluster.</param>
    /// <param name="ailments">What is wrong with its nodes.</param>
    /// <returns>How many partitions change.</returns>
    internal Decision<int> StepBack(MetadataImage image, Ailments ailments)
    {
        List<MetadataRecord> records = [];
        foreach (var topic in image.Topics)
        {
            PartitionRules? rules = null;
            for (var index = 0; index < topic.PartitionsCount; index++)
            {
                var partition = topic.Partitions[index];
                if (MayStepBack(image, partition, ailments))
                {
                    rules ??= new PartitionRules(_options, image, topic);
                    Add(records, StepBack(image, rules, index, partition, ailments));
                }
            }
        }

        return new(records, records.Count);
    }

    // A leader that knows nothing of ailments would take the replica in again at once.
    private static bool MayStepBack(MetadataImage image, PartitionImage partition, Ailments ailments) =>
        partition.Leader != PartitionImage.NoLeader
        && partition.Isr.Any(id => ailments.Find(partition, id) is not null)
        && partition.Isr.Any(id => ailments.Find(partition, id) is null
            && image.FindBroker(id) is { IsActive: true } broker
            && broker.HasOnlineDirectory(partition.DirectoryOf(id)))
        && partition.Replicas.All(id => image.FindBroker(id) is not { SendsPulses: false });

    private static PartitionChange StepBack(
        MetadataImage image, PartitionRules rules, int index, PartitionImage partition, Ailments ailments)
    {
        var change = rules.Change(index);
        change.BrokerOf = id => image.FindBroker(id) is { } broker && ailments.Find(partition, id) is not null
            ? broker with { IsFenced = true }
            : image.FindBroker(id);

        var well = Array.FindAll(partition.Isr, id => ailments.Find(partition, id) is null);
        var ofBrokers = partition.Isr.Max(id => ailments.Find(partition, id)?.InsyncReplicasMin ?? 1);

        // A pause is not worth the risk of going on with a single copy.
        var copiesMin = partition.Isr.Any(id => ailments.Find(partition, id) is { IsBrief: true }) ? 2 : 1;
        if (well.Length >= Math.Max(copiesMin, rules.TopicInsyncReplicasMin ?? ofBrokers))
        {
            change.Isr = well;
        }

        return change;
    }
}
