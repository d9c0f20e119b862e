using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Metadata.Control;

/// <content>CreatePartitions.</content>
public sealed partial class ControllerState
{
    /// <summary>Adds partitions to topics. Each topic is answered for itself.</summary>
    /// <param name="options">This node's settings, which may name the racks that should lead.</param>
    /// <param name="image">The cluster.</param>
    /// <param name="topics">The topics and the counts wanted.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    /// <param name="mayChange">Asked for each topic with the partitions that it is about; false refuses it with
    /// THROTTLING_QUOTA_EXCEEDED. Null for no quota.</param>
    public static Decision<IReadOnlyList<CreatePartitionsResult>> CreatePartitions(
        ControllerOptions options,
        MetadataImage image,
        IReadOnlyList<PartitionIncrease> topics,
        bool validateOnly,
        Func<int, bool>? mayChange)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(topics);
        var records = new List<MetadataRecord>();
        var results = new List<CreatePartitionsResult>(topics.Count);
        var duplicates = FindDuplicates(topics.Select(topic => topic.Name));
        var partitionsLeft = PartitionsPerRequestMax;
        mayChange = validateOnly ? null : mayChange;
        var directories = new DirectoryPlacement(image, options.IsSlow);
        foreach (var topic in topics.DistinctBy(topic => topic.Name))
        {
            var refusal = duplicates.Contains(topic.Name)
                ? new Refusal(ErrorCode.InvalidRequest, "Duplicate topic name.")
                : TryAdd(options, image, topic, directories, mayChange, ref partitionsLeft, records);
            results.Add(new CreatePartitionsResult(
                topic.Name, refusal?.Error ?? ErrorCode.None, refusal?.Message));
        }
        return new Decision<IReadOnlyList<CreatePartitionsResult>>(validateOnly ? [] : records, results);
    }

    private static Refusal? TryAdd(
        ControllerOptions options,
        MetadataImage image,
        PartitionIncrease topic,
        DirectoryPlacement directories,
        Func<int, bool>? mayChange,
        ref int partitionsLeft,
        List<MetadataRecord> records)
    {
        if (image.FindTopic(topic.Name) is not { } existing)
        {
            return new Refusal(ErrorCode.UnknownTopicOrPartition, null);
        }
        if (topic.Count == existing.PartitionsCount)
        {
            return new Refusal(
                ErrorCode.InvalidPartitions, $"Topic already has {existing.PartitionsCount} partition(s).");
        }
        if (topic.Count < existing.PartitionsCount)
        {
            return new Refusal(
                ErrorCode.InvalidPartitions,
                $"The topic {topic.Name} currently has {existing.PartitionsCount} partition(s); {topic.Count} would "
                + "not be an increase.");
        }
        if (new PolicyCheck(options, image).OfPartitions(topic.Name, topic.Count) is { } broken)
        {
            return broken;
        }
        var added = topic.Count - existing.PartitionsCount;
        if (added > partitionsLeft)
        {
            return TooManyPartitions;
        }
        if (TryPlace(options, image, existing, added, topic.Assignments, out var replicas) is { } refusal)
        {
            return refusal;
        }
        if (mayChange?.Invoke(added) == false)
        {
            return TooFast;
        }
        partitionsLeft -= added;
        AddPartitionRecords(records, image, directories, existing.Id, existing.PartitionsCount, replicas);
        return null;
    }

    private static Refusal? TryPlace(
        ControllerOptions options,
        MetadataImage image,
        TopicImage topic,
        int added,
        IReadOnlyList<IReadOnlyList<int>>? assignments,
        out int[][] replicas)
    {
        Invariant.Check(topic.PartitionsCount > 0, "a topic has a partition");
        var replicationFactor = topic.Partitions[0].Replicas.Length;
        if (assignments is null)
        {
            var preference = options.PreferenceOf(image, topic.Overrides);
            return ReplicaPlacement.TryPlace(
                image, added, replicationFactor, topic.PartitionsCount, out replicas, preference);
        }
        replicas = [];
        if (assignments.Count != added)
        {
            return ManualAssignment.Refuse(
                $"Attempted to add {added} additional partition(s), but only {assignments.Count} assignment(s) were "
                + "specified.");
        }
        var placed = new int[added][];
        for (var i = 0; i < added; i++)
        {
            var index = topic.PartitionsCount + i;
            if (CheckAssignment(image, index, assignments[i], replicationFactor) is { } refusal)
            {
                return refusal;
            }
            placed[i] = [.. assignments[i]];
        }
        replicas = placed;
        return null;
    }
}
