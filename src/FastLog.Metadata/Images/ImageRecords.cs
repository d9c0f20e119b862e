using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Images;

/// <summary>Writes an image as the records that make it again: what a snapshot holds, in Kafka's order.</summary>
public static class ImageRecords
{
    /// <summary>The records, from features to tokens.</summary>
    /// <param name="image">The image.</param>
    public static IReadOnlyList<MetadataRecord> Of(MetadataImage image)
    {
        ArgumentNullException.ThrowIfNull(image);
        List<MetadataRecord> records = [];
        Add(records, Features(image));
        foreach (var broker in image.Brokers)
        {
            records.Add(RecordVersions.Versioned(BrokerRecords.ToRecord(broker)));
        }

        Add(records, image.Controllers.Select(ControllerRecords.ToRecord));
        var topics = image.Topics.ToList();
        topics.ForEach(topic => AddTopic(records, topic));
        Add(records, topics.SelectMany(topic => Configs(image, topic)));
        Add(records, image.Configs
            .OrderBy(pair => pair.Key.Type).ThenBy(pair => pair.Key.Name, StringComparer.Ordinal)
            .SelectMany(pair => Configs(image, pair.Key, pair.Value)));
        Add(records, image.Kept.Quotas);
        if (image.NextProducerId > 0)
        {
            records.Add(RecordVersions.Versioned(
                new ProducerIdsRecord { BrokerId = -1, NextProducerId = image.NextProducerId }));
        }

        Add(records, image.Kept.All.Where(record => record is not ClientQuotaRecord));
        Add(records, RemoteRecords.Of(image));
        Add(records, MirrorRecords.Of(image));
        Add(records, image.PurgedTopicIds.Select(DeletionRecords.Purge));
        Add(records, image.Deletions.All.SelectMany(deletion =>
            DeletionRecords.Of(deletion, deletion.Topic is { } topic ? Of(topic) : [])));
        Add(records, DeletionRecords.OfAcls(image));
        Add(records, image.Changes.All.Select(change => change.ToRecord()));
        return records;
    }

    /// <summary>The records that make one topic with its configs, remote segments and mirror's switch.</summary>
    internal static List<MetadataRecord> Of(TopicImage topic)
    {
        List<MetadataRecord> records = [];
        AddTopic(records, topic);
        Add(records, Configs(null, topic));
        Add(records, RemoteRecords.Of(topic));
        Add(records, MirrorRecords.Of(topic));
        return records;
    }

    /// <summary>The records that a node needs again after it has run Kafka. Kafka's snapshots lack the keys that it
    /// does not know, such as a group's dead letter topic, and our tagged fields.</summary>
    internal static IEnumerable<MetadataRecord> OfConfigsThatKafkaDrops(MetadataImage image) => image.Topics
        .SelectMany(topic => Configs(image, topic))
        .Where(config => config.IsDefault
            || TopicConfigDefinitions.Catalog.Find(config.Name)?.Importance == ConfigImportance.Internal)
        .Concat(image.Configs.Where(pair => pair.Key.Type == ConfigResourceType.Group)
            .SelectMany(pair => Configs(image, pair.Key, pair.Value)))
        .Select(RecordVersions.Versioned);

    private static void Add(List<MetadataRecord> records, IEnumerable<IMetadataRecord> added) =>
        records.AddRange(added.Select(RecordVersions.Versioned));

    // The format of all others hangs on the first one.
    private static IEnumerable<IMetadataRecord> Features(MetadataImage image) => image.Features
        .OrderBy(feature => feature.Key == FeatureLevels.MetadataVersion ? 0 : 1)
        .ThenBy(feature => feature.Key, StringComparer.Ordinal)
        .Select(feature => new FeatureLevelRecord { Name = feature.Key, FeatureLevel = feature.Value });

    private static void AddTopic(List<MetadataRecord> records, TopicImage topic)
    {
        records.Add(RecordVersions.Versioned(new TopicRecord
        {
            Name = topic.Name,
            TopicId = topic.Id,
            HasDefaultFactor = topic.HasDefaultFactor,
            HasDefaultMinimum = topic.HasDefaultMinimum,
        }));
        for (var index = 0; index < topic.PartitionsCount; index++)
        {
            records.Add(RecordVersions.Versioned(PartitionRecords.ToRecord(topic.Id, index, topic.Partitions[index])));
        }
    }

    private static IEnumerable<ConfigRecord> Configs(MetadataImage? image, TopicImage topic) =>
        Configs(image, new(ConfigResourceType.Topic, topic.Name), topic.Overrides, topic.HasDefaultMinimum);

    private static IEnumerable<ConfigRecord> Configs(
        MetadataImage? image,
        ConfigResource resource,
        IReadOnlyDictionary<string, string> values,
        bool hasDefaultMinimum = false) => values
            .OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => new ConfigRecord
            {
                ResourceType = (sbyte)resource.Type,
                ResourceName = resource.Name,
                Name = pair.Key,
                Value = pair.Value,
                IsChosen = pair.Key == ReplicaKeys.Minimum && image?.ChosenMinimums.Contains(resource) == true,
                IsDefault = pair.Key == ReplicaKeys.Minimum && hasDefaultMinimum,
                SetBy = image?.ConfigAuthorOf(resource, pair.Key) ?? "",
            });
}
