using FastLog.Platform.Memory;

namespace FastLog.Coordination;

/// <summary>The committed offsets of a shard: by group, topic and partition.</summary>
public sealed class OffsetTable
{
    private readonly Dictionary<string, GroupOffsets> _groups = new(StringComparer.Ordinal);

    /// <summary>The groups that have offsets.</summary>
    public IReadOnlyDictionary<string, GroupOffsets> Groups => _groups;

    /// <summary>How many offsets there are, of all groups.</summary>
    public int Count { get; private set; }

    /// <summary>How many offsets were put here, those of the log that was loaded among them.</summary>
    public long CommitsCount { get; private set; }

    /// <summary>What they take of the heap.</summary>
    public StateTally Tally { get; } = new();

    /// <summary>The offsets of a group, or null if it has none.</summary>
    /// <param name="groupId">The group.</param>
    public GroupOffsets? Find(string groupId) => _groups.GetValueOrDefault(groupId);

    /// <summary>The offset of a partition, or null.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public CommittedOffset? Find(string groupId, string topic, int partition) =>
        Find(groupId)?.Find(topic, partition);

    internal void Put(string groupId, string topic, int partition, CommittedOffset offset)
    {
        if (!_groups.TryGetValue(groupId, out var offsets))
        {
            _groups[groupId] = offsets = new GroupOffsets();
        }

        CommitsCount++;
        var bytesBefore = offsets.Bytes;
        Count += offsets.Put(topic, partition, offset) ? 1 : 0;
        Tally.Add(groupId, offsets.Bytes - bytesBefore);
    }

    internal void Remove(string groupId, string topic, int partition)
    {
        if (Find(groupId) is { Bytes: var bytesBefore } offsets && offsets.Remove(topic, partition))
        {
            Count--;
            Tally.Add(groupId, offsets.Bytes - bytesBefore);
            if (offsets.Topics.Count == 0)
            {
                _groups.Remove(groupId);
            }
        }
    }
}

/// <summary>The committed offsets of one group.</summary>
public sealed class GroupOffsets
{
    private readonly Dictionary<string, SortedDictionary<int, CommittedOffset>> _topics = new(StringComparer.Ordinal);

    /// <summary>By topic and partition; no topic is without a partition.</summary>
    public IReadOnlyDictionary<string, SortedDictionary<int, CommittedOffset>> Topics => _topics;

    /// <summary>No offset here has a higher <see cref="CommittedOffset.TopicsVersion"/>.</summary>
    public long TopicsVersionMax { get; private set; } = -1;

    /// <summary>The same without the offsets that are kept of deleted topics.</summary>
    public IEnumerable<KeyValuePair<string, SortedDictionary<int, CommittedOffset>>> ShownTopics =>
        _topics.Where(topic => !OffsetProtocol.IsKeptName(topic.Key));

    /// <summary>The <see cref="IGroupTopics.Version"/> in which no offset has to move; -1 when that is not known.
    /// </summary>
    internal long SettledVersion { get; set; } = -1;

    /// <summary>What they take of the heap.</summary>
    internal long Bytes { get; private set; }

    /// <summary>The offset of a partition, or null.</summary>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public CommittedOffset? Find(string topic, int partition) =>
        _topics.TryGetValue(topic, out var partitions) && partitions.TryGetValue(partition, out var found) ? found : null;

    internal bool Put(string topic, int partition, CommittedOffset offset)
    {
        if (!_topics.TryGetValue(topic, out var partitions))
        {
            _topics[topic] = partitions = [];
            Bytes += StateCosts.OfOffsetsTopic(topic);
        }

        TopicsVersionMax = Math.Max(TopicsVersionMax, offset.TopicsVersion);
        // A transaction may commit an offset after its topic was deleted.
        SettledVersion = offset.TopicsVersion == SettledVersion ? SettledVersion : -1;
        var isNew = !partitions.TryGetValue(partition, out var before);
        partitions[partition] = offset;
        Bytes += StateCosts.OfOffset(offset.Metadata) - (isNew ? 0 : StateCosts.OfOffset(before!.Metadata));
        return isNew;
    }

    internal bool Remove(string topic, int partition)
    {
        if (!_topics.TryGetValue(topic, out var partitions) || !partitions.Remove(partition, out var removed))
        {
            return false;
        }

        Bytes -= StateCosts.OfOffset(removed.Metadata);
        if (partitions.Count == 0)
        {
            _topics.Remove(topic);
            Bytes -= StateCosts.OfOffsetsTopic(topic);
        }

        return true;
    }
}

/// <summary>What a group has committed for a partition.</summary>
/// <param name="Offset">The next offset to consume.</param>
/// <param name="LeaderEpoch">Leader epoch of the record before it, -1 if unknown (KIP-320).</param>
/// <param name="Metadata">The consumer's own text.</param>
/// <param name="CommitTimestampMs">When it was committed, in milliseconds since 1970.</param>
/// <param name="ExpireTimestampMs">When it expires whatever its group does; -1 for as its group does. Only old clients set it.</param>
public sealed record CommittedOffset(
    long Offset, int LeaderEpoch, string Metadata, long CommitTimestampMs, long ExpireTimestampMs)
{
    /// <summary>The topic that it was committed to; empty in records that do not say.</summary>
    public Guid TopicId { get; init; }

    /// <summary>A <see cref="IGroupTopics.Version"/> in which that topic existed; -1 when it is not known.</summary>
    public long TopicsVersion { get; init; } = -1;
}
