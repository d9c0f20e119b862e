namespace FastLog.Client;

/// <summary>
/// Keeps a partition from going back to an earlier leader epoch (KIP-320). A broker that was paused or cut off still
/// takes itself for the leader, and would refuse a producer's batches for good because it lacks those before them.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class LeaderEpochGuard(TimeProvider time)
{
    /// <summary>When all answers about a topic are outdated for so long, a backup was restored.</summary>
    public static readonly TimeSpan DisbeliefMax = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, long> _outdatedSince = new(StringComparer.Ordinal);

    /// <summary>The answer with what is known to be later in its place; the same object if nothing is.</summary>
    public ClusterMetadata Correct(ClusterMetadata known, ClusterMetadata answer)
    {
        if (answer.ClusterId != known.ClusterId)
        {
            return answer;
        }

        List<TopicMetadata> topics = [.. answer.Topics.Select(topic => Correct(known.Topic(topic.Name), topic))];
        return topics.SequenceEqual(answer.Topics) ? answer : new ClusterMetadata(
            answer.ClusterId, answer.ControllerId, known.Brokers.UnionBy(answer.Brokers, one => one.NodeId), topics);
    }

    private static PartitionMetadata LaterOf(TopicMetadata known, PartitionMetadata told) =>
        told.LeaderEpoch >= 0 && known.Partitions.ElementAtOrDefault(told.Index) is { } partition
        && partition.LeaderEpoch > told.LeaderEpoch
            ? partition
            : told;

    private TopicMetadata Correct(TopicMetadata? known, TopicMetadata told)
    {
        // Epochs begin anew with a topic of the same name, and only its id tells.
        if (known?.Id != told.Id || told.Id == Guid.Empty || told.Partitions.All(one => LaterOf(known, one) == one))
        {
            _outdatedSince.Remove(told.Name);
            return told;
        }

        _outdatedSince.TryAdd(told.Name, time.GetTimestamp());
        if (time.GetElapsedTime(_outdatedSince[told.Name]) >= DisbeliefMax)
        {
            _outdatedSince.Remove(told.Name);
            return told;
        }

        return told with { Partitions = [.. told.Partitions.Select(one => LaterOf(known, one))] };
    }
}
