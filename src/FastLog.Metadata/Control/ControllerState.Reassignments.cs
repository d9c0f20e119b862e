using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <content>AlterPartitionReassignments (KIP-455). What begins here is completed by the AlterPartition that brings the
/// last new replica in sync.</content>
public sealed partial class ControllerState
{
    /// <summary>Moves partitions to other replicas. Each is answered for itself.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="reassignments">The partitions and where they shall be.</param>
    public Decision<IReadOnlyList<PartitionOutcome>> AlterReassignments(
        MetadataImage image, IReadOnlyList<PartitionReassignment> reassignments)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(reassignments);
        var records = new List<MetadataRecord>();
        var outcomes = new List<PartitionOutcome>(reassignments.Count);
        var seen = new HashSet<(string, int)>();
        var directories = new DirectoryPlacement(image, _options.IsSlow);
        foreach (var wanted in reassignments)
        {
            var refusal = seen.Add((wanted.Topic, wanted.Partition))
                ? Reassign(image, wanted, directories, records)
                : new Refusal(ErrorCode.InvalidRequest, "The partition is named more than once.");
            outcomes.Add(new(wanted.Topic, wanted.Partition, refusal?.Error ?? ErrorCode.None, refusal?.Message));
        }

        return new(records, outcomes);
    }

    private Refusal? Reassign(
        MetadataImage image, PartitionReassignment wanted, DirectoryPlacement directories, List<MetadataRecord> records)
    {
        if (image.FindTopic(wanted.Topic) is not { } topic)
        {
            return new(ErrorCode.UnknownTopicOrPartition, $"Unable to find a topic named {wanted.Topic}.");
        }

        if (topic.FindPartition(wanted.Partition) is not { } partition)
        {
            return new(
                ErrorCode.UnknownTopicOrPartition, $"Unable to find partition {wanted.Topic}:{wanted.Partition}.");
        }

        var rules = new PartitionRules(_options, image, topic);
        var change = rules.Change(wanted.Partition);
        var refusal = wanted.BrokerIds is { } target
            ? Begin(image, partition, target, directories, change, wanted.KeepsReplicationFactor)
                ?? new PolicyCheck(_options, image).OfReplicas(
                    topic.Name, partition.TargetReplicas.Count(id => image.FindBroker(id) is not null), target.Count)
            : Cancel(wanted, partition, rules, change);
        if (refusal is null)
        {
            Add(records, change);
        }

        return refusal;
    }

    private static Refusal? Begin(
        MetadataImage image,
        PartitionImage partition,
        IReadOnlyList<int> target,
        DirectoryPlacement directories,
        PartitionChange change,
        bool keepsReplicationFactor)
    {
        if ((ManualAssignment.Check(image, target, null)
            ?? ManualAssignment.CheckCordons(image, target.Except(partition.Replicas))) is { } invalid)
        {
            return invalid;
        }

        var factor = partition.TargetReplicasCount;
        if (keepsReplicationFactor && target.Count != factor)
        {
            return new(
                ErrorCode.InvalidReplicationFactor,
                $"The replication factor is changed from {factor} to {target.Count}");
        }

        // Who is taken away stays until the others are in sync. Who was being added before stays named as such, so that
        // a cancellation takes it away.
        var added = target.Except(partition.Replicas).ToList();
        change.Removing = [.. partition.Replicas.Except(target).Order()];
        change.Adding = [.. partition.AddingReplicas.Union(added).Order()];
        change.Replicas = [.. target, .. change.Removing];
        var placed = added.ToDictionary(id => id, directories.Place);
        change.DirectoryOf = id => placed.TryGetValue(id, out var directory) ? directory : partition.DirectoryOf(id);
        return null;
    }

    private static Refusal? Cancel(
        PartitionReassignment wanted, PartitionImage partition, PartitionRules rules, PartitionChange change)
    {
        if (partition.AddingReplicas.Length + partition.RemovingReplicas.Length == 0)
        {
            return new(ErrorCode.NoReassignmentInProgress, null);
        }

        change.Replicas = [.. partition.Replicas.Except(partition.AddingReplicas)];
        change.Isr = [.. partition.Isr.Except(partition.AddingReplicas)];
        (change.Adding, change.Removing) = ([], []);
        change.Election = rules.Election;
        if (change.Replicas.Length == 0)
        {
            return ManualAssignment.Refuse("Invalid replica assignment: addingReplicas contains all replicas.");
        }

        // Without eligible leader replicas the in-sync ones must not be empty, nor name who is no replica.
        change.Isr = change.Isr.Length > 0 || partition.Holders.Any(change.Replicas.Contains)
            ? change.Isr
            : change.Replicas[..1];
        return rules.IsUncleanAllowed || partition.Holders.Any(change.Replicas.Contains)
            ? null
            : ManualAssignment.Refuse(
                $"Unable to revert partition assignment for {wanted.Topic}:{wanted.Partition} because it would "
                + "require an unclean leader election.");
    }
}
