using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Recovery;

/// <summary>Makes an image that is safe to go on with from metadata records with gaps between them, and from what the
/// partitions' folders tell. Does no I/O.</summary>
internal sealed class RecoveredImage(string clusterId, int nodeId)
{
    private const int EpochStepMax = 100_000_000;

    private static readonly string[] RetentionKeys = ["retention.ms", "retention.bytes"];

    private readonly Dictionary<string, Guid> _topicIds = [];
    private readonly HashSet<Guid> _removedIds = [];
    private readonly Dictionary<(Guid FolderId, int Partition), long> _remoteEnds = [];
    private readonly List<ConfigRecord> _configsWithoutTopic = [];
    private readonly List<string> _notes = [];

    public MetadataImage Image { get; private set; } = MetadataImage.Empty(clusterId);

    /// <summary>What was decided in place of the lost records, for the operator.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Applies the records that are left. One that builds on a lost one is left out.</summary>
    public void Replay(IEnumerable<IMetadataRecord> records, IReadOnlyList<IMetadataRecord>? formatted)
    {
        var kept = WithoutAborted(records);
        if (!kept.Exists(record => record is FeatureLevelRecord { Name: FeatureLevels.MetadataVersion }))
        {
            _notes.Add("the feature levels and first users are those that the cluster was formatted with");
            Apply(ControllerState.Bootstrap(Image, formatted).Select(versioned => versioned.Record));
        }

        if (Apply(kept) is > 0 and var count)
        {
            _notes.Add($"{count} later metadata record(s) depend on lost records and are discarded");
        }
    }

    /// <summary>Takes in the topics and partitions that only their folders tell of. For a cluster of one.</summary>
    public void Adopt(IEnumerable<FoundPartition> found) => Apply(found
        .Where(one => !_removedIds.Contains(one.TopicId))
        .GroupBy(one => one.Partition.Topic)
        .OrderBy(topic => topic.Key, StringComparer.Ordinal)
        .SelectMany(topic => AdoptTopic(topic.Key, [.. topic])));

    /// <summary>Moves epochs and producer ids past all that the lost records can have given out.</summary>
    public void SkipUsedIds(long lostCountMax, IReadOnlyList<FoundPartition> found)
    {
        var step = (int)Math.Min(lostCountMax, EpochStepMax);
        var epochs = found.ToLookup(one => (one.TopicId, one.Partition.Partition), one => one.LeaderEpoch);
        var producerId = found.Select(one => one.ProducerId).Append(Image.NextProducerId).Max()
            + lostCountMax * ControllerState.ProducerIdsPerBlock;
        List<IMetadataRecord> records = [new ProducerIdsRecord { BrokerId = -1, NextProducerId = producerId }];
        foreach (var (topic, index, partition) in Image.AllPartitions())
        {
            records.Add(PartitionRecords.ToRecord(topic.Id, index, partition with
            {
                LeaderEpoch = epochs[(topic.Id, index)].Append(partition.LeaderEpoch).Max() + step,
                PartitionEpoch = partition.PartitionEpoch + step,
            }));
        }

        Apply(records);
    }

    /// <summary>A lost record may have lengthened any topic's retention, and the older setting would delete records
    /// that were to stay.</summary>
    public void TurnOffRetention()
    {
        var topics = Image.Topics.Where(topic => !IsOwnState(topic.Name)).ToList();
        _notes.Add($"retention is turned off for {topics.Count} topic(s): set retention.ms and retention.bytes again");
        _notes.AddRange(
            from topic in topics
            from key in RetentionKeys
            where topic.Overrides.ContainsKey(key)
            select $"topic {topic.Name} had {key}={topic.Overrides[key]}");
        Apply(topics.SelectMany(_ => RetentionKeys, (topic, key) => Setting(topic.Name, key, "-1")));
        Apply(Image.Topics
            .Where(topic => IsOwnState(topic.Name) && !topic.Overrides.ContainsKey("cleanup.policy"))
            .SelectMany(
                topic => topic.Name == InternalTopics.ShareGroupState
                    ? InternalTopics.PrunedShareState
                    : [("cleanup.policy", "compact")],
                (topic, setting) => Setting(topic.Name, setting.Name, setting.Value)));
    }

    private static bool IsOwnState(string topic) => InternalTopics.IsInternal(topic) || topic == InternalTopics.Schemas;

    private static ConfigRecord Setting(string topic, string key, string value) =>
        new() { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = topic, Name = key, Value = value };

    // A transaction without an end counts, since its end may be what is lost.
    private static List<IMetadataRecord> WithoutAborted(IEnumerable<IMetadataRecord> records)
    {
        List<IMetadataRecord> kept = [];
        int? begunAt = null;
        foreach (var record in records)
        {
            if (record is AbortTransactionRecord && begunAt is { } first)
            {
                kept.RemoveRange(first, kept.Count - first);
            }

            begunAt = record switch
            {
                BeginTransactionRecord => kept.Count,
                EndTransactionRecord or AbortTransactionRecord => null,
                _ => begunAt,
            };
            kept.Add(record);
        }

        return kept;
    }

    private List<IMetadataRecord> AdoptTopic(string name, List<FoundPartition> folders)
    {
        var known = folders.Select(one => Image.FindTopic(one.TopicId)).FirstOrDefault(topic => topic?.Name == name);
        var id = known?.Id ?? folders[0].TopicId;
        var homes = folders.Where(one => one.TopicId == id)
            .ToLookup(one => one.Partition.Partition, one => one.DirectoryId);
        var count = homes.Max(home => home.Key) + 1;
        List<IMetadataRecord> records = [];
        if (known is null)
        {
            _notes.Add(
                $"topic {name} is rebuilt from its {homes.Count} folder(s) on disk, "
                + "without the settings it was created with");
            records.Add(new TopicRecord { Name = name, TopicId = id });
            // Under a default of compact, records would go that were to stay.
            records.AddRange(IsOwnState(name) ? [] : [Setting(name, "cleanup.policy", "delete")]);
            records.AddRange(_configsWithoutTopic.Where(config => config.ResourceName == name));
        }
        else if (count > known.PartitionsCount)
        {
            var noun = count == 1 ? "partition" : "partitions";
            _notes.Add($"topic {name} has {count} {noun}, according to the partition folders on disk");
        }

        for (var index = known?.PartitionsCount ?? 0; index < count; index++)
        {
            if (!homes.Contains(index))
            {
                _notes.Add($"{name}-{index} starts empty: no readable log directory of this node has its folder");
            }

            records.Add(PartitionRecords.ToRecord(id, index, new PartitionImage
            {
                Replicas = [nodeId],
                Isr = [nodeId],
                Directories = [homes[index].FirstOrDefault(DirectoryIds.Unassigned)],
                Leader = PartitionImage.NoLeader,
                LeaderEpoch = 0,
                PartitionEpoch = 0,
            }));
        }

        return records;
    }

    // Returns how many did not fit.
    private int Apply(IEnumerable<IMetadataRecord> records)
    {
        var (draft, offset, unfitCount) = (new MetadataDraft(Image), Image.LastOffset, 0);
        foreach (var record in records.SelectMany(Track))
        {
            try
            {
                draft.Apply(record, ++offset, epoch: 0);
            }
            catch (InvalidOperationException)
            {
                unfitCount++;
            }
        }

        Image = draft.ToDelta().After;
        return unfitCount;
    }

    // Gives the record, and before it what it implies: the deletion of an earlier topic of its name, or a gap among
    // the remote segments, which the leader fills from the store.
    private IEnumerable<IMetadataRecord> Track(IMetadataRecord record)
    {
        switch (record)
        {
            case TopicRecord topic:
                if (_topicIds.TryGetValue(topic.Name, out var before) && _removedIds.Add(before))
                {
                    yield return new RemoveTopicRecord { TopicId = before };
                }

                _topicIds[topic.Name] = topic.TopicId;
                break;
            case RemoteLogRecord log when RemoteRecords.SegmentsOf(log) is [var first, ..] segments:
                if (_remoteEnds.TryGetValue(KeyOf(log), out var end) && end < first.FirstOffset)
                {
                    var gap = RemoteSegment.Gap(end, first.FirstOffset, first.LeaderEpoch);
                    yield return RemoteRecords.Of(log.TopicId, new(log.FolderId, ""), log.PartitionIndex, 0, [gap], []);
                }

                _remoteEnds[KeyOf(log)] = segments[^1].EndOffset;
                break;
            case RemoteLogRecord log when log.StartOffset >= _remoteEnds.GetValueOrDefault(KeyOf(log)):
                _remoteEnds.Remove(KeyOf(log));
                break;
            case RemoveTopicRecord removed:
                _removedIds.Add(removed.TopicId);
                break;
            case ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Topic } config
                when !_topicIds.TryGetValue(config.ResourceName, out var id) || _removedIds.Contains(id):
                _configsWithoutTopic.Add(config);
                break;
        }

        yield return record;

        static (Guid, int) KeyOf(RemoteLogRecord log) => (log.FolderId, log.PartitionIndex);
    }
}
