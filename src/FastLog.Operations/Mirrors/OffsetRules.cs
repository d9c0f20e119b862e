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

    /// <summary>The offsets of a group that lie outside of their logs, each moved to the nearer end.</summary>
    public static GroupPositions Within(
        GroupPositions here, Dictionary<TopicAndPartition, long> starts, Dictionary<TopicAndPartition, long> ends)
    {
        var moved =
            from pair in here.Offsets
            where ends.ContainsKey(pair.Key)
            let offset = Math.Min(Math.Max(pair.Value.Offset, starts[pair.Key]), ends[pair.Key])
            where offset != pair.Value.Offset
            select (pair.Key, new OffsetAndMetadata(offset, Metadata: pair.Value.Metadata));
        return here with { Offsets = moved.ToDictionary() };
    }

    /// <summary>How a group differs; null if it does not.</summary>
    /// <param name="source">Its offsets at the source.</param>
    /// <param name="here">Those here.</param>
    /// <param name="commit">Those that it is to get here.</param>
    /// <param name="hasMembers">Whether it has members here, which are left alone: see <see cref="Blocked"/>.
    /// </param>
    public static Difference? Compare(
        GroupPositions source, GroupPositions here, GroupPositions commit, bool hasMembers)
    {
        var isOpen = commit.Offsets.Count > 0 && !hasMembers;
        var others = isOpen ? commit.Offsets : source.Offsets.Where(pair => pair.Value.Offset != OffsetIn(pair.Key));
        return others.Select(pair => DifferenceIn(pair.Key, (source.Find(pair.Key) ?? pair.Value).Offset))
            .FirstOrDefault();

        Difference DifferenceIn(TopicAndPartition partition, long there)
        {
            var text = $"group {source.Id} has offset {OffsetIn(partition)} in {partition} here, and {there} at the "
                + "source";

            // The key has all offsets here, because the first partition that differs can change with the source.
            var key = $"group {source.Id} {string.Join(' ', GroupNote.DigestsOf(here).Values.Order())}";
            return isOpen ? new(text) { Key = key }
                : hasMembers || OffsetIn(partition) > there
                    ? new(
                        $"{text}: it has read here, in this cluster, so the mirror does not overwrite its offsets",
                        DifferenceKind.Notice)
                    {
                        Key = $"group {source.Id}",
                    }
                : new(
                    $"{text}: the group has consumed records at the source that are not mirrored yet",
                    DifferenceKind.Notice)
                {
                    Key = key,
                };
        }

        long OffsetIn(TopicAndPartition partition) => here.Find(partition)?.Offset ?? -1;
    }

    /// <summary>The topics of a commit that a group's members here keep out, although they are not known to read
    /// them.</summary>
    public static HashSet<string> WaitingTopics(GroupPositions commit, GroupDescription? group) =>
        group is not null
            ? [.. commit.Offsets.Keys.Select(partition => partition.Topic)
                .Except(group.Members.SelectMany(member => member.Assignment, (_, partition) => partition.Topic))]
            : [];

    /// <summary>The difference of a group that would repeat or skip records after a switch, because a coordinator takes
    /// no offsets from outside while the group has members; null for any other.</summary>
    /// <param name="here">Its offsets here.</param>
    /// <param name="commit">Those that it is to get.</param>
    /// <param name="group">Its description here; null if it had no members.</param>
    public static Difference? Blocked(GroupPositions here, GroupPositions commit, GroupDescription? group)
    {
        var waiting = WaitingTopics(commit, group);
        var blocked =
            from pair in commit.Offsets
            let offset = here.Find(pair.Key)?.Offset ?? -1
            where @group is not null && (offset < pair.Value.Offset || waiting.Contains(pair.Key.Topic))
            select new Difference(
                $"group {here.Id} has offset {offset} in {pair.Key} here, and should have {pair.Value.Offset}: stop "
                + "its members in this cluster for a moment, so that its offsets can be copied")
            {
                Key = $"group {here.Id} is blocked",
            };
        return blocked.FirstOrDefault();
    }

    /// <summary>The notice of an offset that the source lacks; null if there is none. The mirror itself starts a share
    /// group at 0 in its <see cref="UnseenPartitions"/>.</summary>
    public static Difference? OnlyHere(GroupPositions source, GroupPositions here) => here.Offsets
        .Where(pair => source.Find(pair.Key) is null && (!here.IsShare || pair.Value.Offset > 0))
        .Select(pair => new Difference(
            $"group {here.Id} has an offset in {pair.Key} only here: delete it unless the group is to go on from there",
            DifferenceKind.Notice))
        .FirstOrDefault();

    /// <summary>The difference of a group that is a share group on one side only.</summary>
    public static Difference OtherType(GroupPositions source) => new(
        $"group {source.Id} is a share group only {(source.IsShare ? "at the source" : "here")}: stop its members "
        + $"here, and run 'fastlog {(source.IsShare ? "group" : "share")} delete' for it in this cluster");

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
