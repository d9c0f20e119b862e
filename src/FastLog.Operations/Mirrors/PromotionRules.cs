using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Says what stands in the way of a promotion; null where nothing does. It asks nobody.</summary>
internal static class PromotionRules
{
    /// <summary>What waiting does not mend.</summary>
    public static string? Refusal(MirrorDescription mirror, List<MirroredTopic> topics) =>
        mirror.IsPaused ? $"mirror {mirror.Name} is paused: resume it first"
        : topics.SelectMany(topic => topic.Partitions).FirstOrDefault(one => one.State == MirrorState.Failed)
            is { } failed
                ? $"mirroring of {failed.Partition} has failed, so only a failover can "
                    + $"make it writable: {failed.Problem}"
        : null;

    public static string? Obstacle(MirroredTopic topic, MirrorView view) =>
        !view.HasSource(topic)
            ? $"topic {topic.Name} is not visible in the source cluster, or was deleted and recreated there"
        : view.SourceTopics[topic.Name].Partitions.Count > topic.Partitions.Count
            ? $"topic {topic.Name} has new partitions at the source"
        : view.SourceTopics[topic.Name].Partitions.Count < topic.Partitions.Count
            ? $"topic {topic.Name} has more partitions here than at the source: add them there too, or delete the "
                + "topic here so that the mirror copies it again"
        : null;

    /// <summary>Judges by the source's end as it is now and as it was a look before, never by a noted lag.</summary>
    public static string? Obstacle(MirroredPartition copy, long sourceEnd, long sourceEndBefore) => copy switch
    {
        _ when sourceEnd > sourceEndBefore => $"{copy.Partition} is still written to at the source: stop its producers",
        not { State: MirrorState.Mirroring, EndOffset: not null } =>
            $"{copy.Partition} is not being mirrored: {copy.Problem ?? "it has not reached the source yet"}",
        _ when copy.EndOffset != sourceEnd =>
            $"{copy.Partition} ends at offset {copy.EndOffset} here, and at {sourceEnd} at the source",
        _ when copy.LastStableOffset != sourceEnd =>
            $"{copy.Partition} has an open transaction from offset {copy.LastStableOffset} on",
        _ => null,
    };

    /// <summary>With too few replicas in sync, a switch would stop the copying and not open the partition.</summary>
    public static string? Obstacle(TopicMetadata topic, IReadOnlyList<ConfigEntry> configs)
    {
        var countMin = TopicRules.NumberOf(TopicRules.ValueOf(configs, TopicRules.MinInSync)) ?? 1;
        return topic.Partitions.Where(one => one.Isr.Count < Math.Min(countMin, one.Replicas.Count))
            .Select(one => $"{topic.Name}-{one.Index} has fewer in-sync replicas here than {TopicRules.MinInSync}: "
                + "start the brokers that are down")
            .FirstOrDefault();
    }

    /// <summary>Retention or an operator may have deleted records here that a group has yet to read.</summary>
    public static string? Obstacle(
        GroupPositions group,
        Dictionary<TopicAndPartition, long> starts,
        Dictionary<TopicAndPartition, long> sourceStarts) => group.Offsets
        .Where(pair => sourceStarts.TryGetValue(pair.Key, out var sourceStart)
            && Math.Max(pair.Value.Offset, sourceStart) < starts.GetValueOrDefault(pair.Key))
        .Select(pair => $"group {group.Id} has yet to read {pair.Key} below offset {starts[pair.Key]}, which is "
            + "deleted here: let it read on at the source, or name it in --ignore-group")
        .FirstOrDefault();

    /// <summary>Members may have read more than they have committed. In a rebalance only their offsets tell what they
    /// read.</summary>
    public static string? Obstacle(GroupDescription group, bool hasOffsets, HashSet<string> topics)
    {
        var assigned = group.Members.SelectMany(member => member.Assignment).ToList();
        var isSettled = assigned.Count > 0 && group.State == "Stable";
        var reads = assigned.Exists(partition => topics.Contains(partition.Topic)) || (hasOffsets && !isSettled);
        return reads && group.Members is [var first, ..]
            ? $"group {group.GroupId} still reads at the source ({first.ClientId} on {first.Host.TrimStart('/')}): "
                + "stop its consumers, or name it in --ignore-group"
            : null;
    }
}
