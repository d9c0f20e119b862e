using FastLog.Configs;
using FastLog.Configs.Spelling;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Metadata.Control;

/// <content>CreateTopics.</content>
public sealed partial class ControllerState
{
    private static readonly Refusal TooManyPartitions = new(
        ErrorCode.PolicyViolation,
        $"Excessively large number of partitions per request. The limit is {PartitionsPerRequestMax}.");

    /// <summary>Makes topics. Each is answered for itself: one refused does not keep the others from being
    /// made.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="topics">The topics.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    /// <param name="mayChange">Asked for each topic with the partitions that it is about; false refuses it with
    /// THROTTLING_QUOTA_EXCEEDED. Null for no quota.</param>
    /// <param name="expectedBrokersCount">How many brokers a cluster that is still forming is expected to get.</param>
    public Decision<IReadOnlyList<CreateTopicResult>> CreateTopics(
        MetadataImage image,
        IReadOnlyList<NewTopic> topics,
        bool validateOnly,
        Func<int, bool>? mayChange = null,
        int expectedBrokersCount = 0)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(topics);
        var records = new List<MetadataRecord>();
        var results = new List<CreateTopicResult>(topics.Count);
        var duplicates = FindDuplicates(topics.Select(topic => topic.Name));
        var names = new TakenNames(image);
        var directories = new DirectoryPlacement(image, _options.IsSlow);
        var defaults = new ReplicaDefaults(_options, image);
        var partitionsLeft = PartitionsPerRequestMax;
        mayChange = validateOnly ? null : mayChange;
        foreach (var topic in topics.DistinctBy(topic => topic.Name))
        {
            CreateTopicResult? made = null;
            var refusal = duplicates.Contains(topic.Name)
                ? new Refusal(ErrorCode.InvalidRequest, "Duplicate topic name.")
                : CheckFormed(image, topic, defaults, expectedBrokersCount)
                    ?? TryMake(
                        image, topic, names, directories, defaults, mayChange, ref partitionsLeft, records, out made);
            results.Add(refusal is null
                ? made!
                : new CreateTopicResult { Name = topic.Name, Error = refusal.Error, Message = refusal.Message });
        }
        return new Decision<IReadOnlyList<CreateTopicResult>>(validateOnly ? [] : records, results);
    }

    // The first brokers of a new cluster must not keep its first topics alone. Clients ask again after this error.
    private static Refusal? CheckFormed(
        MetadataImage image, NewTopic topic, ReplicaDefaults defaults, int expectedBrokersCount)
    {
        var needed = Math.Min(expectedBrokersCount, defaults.FactorWanted(topic));
        return image.Brokers.Length < needed
            && image.FindTopic(topic.Name) is null
            && image.Topics.All(known => SystemTopic.Find(known.Name) is not null)
                ? new Refusal(
                    ErrorCode.LeaderNotAvailable,
                    $"The cluster is still forming: the topic is to have {needed} replicas, and "
                    + $"{image.Brokers.Length} broker(s) have registered so far. Start the others, or give the topic "
                    + "a replication factor.")
                : null;
    }

    private Refusal? TryMake(
        MetadataImage image,
        NewTopic topic,
        TakenNames names,
        DirectoryPlacement directories,
        ReplicaDefaults defaults,
        Func<int, bool>? mayChange,
        ref int partitionsLeft,
        List<MetadataRecord> records,
        out CreateTopicResult? made)
    {
        made = null;
        var overrides = new Dictionary<string, string>(StringComparer.Ordinal);
        int[][] replicas = [];
        var refusal = CheckRestored(image, topic, records)
            ?? names.Check(topic.Name)
            ?? CheckConfigs(image, topic, overrides)
            ?? CheckRestoredIsTiered(topic, overrides)
            ?? TryPlace(image, topic, defaults, _options.PreferenceOf(image, overrides), partitionsLeft, out replicas);
        if (refusal is not null)
        {
            return refusal;
        }
        var hasUsualFactor = replicas[0].Length >= ReplicaDefaults.UsualFactor;
        // Brokers ask for a minimum of 1 by themselves only for a topic with fewer replicas.
        var isChosen = hasUsualFactor && overrides.GetValueOrDefault(ReplicaKeys.Minimum) == "1";
        var resource = new ConfigResource(ConfigResourceType.Topic, topic.Name);
        var hasDefaultMinimum = !overrides.ContainsKey(ReplicaKeys.Minimum) && !MayHaveDefaultMinimum(resource);
        if (hasUsualFactor && defaults.MinimumOf(topic.Name) is { } minimum)
        {
            overrides.TryAdd(ReplicaKeys.Minimum, minimum);
        }
        if (new PolicyCheck(_options, image).OfNewTopic(topic.Name, replicas.Length, replicas[0].Length, overrides)
            is { } broken)
        {
            return broken;
        }
        // Whoever needs a coordinators' topic first does not make it for himself.
        if (!InternalTopics.IsInternal(topic.Name) && mayChange?.Invoke(replicas.Length) == false)
        {
            return TooFast;
        }
        partitionsLeft -= replicas.Length;
        names.Take(topic.Name);
        var id = _newId();
        Invariant.Check(image.FindTopic(id) is null, "a new topic id is used by no topic");
        records.Add(RecordVersions.Versioned(new TopicRecord
        {
            Name = topic.Name,
            TopicId = id,
            HasDefaultFactor = defaults.IsFactorOpen(topic),
            HasDefaultMinimum = hasDefaultMinimum,
        }));
        foreach (var (name, value) in overrides)
        {
            var record = Record(resource, name, value);
            record.IsChosen = isChosen && name == ReplicaKeys.Minimum && MayHaveDefaultMinimum(resource);
            record.IsDefault = hasDefaultMinimum && name == ReplicaKeys.Minimum;
            records.Add(RecordVersions.Versioned(record));
        }
        AddPartitionRecords(records, image, directories, id, firstIndex: 0, replicas, topic.Restored?.LeaderEpoch ?? 0);
        if (topic.Restored is { } restored)
        {
            AddRestored(records, image, topic.Name, id, restored);
        }
        else
        {
            FollowTiering(records, image, topic.Name, id, overrides);
        }
        made = new CreateTopicResult
        {
            Name = topic.Name,
            TopicId = id,
            PartitionsCount = replicas.Length,
            ReplicationFactor = replicas[0].Length,
            Overrides = overrides,
            HasDefaultMinimum = hasDefaultMinimum,
        };
        return null;
    }

    private Refusal? CheckConfigs(MetadataImage image, NewTopic topic, Dictionary<string, string> overrides)
    {
        var nulls = new List<string>();
        foreach (var (name, value) in topic.Configs)
        {
            if (value is null)
            {
                nulls.Add(name);
            }
            else
            {
                overrides[name] = KafkaReadBack.ToStore(TopicConfigDefinitions.Catalog, name, value);
            }
        }
        if (nulls.Count > 0)
        {
            return new Refusal(
                ErrorCode.InvalidConfig, "Null value not supported for topic configs: " + string.Join(',', nulls));
        }
        return overrides.Count > 0
            && (_options.CheckTopicConfigs(image, overrides) ?? WhyNoTiering(image, topic.Name, overrides)) is { } fault
            ? new Refusal(ErrorCode.InvalidConfig, fault)
            : null;
    }

    private Refusal? TryPlace(
        MetadataImage image,
        NewTopic topic,
        ReplicaDefaults defaults,
        LeaderPreference? preference,
        int partitionsMax,
        out int[][] replicas)
    {
        replicas = [];
        if (topic.Assignments.Count > 0)
        {
            return topic.Assignments.Count > partitionsMax
                ? TooManyPartitions
                : TryTakeAssignments(image, topic, out replicas);
        }
        if (topic.ReplicationFactor is 0 or < -1)
        {
            return new Refusal(
                ErrorCode.InvalidReplicationFactor,
                "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        if (topic.PartitionsCount is 0 or < -1)
        {
            return new Refusal(
                ErrorCode.InvalidPartitions, "Number of partitions was set to an invalid non-positive value.");
        }
        var partitionsCount = topic.PartitionsCount == -1 ? _options.NumPartitions : topic.PartitionsCount;
        var replicationFactor = topic.ReplicationFactor == -1 ? defaults.Factor : topic.ReplicationFactor;
        return partitionsCount > partitionsMax
            ? TooManyPartitions
            : ReplicaPlacement.TryPlace(
                image, partitionsCount, replicationFactor, image.TopicsCount, out replicas, preference);
    }

    private static Refusal? TryTakeAssignments(MetadataImage image, NewTopic topic, out int[][] replicas)
    {
        replicas = [];
        if (topic.ReplicationFactor != -1)
        {
            return new Refusal(
                ErrorCode.InvalidRequest,
                "A manual partition assignment was specified, but replication factor was not set to -1.");
        }
        if (topic.PartitionsCount != -1)
        {
            return new Refusal(
                ErrorCode.InvalidRequest,
                "A manual partition assignment was specified, but numPartitions was not set to -1.");
        }
        var placed = new int[topic.Assignments.Count][];
        foreach (var (index, brokerIds) in topic.Assignments)
        {
            if ((uint)index >= (uint)placed.Length)
            {
                return ManualAssignment.Refuse("partitions should be a consecutive 0-based integer sequence");
            }
            if (placed[index] is not null)
            {
                return ManualAssignment.Refuse($"Found multiple manual partition assignments for partition {index}");
            }
            if (CheckAssignment(image, index, brokerIds, topic.Assignments[0].BrokerIds.Count) is { } refusal)
            {
                return refusal;
            }
            placed[index] = [.. brokerIds];
        }
        replicas = placed;
        return null;
    }

    private static Refusal? CheckAssignment(
        MetadataImage image, int index, IReadOnlyList<int> brokerIds, int replicationFactor)
    {
        if ((ManualAssignment.Check(image, brokerIds, replicationFactor)
            ?? ManualAssignment.CheckCordons(image, brokerIds)) is { } refusal)
        {
            return refusal;
        }
        return brokerIds.Any(id => image.FindBroker(id) is { IsActive: true })
            ? null
            : ManualAssignment.Refuse(
                $"All brokers specified in the manual partition assignment for partition {index} are fenced or in "
                + "controlled shutdown.");
    }
}
