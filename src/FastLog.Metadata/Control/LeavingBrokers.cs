using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>Which deleted topics could not be restored once some brokers are gone. Pure.</summary>
/// <param name="image">The cluster.</param>
/// <param name="ids">The brokers that leave.</param>
public sealed class LeavingBrokers(MetadataImage image, IReadOnlySet<int> ids)
{
    /// <summary>Judges by the metadata alone: each in-sync replica that has not crashed counts as complete.</summary>
    public bool AreNeededBy(TopicImage topic) => AreNeededBy(topic, (partition, _) =>
        partition.PossibleLeaders.Except(partition.Succession.Doubted).Any(IsStaying));

    /// <summary>Judges by what the brokers have reported. A cordoned one does not count, because it may be drained
    /// already and be removed at the same time.</summary>
    public bool AreNeededBy(TopicImage topic, IEnumerable<ReportedCopy> copies)
    {
        var left = new CompleteCopies(
            image, topic, copies.Where(copy => IsStaying(copy.BrokerId) && !image.IsCordoned(copy.BrokerId)));
        return AreNeededBy(topic, (_, index) => left.ByPartition[index] is not []);
    }

    private bool IsStaying(int id) => !ids.Contains(id) && image.FindBroker(id) is { IsActive: true };

    // A topic that an earlier unregistration has ended needs no broker any more.
    private bool AreNeededBy(TopicImage topic, Func<PartitionImage, int, bool> hasCopyLeft)
    {
        var partitions = topic.Partitions.ToArray();
        return partitions.All(partition => Registered(partition).Any())
            && partitions.Where((one, index) => Registered(one).Any(ids.Contains) && !hasCopyLeft(one, index)).Any();

        IEnumerable<int> Registered(PartitionImage partition) =>
            partition.PossibleLeaders.Where(id => image.FindBroker(id) is not null);
    }
}
