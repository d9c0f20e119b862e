using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>A topic that a new mirror copies.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Partitions">How many partitions it has.</param>
/// <param name="Replicas">How many replicas it has here.</param>
/// <param name="Records">How many offsets are to be copied; null if the source does not say.</param>
/// <param name="Cut">For a topic that exists here: how many offsets are cut off its end, markers included.</param>
public sealed record PlannedTopic(string Name, int Partitions, int Replicas, long? Records, long? Cut);

/// <summary>What a new mirror will copy. Finding that out checks the connection and the rights, and changes nothing.
/// </summary>
public sealed class MirrorPlan
{
    private readonly MirrorLink _link;
    private readonly MirrorSettings _settings;
    private readonly List<NewMirroredTopic> _copies = [];
    private readonly List<GroupPositions> _groups = [];
    private readonly Dictionary<TopicAndPartition, long> _commonEnds = [];
    private readonly Dictionary<string, (int Replicas, long Cut, long[] Offsets)> _takenOver = [];

    // Topics of a drill that cannot be cut. The sync copies them again once the operator has deleted them.
    private readonly List<string> _toBeDeleted = [];
    private readonly MirrorChange _change;
    private Dictionary<TopicAndPartition, long> _ends = [];

    private MirrorPlan(MirrorLink link, MirrorSettings settings, MirrorChange change) =>
        (_link, _settings, _change) = (link, settings, change);

    /// <summary>The id of the source.</summary>
    public string? SourceClusterId { get; private set; }

    /// <summary>The topics.</summary>
    public List<PlannedTopic> Topics { get; } = [];

    /// <summary>The groups that have offsets in them.</summary>
    public List<string> Groups => _groups.ConvertAll(group => group.Id);

    /// <summary>What will not follow.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The topics of tools that are not copied because no pattern was given.</summary>
    public List<string> LeftOut { get; } = [];

    /// <summary>What the operator may well have intended, but should know.</summary>
    public List<string> Notices { get; } = [];

    /// <summary>Asks both clusters.</summary>
    /// <param name="link">The clusters.</param>
    /// <param name="settings">What is to follow.</param>
    /// <param name="change">The request that creates the mirror, or updates it for a reversal.</param>
    /// <param name="reverses">Whether to take over the topics that one cluster has switched from the other.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">The records could not be copied.</exception>
    public static async Task<MirrorPlan> MakeAsync(
        MirrorLink link,
        MirrorSettings settings,
        MirrorChange change,
        bool reverses,
        CancellationToken cancellationToken)
    {
        var plan = new MirrorPlan(link, settings, change);
        var copies = await SourceCopies.ReadAsync(link, cancellationToken).ConfigureAwait(false);
        var all = await link.Source.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var chosen = all.Where(settings.Selects).ToLookup(topic => copies.IsFromHere(topic.Name));
        var topics = chosen[false].ToList();
        plan.Warnings.AddRange(chosen[true].Select(topic => TopicRules.Circular(topic.Name)));
        plan.LeftOut.AddRange(all.Where(settings.OmitsByDefault).Select(topic => topic.Name));
        await link.Here.AlterMirrorAsync(link.Name, change with { ValidateOnly = true }, cancellationToken)
            .ConfigureAwait(false);
        if (await link.Source.ListUnreadableTopicsAsync(topics.Select(topic => topic.Name), cancellationToken)
            .ConfigureAwait(false) is [_, ..] unreadable)
        {
            throw new KafkaException(
                ErrorCode.TopicAuthorizationFailed,
                $"the source does not let this user read {string.Join(", ", unreadable)}: "
                + "allow Read there, or leave them out with --exclude");
        }

        plan.Notices.AddRange(copies.Notices.Select(notice => notice.Text));
        var theirs = all.Select(topic => topic.Name).Where(topic => !copies.IsFromHere(topic));
        if (await new SchemaSync(link).FindWarningAsync(theirs, settings, cancellationToken).ConfigureAwait(false)
            is { } ofSchemas)
        {
            plan.Notices.Add(ofSchemas);
        }

        topics = await plan.SettleExistingAsync(topics, reverses, cancellationToken).ConfigureAwait(false);
        await plan.PlanTopicsAsync(topics, cancellationToken).ConfigureAwait(false);
        if (change.Action == MirrorAction.Update)
        {
            await plan.DropRefusedAsync(cancellationToken).ConfigureAwait(false);
        }

        plan.Notices.AddRange(
            from topic in plan._takenOver
            from cut in topic.Value.Offsets.Index()
            where cut.Item == 0 && plan._ends[new(topic.Key, cut.Index)] > 0
            select $"all records of {topic.Key}-{cut.Index} are truncated here, and the source's are copied again");
        await plan.FindGroupsAsync(cancellationToken).ConfigureAwait(false);
        await plan.WarnOfRestartsAsync(cancellationToken).ConfigureAwait(false);
        return plan;
    }

    /// <summary>Creates the mirror with its topics. A topic that is refused becomes a warning.</summary>
    public async Task CarryOutAsync(CancellationToken cancellationToken)
    {
        // The commit of an open transaction would be acknowledged after its records are cut.
        foreach (var isolation in Enum.GetValues<IsolationLevel>())
        {
            var ends = await AskEndsAsync(_commonEnds.Keys, isolation, cancellationToken).ConfigureAwait(false);
            if (ends.Except(_ends).ToList() is [var busy, ..])
            {
                throw new KafkaException(
                    ErrorCode.InvalidRequest,
                    $"{busy.Key} is still written to here: stop its producers, and let their transactions end");
            }
        }

        await _link.Here.AlterMirrorAsync(_link.Name, _change, cancellationToken).ConfigureAwait(false);
        await DropRefusedAsync(cancellationToken).ConfigureAwait(false);

        // Before the cut, after which a group that is too far can no longer be told from one that has read on.
        var common = _commonEnds.Where(end => _takenOver.ContainsKey(end.Key.Topic)).ToDictionary();
        if (common.Count > 0
            && await GroupBounds.MoveBackAsync(_link.Here, common, _groups, cancellationToken).ConfigureAwait(false)
                is [var problem, ..])
        {
            throw new KafkaException(ErrorCode.InvalidRequest, problem);
        }

        Warnings.AddRange(
            await new TopicSync(_link).AddAsync(_copies, _settings, cancellationToken).ConfigureAwait(false));
        var unswitched = _copies.Select(copy => copy.Topic.Name).Concat(_toBeDeleted)
            .Select(name => MirrorNotes.Switched.Set(name, null))
            .Concat(_copies.Select(copy => MirrorNotes.Drilled.Set(copy.Topic.Name, null)))
            .Concat(_toBeDeleted.Select(name => MirrorNotes.Drilled.Set(name, MirrorSwitch.Failover)));
        await _link.NoteAsync(unswitched, cancellationToken).ConfigureAwait(false);
    }

    private static Dictionary<string, string> SwitchesOf(MirrorDescription mirror) =>
        MirrorNotes.Switched.Of(mirror).UnionBy(MirrorNotes.Drilled.Of(mirror), note => note.Key).ToDictionary();

    private static IEnumerable<TopicAndPartition> PartitionsOf(TopicMetadata topic) =>
        topic.Partitions.Select(partition => new TopicAndPartition(topic.Name, partition.Index));

    private async Task<Dictionary<TopicAndPartition, long>> AskEndsAsync(
        IEnumerable<TopicAndPartition> partitions, IsolationLevel isolation, CancellationToken cancellationToken)
    {
        var survey = new OffsetSurvey(_link.Here, partitions, isolation);
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        survey.RequireAll();
        return ends;
    }

    /// <returns>The topics without those that exist here and cannot be taken over.</returns>
    private async Task<List<TopicMetadata>> SettleExistingAsync(
        List<TopicMetadata> topics, bool reverses, CancellationToken cancellationToken)
    {
        var (_, here, source) = _link;
        SourceClusterId = (await source.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).ClusterId;
        var clusterId = (await here.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).ClusterId;
        var wanted = topics.ToDictionary(topic => topic.Name);
        var existing = (await here.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
            .Where(topic => wanted.ContainsKey(topic.Name)).ToList();
        var ours = await MirroredAsync(here).ConfigureAwait(false);
        var switches = _change.Action == MirrorAction.Update
            ? SwitchesOf(await here.DescribeMirrorAsync(_link.Name, cancellationToken).ConfigureAwait(false))
            : [];
        var theirs = existing.Count > 0 ? await MirroredAsync(source).ConfigureAwait(false) : [];
        _ends = await AskEndsAsync(existing.SelectMany(PartitionsOf), IsolationLevel.ReadUncommitted, cancellationToken)
            .ConfigureAwait(false);
        foreach (var topic in existing)
        {
            var name = topic.Name;
            var own = PartitionsOf(topic).Select(partition => _ends[partition]).ToArray();
            var (cuts, refusal) = TopicRules.TakeOver(
                new(clusterId, topic, ours.GetValueOrDefault(name), switches.GetValueOrDefault(name)),
                new(SourceClusterId, wanted[name], theirs.GetValueOrDefault(name)),
                own,
                reverses);
            var endsDrill = reverses && switches.GetValueOrDefault(name) == MirrorSwitch.Failover;
            if (cuts is null)
            {
                _toBeDeleted.AddRange(endsDrill && refusal == TopicRules.Conflict(name) ? [name] : []);
                Warnings.Add(refusal!);
                wanted.Remove(name);
                continue;
            }

            if (!cuts.SequenceEqual(own) && TopicRules.IsCompacted(
                await TopicSync.ConfigsAsync(here, name, cancellationToken).ConfigureAwait(false)))
            {
                cuts = TopicRules.CutsIfCompacted(cuts, own);
            }

            // The source may have committed what the drill has aborted, and groups here have passed over.
            var drilled = (endsDrill ? ours.GetValueOrDefault(name)?.Partitions : null) ?? [];
            foreach (var partition in PartitionsOf(topic))
            {
                _commonEnds[partition] = (drilled.ElementAtOrDefault(partition.Partition)?.Aborted ?? [])
                    .Select(aborted => aborted.FirstOffset).Append(cuts[partition.Partition]).Min();
            }

            _takenOver[name] = (topic.Partitions[0].Replicas.Count, own.Sum() - cuts.Sum(), cuts);
        }

        return topics.FindAll(topic => wanted.ContainsKey(topic.Name));

        async Task<Dictionary<string, MirroredTopic>> MirroredAsync(AdminClient admin)
        {
            try
            {
                var listing = await admin.ListMirrorsAsync(cancellationToken).ConfigureAwait(false);
                return listing.Topics.ToDictionary(topic => topic.Name);
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.ClusterAuthorizationFailed && !reverses)
            {
                return [];
            }
        }
    }

    private async Task PlanTopicsAsync(List<TopicMetadata> topics, CancellationToken cancellationToken)
    {
        var cuts = _takenOver.ToDictionary(topic => topic.Key, topic => topic.Value.Offsets);
        var (copies, problems) =
            await new TopicSync(_link).PlanAsync(topics, _settings, cuts, cancellationToken).ConfigureAwait(false);
        Warnings.AddRange(problems.Select(problem => $"configs will not be mirrored: {problem}"));
        var survey = new OffsetSurvey(_link.Source, topics.SelectMany(PartitionsOf));
        var starts = await survey.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        foreach (var (topic, copy) in topics.Zip(copies))
        {
            var exists = _takenOver.TryGetValue(topic.Name, out var old);
            long? records = PartitionsOf(topic).All(ends.ContainsKey)
                ? PartitionsOf(topic).Sum(one =>
                    ends[one] - Math.Max(starts[one], exists ? old.Offsets.ElementAtOrDefault(one.Partition) : 0))
                : null;
            var replicas = exists ? old.Replicas : copy.Topic.ReplicationFactor;
            _copies.Add(copy);
            Topics.Add(new(topic.Name, topic.Partitions.Count, replicas, records, exists ? old.Cut : null));
        }

        if (topics.Count == 0)
        {
            Warnings.Add(
                $"no topic to copy matches {_settings.Topics}; the mirror sees only topics on which its "
                + "user has the Describe permission");
        }
    }

    /// <summary>Leaves out the topics that the controller would not cut. It says so only of a mirror that exists.
    /// </summary>
    private async Task DropRefusedAsync(CancellationToken cancellationToken)
    {
        var cut = _copies.FindAll(copy => copy.CutOffsets is not null);
        var trial = new MirrorChange(MirrorAction.AddTopics) { Topics = cut, ValidateOnly = true };
        var refused = await _link.Here.AlterMirrorAsync(_link.Name, trial, cancellationToken).ConfigureAwait(false);
        _copies.RemoveAll(copy => refused.ContainsKey(copy.Topic.Name));
        Topics.RemoveAll(topic => refused.ContainsKey(topic.Name));
        foreach (var (name, refusal) in refused)
        {
            _takenOver.Remove(name);
            Warnings.Add(refusal.Message);
        }
    }

    // The source's groups move on with the copy. Nobody moves the others.
    private async Task WarnOfRestartsAsync(CancellationToken cancellationToken)
    {
        var emptied = _commonEnds.Keys
            .Where(one => _commonEnds[one] == 0 && _ends[one] > 0 && _takenOver.ContainsKey(one.Topic)).ToHashSet();
        if (emptied.Count == 0)
        {
            return;
        }

        var listed = await GroupDirectory.ListAsync(_link.Here, cancellationToken).ConfigureAwait(false);
        var (own, _) = await listed
            .ReadAsync(listed.Groups.ExceptBy(Groups, one => one.GroupId), [.. _takenOver.Keys], cancellationToken)
            .ConfigureAwait(false);
        Warnings.AddRange(own.SelectMany(
            group => group.Offsets.Where(pair => pair.Value.Offset > 0 && emptied.Contains(pair.Key)),
            (group, pair) => $"group {group.Id} goes back from offset {pair.Value.Offset} to the start of {pair.Key}, "
                + "which is copied again"));
    }

    private async Task FindGroupsAsync(CancellationToken cancellationToken)
    {
        if (!_settings.Groups)
        {
            return;
        }

        try
        {
            var listed = await GroupDirectory.ListAsync(_link.Source, cancellationToken).ConfigureAwait(false);
            var (groups, problems) = await listed
                .ReadAsync(listed.Groups, [.. Topics.Select(topic => topic.Name)], cancellationToken)
                .ConfigureAwait(false);
            _groups.AddRange(groups.Where(group => group.Offsets.Count > 0));
            Warnings.AddRange(problems.Select(problem => $"offsets will not be mirrored: {problem}"));
        }
        catch (KafkaException e)
        {
            Warnings.Add($"offsets will not be mirrored: {e.Message}");
        }
    }
}
