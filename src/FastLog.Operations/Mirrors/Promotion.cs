using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>The planned switch. Until its one request that switches, it does only what the sync does anyway, so it can
/// be interrupted and run again at any moment.</summary>
/// <remarks>A mirror cannot lock its source. So it waits until nothing has moved there for a while, and afterwards
/// looks whether something has.</remarks>
/// <param name="link">The clusters.</param>
/// <param name="names">The topics; none for all.</param>
/// <param name="progress">Is told what it waits for.</param>
public sealed class Promotion(MirrorLink link, IReadOnlyCollection<string> names, SwitchProgress progress)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);

    private readonly MirrorParts _parts = new(link, _ => true);
    private readonly GroupSync _groups = new(link, _ => true);
    private readonly List<string> _warnings = [];
    private Dictionary<TopicAndPartition, long> _sourceEnds = [];
    private Dictionary<string, GroupPositions> _sourceGroups = [];
    private bool _hasBeenClear;
    private long? _comparedAt;

    /// <summary>For how long no record and no offset may have come to the source.</summary>
    public TimeSpan QuietTime { get; init; }

    /// <summary>Groups that may go on reading at the source.</summary>
    public IReadOnlyCollection<string> IgnoredGroups { get; init; } = [];

    /// <summary>Waits and switches. For topics that are switched already, it only looks at the source again.</summary>
    /// <exception cref="KafkaException">Waiting would not help.</exception>
    public async Task<SwitchReport> RunAsync(CancellationToken cancellationToken)
    {
        // A source that is down from the start is told at once; later outages are waited out.
        await link.LookAsync(cancellationToken).ConfigureAwait(false);
        var topics = await WaitAsync(cancellationToken).ConfigureAwait(false);
        var report = await MirrorSwitch
            .RunAsync(link.Here, link.Name, topics, MirrorSwitch.Planned, progress, link.Time, cancellationToken)
            .ConfigureAwait(false);
        List<string> problems = [];
        var ends = await LookBackAsync(topics, problems, cancellationToken).ConfigureAwait(false);
        var partitions = report.Partitions.Select(one => one with
        {
            NotCopied = ends.TryGetValue(new(one.Topic, one.Partition), out var end)
                ? Math.Max(0, end - one.SwitchOffset)
                : null,
        }).ToList();
        var late = partitions.Where(one => one.NotCopied > 0).Select(one =>
            $"{one.Topic}-{one.Partition} was written to at the source after the switch: stop that producer, and "
            + $"manually copy the records from offset {one.SwitchOffset} on");
        List<string> warnings = [.. late, .. _warnings, .. problems, .. report.Warnings];
        return new SwitchReport(partitions, report.Aborted, [], warnings)
        {
            MovedForward = report.MovedForward,
            ComparedMs =
                _comparedAt is { } at ? (long)link.Time.GetElapsedTime(at, progress.BegunAt).TotalMilliseconds : null,
        };
    }

    /// <summary>Returns the source's ends after the switch. That is done by now, so a failure only warns.</summary>
    private async Task<Dictionary<TopicAndPartition, long>> LookBackAsync(
        List<MirroredTopic> topics, List<string> problems, CancellationToken cancellationToken)
    {
        try
        {
            var view = await link.LookAsync(cancellationToken).ConfigureAwait(false) with { Names = names };
            problems.AddRange(topics.Select(topic => PromotionRules.Obstacle(topic, view)).OfType<string>());
            problems.AddRange(view.Missing.Select(one => $"topic {one.Name} is not copied"));
            return await AskAsync(link.Source, StartPosition.Latest, topics, problems, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            var cause = e is KafkaException ? e.Message : "no answer in time";
            problems.Add($"the source could not be checked for writes after the switch ({cause}): run this again");
            return [];
        }
    }

    private async Task<List<MirroredTopic>> WaitAsync(CancellationToken cancellationToken)
    {
        for (var wasClear = false; ;)
        {
            List<string> obstacles = [];
            try
            {
                var view = await link.LookAsync(cancellationToken).ConfigureAwait(false) with { Names = names };
                var chosen = MirrorSwitch.Choose(view.Mirror, names);
                var copying = chosen.FindAll(topic => topic.IsCopying);
                if (copying.Count == 0 && chosen.Count > 0)
                {
                    return chosen;
                }

                await FindObstaclesAsync(view, copying, obstacles, cancellationToken).ConfigureAwait(false);
                if (wasClear && obstacles.Count == 0)
                {
                    _comparedAt = view.ReadAt;
                    return chosen;
                }
            }
            catch (KafkaException e) when (e.IsRetriable || e.ErrorCode == ErrorCode.BrokerNotAvailable)
            {
                obstacles.Add(e.Message);
            }

            wasClear = obstacles.Count == 0;
            _hasBeenClear |= wasClear;
            progress.Obstacles = wasClear ? [$"the source must be idle for {QuietTime.TotalSeconds} s"] : obstacles;
            await Task.Delay(wasClear ? QuietTime : LookPeriod, link.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task FindObstaclesAsync(
        MirrorView view, List<MirroredTopic> topics, List<string> obstacles, CancellationToken cancellationToken)
    {
        if (PromotionRules.Refusal(view.Mirror, topics) is { } refusal)
        {
            throw new KafkaException(ErrorCode.InvalidRequest, refusal);
        }

        _warnings.Clear();
        var parts = MirrorParts.Names.Except([MirrorParts.Groups]);
        var differences = await _parts.FindAsync(parts, view, applies: true, cancellationToken).ConfigureAwait(false);
        var chosen = topics.Select(topic => topic.Name).ToHashSet();
        var ofGroups = view.Settings.Groups
            ? await CopyGroupsAsync(view, chosen, cancellationToken).ConfigureAwait(false)
            : [];
        obstacles.AddRange(ObstaclesAmong(differences.Where(one => one.Kind != DifferenceKind.Pending)));
        var starts = await AskAsync(link.Here, StartPosition.Earliest, topics, ofGroups, cancellationToken)
            .ConfigureAwait(false);
        var sourceStarts = await AskAsync(link.Source, StartPosition.Earliest, topics, ofGroups, cancellationToken)
            .ConfigureAwait(false);
        ofGroups.AddRange(
            _sourceGroups.Values.Select(one => PromotionRules.Obstacle(one, starts, sourceStarts)).OfType<string>());
        obstacles.AddRange(await CheckReplicasAsync(chosen, cancellationToken).ConfigureAwait(false));

        // The ends come last, so that they are fresh at the switch.
        var ends = await AskAsync(link.Source, StartPosition.Latest, topics, obstacles, cancellationToken)
            .ConfigureAwait(false);
        foreach (var copy in topics.SelectMany(topic => topic.Partitions))
        {
            if (ends.TryGetValue(copy.Partition, out var end)
                && PromotionRules.Obstacle(copy, end, _sourceEnds.GetValueOrDefault(copy.Partition, end)) is { } text)
            {
                obstacles.Add(text);
            }
        }

        _sourceEnds = ends;
        obstacles.AddRange([.. ofGroups.Except(obstacles)]);
        obstacles.AddRange(ObstaclesAmong(differences.Where(one => one.Kind == DifferenceKind.Pending)));
    }

    /// <returns>Why the replicas here are not fit to take over.</returns>
    private async Task<List<string>> CheckReplicasAsync(HashSet<string> topics, CancellationToken cancellationToken)
    {
        var copies = (await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
            .Where(topic => topics.Contains(topic.Name)).ToList();
        var reduced = copies.FindAll(topic => topic.Partitions.Any(one => one.Isr.Count < one.Replicas.Count));
        var configs = await TopicSync
            .ConfigsAsync(link.Here, reduced.Select(topic => topic.Name), [TopicRules.MinInSync], cancellationToken)
            .ConfigureAwait(false);
        var obstacles =
            reduced.Select(one => PromotionRules.Obstacle(one, configs[one.Name])).OfType<string>().ToList();
        var holders = copies.SelectMany(topic => topic.Partitions).SelectMany(one => one.Replicas).ToHashSet();
        var cluster = await link.Here.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        foreach (var broker in cluster.Brokers.Where(one => holders.Contains(one.NodeId)))
        {
            var damage = await link.Here.DescribeDamageAsync(broker.NodeId, cancellationToken).ConfigureAwait(false);
            obstacles.AddRange(damage.Ranges.Where(range => topics.Contains(range.Partition.Topic)).Select(range =>
                $"{range.Partition} is damaged here: if no replica repairs it, delete the topic here so that the "
                + "mirror copies it again"));
        }

        return obstacles;
    }

    /// <summary>Keeps the notices as warnings, and returns the other differences.</summary>
    private List<string> ObstaclesAmong(IEnumerable<Difference> differences)
    {
        var texts = differences.ToLookup(one => one.Kind == DifferenceKind.Notice, one => one.Text);
        _warnings.AddRange(texts[true].Distinct());
        return [.. texts[false].Distinct()];
    }

    private async Task<Dictionary<TopicAndPartition, long>> AskAsync(
        AdminClient admin,
        StartPosition position,
        List<MirroredTopic> topics,
        List<string> problems,
        CancellationToken cancellationToken)
    {
        var survey = new OffsetSurvey(admin, topics.SelectMany(topic => topic.Partitions, (_, one) => one.Partition));
        var offsets = await survey.AskAsync(position, cancellationToken).ConfigureAwait(false);
        var side = admin == link.Source ? "at the source" : "here";
        problems.AddRange(survey.Missing.Select(missing => $"{side}, {missing.Message}"));
        return offsets;
    }

    /// <returns>The obstacles: there are none once a look has found nothing left to copy.</returns>
    private async Task<List<string>> CopyGroupsAsync(
        MirrorView view, HashSet<string> topics, CancellationToken cancellationToken)
    {
        var sides = await GroupSides.ListAsync(link, view.Mirror, IgnoredGroups, cancellationToken)
            .ConfigureAwait(false);
        ConcurrentBag<string?> busy = [];

        // Transactions are left until all else is clear. They come before the reading, so no commit falls in between.
        var undecided = _hasBeenClear
            ? await FindPendingOffsetsAsync(sides, view, cancellationToken).ConfigureAwait(false)
            : [];
        var (groups, unread) =
            await sides.Source.ReadAsync(sides.Followed, topics, cancellationToken).ConfigureAwait(false);
        var undescribed = await sides.Source.ForEachAsync(groups, group => group.Id, JudgeAsync, cancellationToken)
            .ConfigureAwait(false);
        _sourceGroups = groups.ToDictionary(group => group.Id);
        var comparison = await _groups.CompareAsync(sides, groups, view, cancellationToken).ConfigureAwait(false);
        var left = await comparison.ApplyAsync().ConfigureAwait(false);
        return
        [
            .. busy.OfType<string>().Order(StringComparer.Ordinal),
            .. undecided.Union(unread.Concat(undescribed).Select(problem => $"at the source, {problem}")),
            .. ObstaclesAmong([.. left, .. comparison.Differences]),
        ];

        async Task JudgeAsync(GroupPositions group)
        {
            if (group.Offsets.Count == 0 && sides.Source.Find(group.Id) is null)
            {
                return;
            }

            var described = await link.Source.DescribeGroupAsync(group.Id, cancellationToken).ConfigureAwait(false);
            var hasMoved = group.Offsets.Except(_sourceGroups.GetValueOrDefault(group.Id, group).Offsets).Any();
            busy.Add(PromotionRules.Obstacle(described, group.Offsets.Count > 0, topics)
                ?? (hasMoved ? $"group {group.Id} still commits at the source" : null));
        }
    }

    /// <returns>The obstacles from offsets that open transactions hold at the source.</returns>
    private async Task<List<string>> FindPendingOffsetsAsync(
        GroupSides sides, MirrorView view, CancellationToken cancellationToken)
    {
        var all = view.Copying.SelectMany(topic => topic.Partitions, (_, one) => one.Partition).ToList();
        var isUndecided = await sides.Source.FindUndecidedAsync(link.Time, cancellationToken).ConfigureAwait(false);
        var ids = sides.Followed.Where(group => group.Type != GroupPositions.ShareType).Select(group => group.GroupId);
        ConcurrentBag<string> held = [];
        var unasked = await sides.Source.ForEachAsync(ids, id => id, AskAsync, cancellationToken).ConfigureAwait(false);
        return [.. held.Order(StringComparer.Ordinal), .. unasked.Select(problem => $"at the source, {problem}")];

        async Task AskAsync(string id)
        {
            // A group's first offset in a partition is found only by naming that partition. To name all partitions for
            // all groups would cost their product.
            var asked = isUndecided(id) ? all : [.. _sourceGroups.GetValueOrDefault(id)?.Offsets.Keys ?? []];
            if (asked.Count > 0
                && await link.Source.HasPendingOffsetsAsync(id, asked, cancellationToken).ConfigureAwait(false))
            {
                held.Add($"an open transaction holds offsets of group {id} at the source");
            }
        }
    }
}
