using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Metadata.Control;

/// <summary>Chooses the brokers that get further replicas of topics, during one decision.</summary>
/// <param name="options">Says which racks should lead.</param>
/// <param name="image">The cluster.</param>
/// <param name="room">The space for topics of users; null for any amount. The cluster's own topics need their copies
/// whatever the space.</param>
internal sealed class TopicGrowth(ControllerOptions options, MetadataImage image, Lazy<IDiskRoom?> room)
{
    /// <summary>The brokers that may get replicas, and how many each has.</summary>
    private Dictionary<BrokerImage, int> Open => field ??= FindOpen();

    /// <summary>A partition that is being moved is left to whoever moves it, and the leader keeps its place as the
    /// first replica.</summary>
    public List<PartitionReassignment> Plan(TopicImage topic, int factor)
    {
        List<PartitionReassignment> additions = [];
        Dictionary<int, int>? ofTopic = null;
        for (var index = 0; factor > 0 && index < topic.PartitionsCount; index++)
        {
            var partition = topic.Partitions[index];
            if (partition.Replicas.Count(IsRegistered) >= factor
                || partition.Leader == PartitionImage.NoLeader
                || IsBeingMoved(partition)
                || Open.Keys.All(broker => partition.HasReplica(broker.Id)))
            {
                continue;
            }

            ofTopic ??= topic.Partitions.ToArray().SelectMany(one => one.Replicas).CountBy(id => id).ToDictionary();
            var replicas = partition.Replicas.Where(IsRegistered).ToList();
            Fill(topic, new(topic.Name, index), replicas, factor, ofTopic);
            if (!replicas.TrueForAll(partition.HasReplica))
            {
                additions.Add(new(topic.Name, index, replicas));
            }
        }

        return additions;
    }

    private void Fill(
        TopicImage topic, TopicPartition partition, List<int> replicas, int factor, Dictionary<int, int> ofTopic)
    {
        var preference = options.PreferenceOf(image, topic.Overrides);
        var space = SystemTopic.Find(topic.Name) is null ? room.Value : null;
        while (replicas.Count < factor && Choose() is { } chosen)
        {
            replicas.Add(chosen.Id);
            space?.Take(chosen.Id, partition);
            ofTopic[chosen.Id] = ofTopic.GetValueOrDefault(chosen.Id) + 1;
            Open[chosen]++;
        }

        BrokerImage? Choose() => Open.Keys
            .Where(broker => !replicas.Contains(broker.Id) && space?.Fits(broker.Id, partition) != false)
            .MinBy(broker => (
                replicas.Count(id => image.FindBroker(id)?.Rack == broker.Rack),
                preference?.RankOf(broker.Rack),
                ofTopic.GetValueOrDefault(broker.Id),
                Open[broker]));
    }

    // Copying to a broker that was unregistered would never end, so it is begun again unless somebody is moving away.
    private bool IsBeingMoved(PartitionImage partition) =>
        partition is not { AddingReplicas: [], RemovingReplicas: [] }
        && (partition.TargetReplicas.All(IsRegistered) || partition.RemovingReplicas.Any(IsRegistered));

    // A broker that was unregistered stays among the replicas, but holds nothing any more.
    private bool IsRegistered(int brokerId) => image.FindBroker(brokerId) is not null;

    private Dictionary<BrokerImage, int> FindOpen()
    {
        // A drain does not always cordon its broker, for example when its user may only move replicas.
        var drained = image.AllPartitions().SelectMany(one => one.Partition.RemovingReplicas).ToHashSet();
        var counts = image.AllPartitions().SelectMany(one => one.Partition.Replicas).CountBy(id => id).ToDictionary();
        return image.Brokers.ToArray()
            .Where(broker => broker.IsActive && !image.IsCordoned(broker.Id) && !drained.Contains(broker.Id))
            .ToDictionary(broker => broker, broker => counts.GetValueOrDefault(broker.Id));
    }
}
