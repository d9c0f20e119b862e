using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Consumer;

/// <summary>For each partition that a member holds, the member epoch in which it got it (KIP-1251).</summary>
internal sealed record AssignmentEpochs
{
    public static readonly AssignmentEpochs None = new();

    private readonly Dictionary<(Guid TopicId, int Partition), int> _epochs = [];

    /// <summary>A record without epochs says only that the member has its partitions in its present epoch.</summary>
    public static AssignmentEpochs Read(ConsumerGroupCurrentMemberAssignmentValue value)
    {
        var read = new AssignmentEpochs();
        foreach (var topic in value.AssignedPartitions.Concat(value.PartitionsPendingRevocation))
        {
            var stored = topic.AssignmentEpochs?.Count == topic.Partitions.Count ? topic.AssignmentEpochs : null;
            for (var i = 0; i < topic.Partitions.Count; i++)
            {
                read._epochs[(topic.TopicId, topic.Partitions[i])] = stored?[i] ?? PresentEpochOf(value);
            }
        }

        return read;
    }

    /// <summary>Null for a partition that the member does not hold.</summary>
    public int? Find(Guid topicId, int partition) =>
        _epochs.TryGetValue((topicId, partition), out var epoch) ? epoch : null;

    /// <summary>Fills the member's next record: what it keeps has the epoch that it had.</summary>
    public void CarryInto(ConsumerGroupCurrentMemberAssignmentValue next)
    {
        foreach (var topic in next.AssignedPartitions.Concat(next.PartitionsPendingRevocation))
        {
            topic.AssignmentEpochs =
                [.. topic.Partitions.Select(partition => Find(topic.TopicId, partition) ?? PresentEpochOf(next))];
        }
    }

    public bool Equals(AssignmentEpochs? other) =>
        other?._epochs.Count == _epochs.Count && _epochs.All(other._epochs.Contains);

    public override int GetHashCode() => _epochs.Count;

    // A static member that is away has a negative one, and comes back with 0.
    private static int PresentEpochOf(ConsumerGroupCurrentMemberAssignmentValue value) =>
        Math.Max(value.MemberEpoch, 0);
}
