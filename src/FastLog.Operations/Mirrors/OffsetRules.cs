using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>Decides where a group stands in the copy of a partition. It asks nobody.</summary>
internal static class OffsetRules
{
    /// <summary>What to commit here; null for nothing.</summary>
    /// <param name="source">What the group has committed at the source.</param>
    /// <param name="before">What it had there at the look before, if there was one.</param>
    /// <param name="here">What it has here.</param>
    /// <param name="endOffset">The end of the copy. Beyond it, the group would skip what a failover appends.</param>
    /// <param name="hasMovedHere">Without such a look: whether its note says that it has moved here.</param>
    public static OffsetAndMetadata? Next(
        OffsetAndMetadata source, long? before, OffsetAndMetadata? here, long endOffset, bool hasMovedHere)
    {
        // The source's leader epochs mean nothing here.
        var wanted = new OffsetAndMetadata(Math.Min(source.Offset, endOffset), Metadata: source.Metadata);
        if (here is not { } known || known.Offset < wanted.Offset)
        {
            return wanted;
        }

        // A group that is further here was either reset at the source, or has moved here and read on.
        var livesAtSource = before is null ? !hasMovedHere : before != source.Offset;
        var differs = known.Offset > source.Offset
            || (known.Offset == wanted.Offset && known.Metadata != wanted.Metadata);
        return livesAtSource && differs ? wanted : null;
    }

    /// <summary>The partitions that were added to a share group's topics since it last ran. The source would give it
    /// all their records, but here they may be as old as their topics.</summary>
    public static IEnumerable<TopicAndPartition> UnseenPartitions(
        GroupPositions source, GroupPositions here, IEnumerable<TopicAndPartition> copied)
    {
        var topics = source.Offsets.Keys.Select(partition => partition.Topic).ToHashSet();
        return (source.IsShare ? copied.Except(source.Unbegun) : []).Where(
            one => topics.Contains(one.Topic) && source.Find(one) is null && here.Find(one) is not { Offset: >= 0 });
    }
}
