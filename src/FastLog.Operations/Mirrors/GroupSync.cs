using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>What copying the offsets of groups has come to.</summary>
/// <param name="Problems">Why those of some groups could not be copied.</param>
/// <param name="Moved">The groups that got other offsets.</param>
/// <param name="Kept">The groups that keep other offsets than at the source, because they have read here.</param>
internal sealed record GroupOutcome(List<string> Problems, List<string> Moved, List<string> Kept);

/// <summary>Lets the offsets of groups follow the source, whether or not they have members there.</summary>
/// <param name="link">The clusters.</param>
/// <param name="isCopying">Whether a topic is still copied. It is asked right before each commit.</param>
internal sealed class GroupSync(MirrorLink link, Func<string, bool> isCopying)
{
    // What each group had at the source when it was last copied.
    private readonly ConcurrentDictionary<string, GroupPositions> _before = [];

    /// <summary>The offsets that all groups of a cluster have in some topics, sorted by group.</summary>
    public static async Task<(List<GroupPositions> Groups, List<string> Problems)> ReadAsync(
        AdminClient admin,
        IEnumerable<GroupListing> groups,
        HashSet<string> topics,
        bool isStable,
        CancellationToken cancellationToken)
    {
        ConcurrentBag<GroupPositions> found = [];
        var problems = await MirrorLink.ForEachAsync(groups, ReadOneAsync, cancellationToken).ConfigureAwait(false);
        return ([.. found.OrderBy(group => group.Id, StringComparer.Ordinal)], problems);

        async Task ReadOneAsync(GroupListing group)
        {
            var all = await GroupPositions.ReadAsync(admin, group, isStable, cancellationToken).ConfigureAwait(false);
            found.Add(new(group, all.Offsets.Where(pair => topics.Contains(pair.Key.Topic)).ToDictionary()));
        }
    }

    /// <summary>Moves the groups back that are beyond some ends or further than at the source.</summary>
    /// <returns>The problems.</returns>
    public static async Task<List<string>> MoveBackAsync(
        AdminClient admin,
        Dictionary<TopicAndPartition, long> ends,
        List<GroupPositions> source,
        CancellationToken cancellationToken)
    {
        var listed = await admin.ListGroupsAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var (groups, problems) = await ReadAsync(
            admin, listed, [.. ends.Keys.Select(partition => partition.Topic)], isStable: false, cancellationToken)
            .ConfigureAwait(false);
        problems.AddRange(await MirrorLink.ForEachAsync(groups, MoveAsync, cancellationToken).ConfigureAwait(false));
        return problems;

        async Task MoveAsync(GroupPositions group)
        {
            var there = source.Find(one => one.Id == group.Id);

            // A share group may have acknowledged records beyond its start, and forgets that when the start is set.
            var back = group.Offsets.Keys.Where(ends.ContainsKey)
                .Select(one => (Partition: one, Max: Math.Min(ends[one], there?.Find(one)?.Offset ?? long.MaxValue)))
                .Where(bound => group.Offsets[bound.Partition].Offset > (group.IsShare ? -1 : bound.Max))
                .ToDictionary(
                    bound => bound.Partition,
                    bound => new OffsetAndMetadata(Math.Min(bound.Max, group.Offsets[bound.Partition].Offset)));
            if (!await (group with { Offsets = back }).TryWriteAsync(admin, cancellationToken).ConfigureAwait(false))
            {
                throw new KafkaException(
                    ErrorCode.NonEmptyGroup, $"group {group.Id} must be moved back: stop its members here");
            }
        }
    }

    /// <summary>Copies the offsets of all groups once, notes who is held back, and returns the problems.</summary>
    public async Task<List<string>> FollowAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var listed = view.Settings.Groups
            ? await link.Source.ListGroupsAsync(cancellationToken: cancellationToken).ConfigureAwait(false)
            : [];
        if (listed.Count == 0)
        {
            return [];
        }

        var topics = view.Mirror.Topics.Where(topic => topic.IsCopying && view.HasSource(topic));
        var (groups, problems) = await ReadAsync(
            link.Source, listed, [.. topics.Select(topic => topic.Name)], isStable: false, cancellationToken)
            .ConfigureAwait(false);

        // The ends are asked for after the offsets, or every busy group would seem to be ahead of the copy.
        var mirror = await link.Here.DescribeMirrorAsync(link.Name, cancellationToken).ConfigureAwait(false);
        var ends = EndsOf(mirror);
        var outcome = await CopyAsync(groups, mirror, cancellationToken).ConfigureAwait(false);
        var noted = MirrorNotes.HeldBack.Of(mirror);
        var notes = groups
            .SelectMany(group => group.Offsets.GroupBy(pair => $"{pair.Key.Topic}/{group.Id}"))
            .Where(read => read.All(pair => ends.ContainsKey(pair.Key)))
            .Select(read => (read.Key, IsHeld: read.Any(pair => pair.Value.Offset > ends[pair.Key])))
            .Where(read => read.IsHeld != noted.ContainsKey(read.Key) && isCopying(read.Key.Split('/')[0]))
            .Select(read => MirrorNotes.HeldBack.Set(read.Key, read.IsHeld ? "" : null));
        await link.NoteAsync(notes, cancellationToken).ConfigureAwait(false);
        return [.. problems, .. outcome.Problems];
    }

    /// <summary>Commits here what groups have at the source.</summary>
    public async Task<GroupOutcome> CopyAsync(
        List<GroupPositions> groups, MirrorDescription mirror, CancellationToken cancellationToken)
    {
        foreach (var gone in _before.Keys.Except(groups.Select(group => group.Id)))
        {
            _before.TryRemove(gone, out _);
        }

        var ends = EndsOf(mirror);
        var known = (await link.Here.ListGroupsAsync(cancellationToken: cancellationToken).ConfigureAwait(false))
            .ToDictionary(group => group.GroupId);
        ConcurrentBag<string> moved = [], kept = [];
        var problems = await MirrorLink
            .ForEachAsync(groups.Where(group => group.Offsets.Count > 0), CopyOneAsync, cancellationToken)
            .ConfigureAwait(false);
        return new GroupOutcome(problems, [.. moved], [.. kept.Order(StringComparer.Ordinal)]);

        async Task CopyOneAsync(GroupPositions source)
        {
            var here = await ReadAgainAsync(link.Here, source).ConfigureAwait(false);
            var commit = Plan(source, here);
            if (commit.Offsets.Any(pair => pair.Value.Offset < here.Find(pair.Key)?.Offset))
            {
                // A promotion may have copied newer offsets since these were read.
                var newest = await ReadAgainAsync(link.Source, source).ConfigureAwait(false);
                var offsets = newest.Offsets.IntersectBy(source.Offsets.Keys, pair => pair.Key).ToDictionary();
                source = source with { Offsets = offsets };
                commit = Plan(source, here);
            }

            var isWritten = await commit.TryWriteAsync(link.Here, cancellationToken).ConfigureAwait(false);
            var copied = source.Offsets.Where(pair => ends.ContainsKey(pair.Key))
                .UnionBy(_before.GetValueOrDefault(source.Id)?.Offsets.AsEnumerable() ?? [], pair => pair.Key);
            _before[source.Id] = source with { Offsets = copied.ToDictionary() };
            if (isWritten && commit.Offsets.Count > 0)
            {
                moved.Add(source.Id);
            }
            else if (source.Offsets.Any(pair => pair.Value.Offset != here.Find(pair.Key)?.Offset))
            {
                kept.Add(source.Id);
            }
        }

        Task<GroupPositions> ReadAgainAsync(AdminClient admin, GroupPositions group) =>
            GroupPositions.ReadAsync(admin, group.Group, isStable: false, cancellationToken);

        GroupPositions Plan(GroupPositions source, GroupPositions here)
        {
            var before = _before.GetValueOrDefault(source.Id);
            var hasRunHere = known.GetValueOrDefault(source.Id) is { ProtocolType.Length: > 0 };
            Dictionary<TopicAndPartition, OffsetAndMetadata> offsets = [];
            foreach (var (partition, offset) in source.Offsets)
            {
                if (ends.TryGetValue(partition, out var end) && isCopying(partition.Topic) && OffsetRules.Next(
                    offset, before?.Find(partition)?.Offset, here.Find(partition), end, hasRunHere) is { } next)
                {
                    offsets[partition] = next;
                }
            }

            foreach (var added in OffsetRules.UnseenPartitions(source, here, ends.Keys))
            {
                if (isCopying(added.Topic))
                {
                    offsets[added] = new OffsetAndMetadata(0);
                }
            }

            return source with { Offsets = offsets };
        }
    }

    // Only a partition that copies is known to have the source's records at the source's offsets.
    private static Dictionary<TopicAndPartition, long> EndsOf(MirrorDescription mirror) => mirror.Topics
        .SelectMany(topic => topic.Partitions)
        .Where(partition => partition is { State: MirrorState.Mirroring, EndOffset: not null })
        .ToDictionary(partition => partition.Partition, partition => partition.EndOffset!.Value);
}
