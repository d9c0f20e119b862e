using System.Globalization;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>The cluster's own topics get their copies as brokers join.</content>
public sealed partial class ControllerState
{
    /// <summary>Begins to add the replicas that they lack, and raises their minimum once those are in sync.</summary>
    /// <returns>What has changed, as lines for the log.</returns>
    internal Decision<IReadOnlyList<string>> GrowSystemTopics(MetadataImage image)
    {
        List<MetadataRecord> records = [];
        List<string> lines = [];
        var defaults = new ReplicaDefaults(_options, image);
        var directories = new DirectoryPlacement(image, _options.IsSlow);
        foreach (var system in defaults.KnowsFiles ? SystemTopic.All : [])
        {
            if (image.FindTopic(system.Name) is not { } topic)
            {
                continue;
            }

            var additions = PlanAdditions(image, topic, defaults.FactorOf(system));
            additions.RemoveAll(addition => Reassign(image, addition, directories, records) is not null);
            var newFactor = additions.Min(addition => addition.BrokerIds?.Count);
            if (newFactor is not null)
            {
                lines.Add($"{additions.Count} partition(s) of {topic.Name} are growing to {newFactor} replicas");
            }

            var own = topic.Overrides.GetValueOrDefault(ReplicaKeys.Minimum);
            var minimum = NextMinimum(topic, system, defaults, newFactor);
            if (minimum != own)
            {
                var resource = new ConfigResource(ConfigResourceType.Topic, topic.Name);
                List<ConfigRecord> changes = [Record(resource, ReplicaKeys.Minimum, minimum)];
                records.AddRange(changes.Select(RecordVersions.Versioned));
                AddEndOfEligibility(records, image, resource, changes);
                lines.Add($"{ReplicaKeys.Minimum} of {topic.Name} is now {minimum}");
            }
        }

        return new(records, lines);
    }

    private static string? NextMinimum(TopicImage topic, SystemTopic system, ReplicaDefaults defaults, int? newFactor)
    {
        var own = topic.Overrides.GetValueOrDefault(ReplicaKeys.Minimum);
        var isDefault = defaults.IsDefault(system);

        // Kafka and earlier releases store a 2 also for one replica. With two, either broker's stop would end writes.
        if (newFactor == 2 && own == "2" && isDefault && defaults.InFiles(system.MinimumKey) is null)
        {
            return "1";
        }

        return (own is null || (own == "1" && isDefault))
            && topic.Partitions.ToArray().All(partition => partition.Isr.Length >= ReplicaDefaults.UsualFactor)
                ? defaults.MinimumOf(topic.Name)?.ToString(CultureInfo.InvariantCulture) ?? own
                : own;
    }

    // A partition that is being moved is left to whoever moves it, and the leader keeps its place as the first replica.
    private List<PartitionReassignment> PlanAdditions(MetadataImage image, TopicImage topic, int factor)
    {
        var partitions = topic.Partitions.ToArray();
        var open = image.Brokers.ToArray().Where(broker => broker.IsActive && !image.IsCordoned(broker.Id)).ToList();
        var lacking = partitions.Index().Where(one => Registered(one.Item).Count < factor
            && one.Item is { AddingReplicas: [], RemovingReplicas: [], Leader: not PartitionImage.NoLeader }
            && open.Exists(broker => !one.Item.HasReplica(broker.Id))).ToList();
        if (lacking.Count == 0)
        {
            return [];
        }

        // A drain does not always cordon its broker, for example when its user may only move replicas.
        var drained = image.AllPartitions().SelectMany(one => one.Partition.RemovingReplicas).ToHashSet();
        open.RemoveAll(broker => drained.Contains(broker.Id));
        var counts = open.ToDictionary(broker => broker, broker => partitions.Count(one => one.HasReplica(broker.Id)));
        var preference = _options.PreferenceOf(image, topic.Overrides);
        List<PartitionReassignment> additions = [];
        foreach (var (index, partition) in lacking)
        {
            var replicas = Registered(partition);
            while (replicas.Count < factor && Choose(replicas) is { } broker)
            {
                replicas.Add(broker.Id);
                counts[broker]++;
            }

            if (!replicas.TrueForAll(partition.HasReplica))
            {
                additions.Add(new(topic.Name, index, replicas));
            }
        }

        return additions;

        // A broker that was unregistered stays among the replicas, but holds nothing any more.
        List<int> Registered(PartitionImage partition) =>
            [.. partition.Replicas.Where(id => image.FindBroker(id) is not null)];

        BrokerImage? Choose(List<int> replicas) => open.Where(broker => !replicas.Contains(broker.Id)).MinBy(broker => (
            replicas.Count(id => image.FindBroker(id)?.Rack == broker.Rack),
            preference?.RankOf(broker.Rack),
            counts[broker]));
    }
}
