using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Puts every group within the logs of topics that are switched. The start of a copy follows the source
/// at once and offsets only with the next sync, so a group can stand below it. Its consumers would then reset, by
/// default to the end, and skip all that they had not read.</summary>
internal static class GroupBounds
{
    // A failover must not wait long for a coordinator that is down.
    private static readonly TimeSpan RaiseTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>Moves groups forward before their topics open, for the consumers that start at that moment. Whatever
    /// fails is left to <see cref="EnforceAsync"/>, which follows the switch.</summary>
    public static async Task<List<MovedGroup>> RaiseAsync(
        AdminClient here, HashSet<string> topics, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RaiseTimeMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return (await MoveAllAsync(here, topics, movesBack: false, either.Token).ConfigureAwait(false)).Forward;
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return [];
        }
    }

    /// <returns>The groups that were moved forward and back, and why others could not be checked or moved.</returns>
    public static Task<(List<MovedGroup> Forward, List<MovedGroup> Back, List<string> Problems)> EnforceAsync(
        AdminClient here, HashSet<string> topics, CancellationToken cancellationToken) =>
        MoveAllAsync(here, topics, movesBack: true, cancellationToken);

    /// <summary>Moves the groups back that are beyond some ends or further than at the source.</summary>
    /// <returns>The problems.</returns>
    public static async Task<List<string>> MoveBackAsync(
        AdminClient admin,
        Dictionary<TopicAndPartition, long> ends,
        List<GroupPositions> source,
        CancellationToken cancellationToken)
    {
        var listed = await GroupDirectory.ListAsync(admin, cancellationToken).ConfigureAwait(false);
        var (groups, problems) = await listed
            .ReadAsync(listed.Groups, [.. ends.Keys.Select(partition => partition.Topic)], cancellationToken)
            .ConfigureAwait(false);
        problems.AddRange(
            await listed.ForEachAsync(groups, group => group.Id, MoveAsync, cancellationToken).ConfigureAwait(false));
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
                    ErrorCode.NonEmptyGroup,
                    $"the offsets of group {group.Id} must be rewound: stop its consumers in this cluster");
            }
        }
    }

    private static async Task<(List<MovedGroup> Forward, List<MovedGroup> Back, List<string> Problems)> MoveAllAsync(
        AdminClient here, HashSet<string> topics, bool movesBack, CancellationToken cancellationToken)
    {
        // A share group begins at the start of the log by itself.
        var listed = await GroupDirectory.ListAsync(here, cancellationToken).ConfigureAwait(false);
        var (groups, problems) = await listed
            .ReadAsync(listed.Groups.Where(group => group.Type != GroupPositions.ShareType), topics, cancellationToken)
            .ConfigureAwait(false);

        // The ends are asked for after the offsets, or a group that reads on would seem to be beyond them.
        var survey = new OffsetSurvey(here, groups.SelectMany(group => group.Offsets.Keys).Distinct());
        var starts = await survey.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var ends = movesBack
            ? await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false)
            : starts.Keys.ToDictionary(partition => partition, _ => long.MaxValue);
        problems.AddRange(survey.Missing.Select(missing => missing.Message!));
        ConcurrentQueue<(MovedGroup Group, bool IsForward)> moves = [];
        problems.AddRange(
            await listed.ForEachAsync(groups, group => group.Id, MoveAsync, cancellationToken).ConfigureAwait(false));
        var moved = moves.Distinct().OrderBy(one => one.Group.Group, StringComparer.Ordinal)
            .ToLookup(one => one.IsForward, one => one.Group);
        return ([.. moved[true]], [.. moved[false]], problems);

        async Task MoveAsync(GroupPositions group)
        {
            var within = OffsetRules.Within(group, starts, ends);
            if (!await within.TryWriteAsync(here, cancellationToken).ConfigureAwait(false))
            {
                throw new KafkaException(
                    ErrorCode.NonEmptyGroup,
                    $"group {group.Id} has a committed offset that is out of range in {within.Offsets.Keys.First()}: "
                    + "stop its members in this cluster so that the offset can be corrected");
            }

            foreach (var (partition, offset) in within.Offsets)
            {
                moves.Enqueue((new(group.Id, partition.Topic), offset.Offset > group.Offsets[partition].Offset));
            }
        }
    }
}
