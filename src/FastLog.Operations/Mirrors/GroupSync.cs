using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Lets the offsets and configs of groups follow the source, whether or not they have members there.</summary>
/// <param name="link">The clusters.</param>
/// <param name="isCopying">Whether a topic is still copied. It is asked right before each commit.</param>
internal sealed class GroupSync(MirrorLink link, Func<string, bool> isCopying)
{
    // Half of what the controller allows: a switch must find room for its own.
    private const int NotesMax = 50_000;

    // Brokers report no lag for a copy that was complete so lately, although a group may have read on since.
    private const int UnreportedLagMsMax = 3_500;

    // What each group had at the source when it was last copied.
    private readonly ConcurrentDictionary<string, GroupPositions> _before = [];

    // By the name of their note: the offsets that the source lacked at the last look.
    private HashSet<string> _lacking = [];
    private ReachedOffsets _reached = ReachedOffsets.None;

    /// <summary>Compares the offsets of all groups. Applying the result also keeps the notes on them.</summary>
    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        if (!view.Settings.Groups)
        {
            return Comparison.Of();
        }

        var sides = await GroupSides.ListAsync(link, view.Mirror, [], cancellationToken).ConfigureAwait(false);
        var (groups, problems) =
            await sides.Source.ReadAsync(sides.Followed, TopicsOf(view), cancellationToken).ConfigureAwait(false);
        var unread = Difference.Unread(problems.Select(problem => $"at the source, {problem}"));

        // The ends are asked for after the offsets, or every busy group would seem to be ahead of the copy.
        var mirror = await link.Here.DescribeMirrorAsync(link.Name, cancellationToken).ConfigureAwait(false);
        var now = view with { Mirror = mirror };
        unread.AddRange(now.Unready);
        var look = new Look(sides, TopicsOf(view), mirror);
        var comparison = await CompareAsync(groups, now, look, cancellationToken).ConfigureAwait(false);

        var lagMs = unread.Count == 0 ? NoteHeldGroups(groups, now, look) : 0;
        List<Difference> unproven = lagMs is null
            ? [new(
                "the mirrored topics have not yet reached the committed offsets of all groups", DifferenceKind.Pending)]
            : [];
        return new Comparison([.. unread, .. comparison.Differences], ApplyAsync) { LagMs = lagMs ?? 0 };

        async Task<List<Difference>> ApplyAsync()
        {
            var left = await comparison.ApplyAsync().ConfigureAwait(false);
            await link.NoteAsync(ChangedNotes(mirror, groups, look), cancellationToken).ConfigureAwait(false);
            return [.. unread, .. left, .. unproven, .. NoticeFull(mirror)];
        }
    }

    /// <summary>Compares the groups here with what the caller has read of them at the source.</summary>
    public Task<Comparison> CompareAsync(
        GroupSides sides, List<GroupPositions> groups, MirrorView view, CancellationToken cancellationToken) =>
        CompareAsync(groups, view, new Look(sides, TopicsOf(view), view.Mirror), cancellationToken);

    private static List<Difference> NoticeFull(MirrorDescription mirror) => mirror.Notes.Count < NotesMax
        ? []
        :
        [
            new(
                $"the mirror has reached its limit of {NotesMax} entries of sync state, and no longer remembers which "
                + "offsets it has copied for further groups and topics; spread the topics over several mirrors",
                DifferenceKind.Notice),
        ];

    private static HashSet<string> TopicsOf(MirrorView view) =>
        [.. view.Copying.Where(view.HasSource).Select(topic => topic.Name)];

    // Only a partition that copies is known to have the source's records at the source's offsets.
    private static Dictionary<TopicAndPartition, long> EndsOf(MirrorDescription mirror) => mirror.Topics
        .SelectMany(topic => topic.Partitions)
        .Where(partition => partition is { State: MirrorState.Mirroring, EndOffset: not null })
        .ToDictionary(partition => partition.Partition, partition => partition.EndOffset!.Value);

    /// <returns>How much older than the reading the offsets here will be; null while that is not known.</returns>
    private long? NoteHeldGroups(List<GroupPositions> groups, MirrorView view, Look look)
    {
        var copies = view.Mirror.Topics.SelectMany(topic => topic.Partitions).ToDictionary(one => one.Partition);
        var held = groups.SelectMany(group => group.Offsets)
            .Where(pair => pair.Value.Offset > look.Ends.GetValueOrDefault(pair.Key, long.MaxValue)).ToList();

        // No copy would ever reach an offset beyond the source's end. That end is as old as the lag of the records.
        var offsets = held.Select(
            pair => (pair.Key, Math.Min(pair.Value.Offset, copies[pair.Key].SourceEndOffset ?? long.MaxValue)));
        var endsAgeMs = held.Max(pair => (long?)Math.Max(copies[pair.Key].LagMs ?? 0, UnreportedLagMsMax)) ?? 0;
        _reached = _reached.After(view.ReadAt, offsets, look.Ends);
        return _reached.ReadAt is { } reachedAt
            ? Math.Max(endsAgeMs, (long)link.Time.GetElapsedTime(reachedAt, view.ReadAt).TotalMilliseconds)
            : null;
    }

    private async Task<Comparison> CompareAsync(
        List<GroupPositions> groups, MirrorView view, Look look, CancellationToken cancellationToken)
    {
        foreach (var gone in _before.Keys.Except(groups.Select(group => group.Id)))
        {
            _before.TryRemove(gone, out _);
        }

        // Offsets also go with their topic, and then these are the only ones. The next look shows whether it is there.
        var followed = view.Followed.Select(topic => topic.Name).ToHashSet();
        var read = groups.ToDictionary(group => group.Id, GroupNote.DigestsOf);
        var lacking = (
            from name in look.Notes.Keys
            let parts = name.Split('/', 2)
            where followed.Contains(parts[0]) && read.GetValueOrDefault(parts[^1])?.ContainsKey(parts[0]) == false
            select (Name: name, Topic: parts[0], Group: parts[^1])).ToList();
        var sure = lacking.Where(one => _lacking.Contains(one.Name)).ToLookup(one => one.Group, one => one.Topic);
        var differences = lacking.Where(one => !_lacking.Contains(one.Name)).Select(one => new Difference(
            $"group {one.Group} seems to have lost its offsets in {one.Topic} at the source",
            DifferenceKind.Pending)).ToList();
        _lacking = [.. lacking.Select(one => one.Name)];

        ConcurrentQueue<Finding> findings = [];
        var here = look.Sides.Here;
        var compared = groups.Concat(look.Sides.OnlyHere.Select(GroupPositions.None))
            .Where(group => group.Offsets.Count > 0 || sure.Contains(group.Id) || here.Find(group.Id) is not null);
        var unread = await here.ForEachAsync(compared, one => one.Id, AddAsync, cancellationToken)
            .ConfigureAwait(false);
        differences.AddRange(Difference.Unread(here.Gaps.Concat(unread).Select(problem => $"here, {problem}")));
        differences.AddRange(look.Sides.Notices);
        var configs = await new GroupConfigSync(link, isCopying).CompareAsync(groups, here, view, cancellationToken)
            .ConfigureAwait(false);
        return new Comparison([.. differences, .. DifferencesOf(findings), .. configs.Differences], ApplyAsync);

        async Task AddAsync(GroupPositions source) =>
            (await FindAsync(source, [.. sure[source.Id]], look, cancellationToken).ConfigureAwait(false))
            .ForEach(findings.Enqueue);

        async Task<List<Difference>> ApplyAsync()
        {
            var failures = await here.ForEachAsync(
                findings, one => one.Group, one => one.ApplyAsync?.Invoke() ?? Task.CompletedTask, cancellationToken)
                .ConfigureAwait(false);
            return
            [
                .. differences,
                .. DifferencesOf(findings.Where(one => one.Stays)),
                .. Difference.Of(failures),
                .. await configs.ApplyAsync().ConfigureAwait(false),
            ];
        }

        static IEnumerable<Difference> DifferencesOf(IEnumerable<Finding> some) =>
            some.Select(one => one.Difference).OfType<Difference>().OrderBy(one => one.Text, StringComparer.Ordinal);
    }

    /// <summary>Compares one group in both directions, given the topics in which the source has deleted its offsets.
    /// </summary>
    private async Task<List<Finding>> FindAsync(
        GroupPositions source, List<string> deleted, Look look, CancellationToken cancellationToken)
    {
        var id = source.Id;
        var all = await GroupPositions.ReadAsync(link.Here, look.Sides.Here.Find(id) ?? source.Group, cancellationToken)
            .ConfigureAwait(false);
        var digests = GroupNote.DigestsOf(all);
        if (all.IsShare != source.IsShare && source.Offsets.Count > 0)
        {
            return !look.HasMembers(id) && digests.Keys.All(IsMereCopy)
                ? [new(id, OffsetRules.OtherType(source), () => ReplaceAsync(source, all, look, cancellationToken))]
                : [new(id, OffsetRules.OtherType(source))];
        }

        var here = all.In(look.Topics.Contains);
        var commit = Plan(source, _before.GetValueOrDefault(id), here, look);
        var members = look.HasMembers(id) && commit.Offsets.Count > 0
            ? await link.Here.DescribeGroupAsync(id, cancellationToken).ConfigureAwait(false)
            : null;

        // Offsets that wait for the members to stop do not count as copied, or a reset at the source would be lost.
        var waiting = OffsetRules.WaitingTopics(commit, members);
        var copies = here.In(topic => deleted.Contains(topic) && !look.HasMembers(id) && IsMereCopy(topic));
        return
        [
            new(id, OffsetRules.Blocked(here, commit, members)),
            new(
                id,
                OffsetRules.Compare(source.In(IsFree), here, commit, look.HasMembers(id)),
                () => CopyAsync(source.In(IsFree), here, commit.In(IsFree), look, cancellationToken)),
            new(
                id,
                copies.Offsets.Count > 0
                    ? new($"the source has deleted offsets of group {id}")
                    : OffsetRules.OnlyHere(source, here.In(topic => !IsUnconfirmed(topic))),
                () => ForgetAsync(copies, deleted, look, cancellationToken)),
        ];

        bool IsMereCopy(string topic) =>
            look.Topics.Contains(topic) && look.NoteOf(topic, id).IsMereCopy(digests[topic]);

        bool IsFree(string topic) => !waiting.Contains(topic);

        bool IsUnconfirmed(string topic) => _lacking.Contains(GroupNote.NameOf(topic, id)) && !deleted.Contains(topic);
    }

    /// <summary>Replaces the mirror's own copy of a group, because a group cannot change its type.</summary>
    private async Task ReplaceAsync(
        GroupPositions source, GroupPositions here, Look look, CancellationToken cancellationToken)
    {
        try
        {
            // The sync and a promotion may both be at it, and the later one must not delete the new group.
            var now = await link.Here.DescribeGroupAsync(here.Id, cancellationToken).ConfigureAwait(false);
            if (now.Type != here.Group.Type || !here.Offsets.Concat(source.Offsets).All(IsCopied))
            {
                return;
            }

            await link.Here.DeleteGroupAsync(here.Id, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.GroupIdNotFound)
        {
            return;
        }

        _before.TryRemove(source.Id, out _);
        var none = GroupPositions.None(source.Group);
        await CopyAsync(source, none, Plan(source, null, none, look), look, cancellationToken).ConfigureAwait(false);

        bool IsCopied(KeyValuePair<TopicAndPartition, OffsetAndMetadata> offset) => isCopying(offset.Key.Topic);
    }

    private List<KeyValuePair<string, string?>> ChangedNotes(
        MirrorDescription mirror, List<GroupPositions> groups, Look look)
    {
        var noted = MirrorNotes.HeldBack.Of(mirror);
        var held = groups
            .SelectMany(group => group.Offsets.GroupBy(pair => GroupNote.NameOf(pair.Key.Topic, group.Id)))
            .Where(read => read.All(pair => look.Ends.ContainsKey(pair.Key)))
            .Select(read => (read.Key, IsHeld: read.Any(pair => pair.Value.Offset > look.Ends[pair.Key])))
            .Where(read => read.IsHeld != noted.ContainsKey(read.Key) && isCopying(read.Key.Split('/')[0]))
            .Select(read => MirrorNotes.HeldBack.Set(read.Key, read.IsHeld ? "" : null));
        var ended = look.Notes.Keys.Where(name => !isCopying(name.Split('/')[0]))
            .Select(name => MirrorNotes.Groups.Set(name, null));
        var known = look.Changed.OrderBy(note => note.Key, StringComparer.Ordinal)
            .Select(note => MirrorNotes.Groups.Set(note.Key, note.Value?.ToString()))
            .ToLookup(note => mirror.Notes.ContainsKey(note.Key));
        return [.. held, .. known[true], .. known[false].Take(NotesMax - mirror.Notes.Count), .. ended];
    }

    private async Task CopyAsync(
        GroupPositions source,
        GroupPositions here,
        GroupPositions commit,
        Look look,
        CancellationToken cancellationToken)
    {
        var before = _before.GetValueOrDefault(source.Id);
        if (commit.Offsets.Any(pair => pair.Value.Offset < here.Find(pair.Key)?.Offset))
        {
            // A promotion may have copied newer offsets since these were read.
            var newest =
                await GroupPositions.ReadAsync(link.Source, source.Group, cancellationToken).ConfigureAwait(false);
            var offsets = newest.Offsets.IntersectBy(source.Offsets.Keys, pair => pair.Key).ToDictionary();
            source = source with { Offsets = offsets };
            commit = Plan(source, before, here, look);
        }

        var isWritten = await commit.In(isCopying).TryWriteAsync(link.Here, cancellationToken).ConfigureAwait(false);
        var copied = source.Offsets.Where(pair => look.Ends.ContainsKey(pair.Key))
            .UnionBy(before?.Offsets.AsEnumerable() ?? [], pair => pair.Key);
        _before[source.Id] = source with { Offsets = copied.ToDictionary() };
        var digests = GroupNote.DigestsOf(source);
        foreach (var topic in source.Offsets.GroupBy(pair => pair.Key.Topic)
            .Where(topic => topic.All(pair => look.Ends.ContainsKey(pair.Key))))
        {
            var isBusy = topic.Any(pair => before?.Find(pair.Key) is { } old && old.Offset != pair.Value.Offset);
            var readsHere = !isWritten || look.HasMembers(source.Id)
                || topic.Any(pair => (commit.Find(pair.Key) ?? here.Find(pair.Key))?.Offset > pair.Value.Offset);
            var note = look.NoteOf(topic.Key, source.Id)
                .Next(digests[topic.Key], isBusy, source.IsShare || look.HasRun(source.Id), readsHere);
            look.Note(topic.Key, source.Id, note);
        }
    }

    private static GroupPositions Plan(GroupPositions source, GroupPositions? before, GroupPositions here, Look look)
    {
        var hasMoved = GroupNote.DigestsOf(source).ToDictionary(
            topic => topic.Key,
            topic => !look.NoteOf(topic.Key, source.Id).LivesAtSource(topic.Value, look.HasRun(source.Id)));
        var offsets = OffsetRules.UnseenPartitions(source, here, look.Ends.Keys)
            .ToDictionary(added => added, _ => new OffsetAndMetadata(0));
        foreach (var (one, offset) in source.Offsets)
        {
            if (look.Ends.TryGetValue(one, out var end) && OffsetRules.Next(
                offset, before?.Find(one)?.Offset, here.Find(one), end, hasMoved[one.Topic]) is { } next)
            {
                offsets[one] = next;
            }
        }

        return source with { Offsets = offsets };
    }

    private async Task ForgetAsync(
        GroupPositions copies, List<string> topics, Look look, CancellationToken cancellationToken)
    {
        if (copies.In(isCopying) is { Offsets.Count: > 0 } deleted)
        {
            await deleted.DeleteAsync(link.Here, cancellationToken).ConfigureAwait(false);
        }

        topics.ForEach(topic => look.Note(topic, copies.Id, null));
    }

    /// <summary>How a group differs, if it does, and what the sync does about it.</summary>
    private sealed record Finding(string Group, Difference? Difference, Func<Task>? ApplyAsync = null)
    {
        public bool Stays => ApplyAsync is null || Difference?.Kind != DifferenceKind.Open;
    }

    /// <summary>The clusters as one round of copying sees them, and what comes of that round.</summary>
    private sealed class Look(GroupSides sides, HashSet<string> topics, MirrorDescription mirror)
    {
        public GroupSides Sides => sides;

        /// <summary>The topics in which the source's offsets were read.</summary>
        public HashSet<string> Topics => topics;

        public Dictionary<TopicAndPartition, long> Ends { get; } = EndsOf(mirror);

        public Dictionary<string, string> Notes { get; } = MirrorNotes.Groups.Of(mirror);

        /// <summary>The notes that have changed; null for one that goes.</summary>
        public ConcurrentDictionary<string, GroupNote?> Changed { get; } = [];

        public bool HasRun(string group) => sides.Here.Find(group) is { ProtocolType.Length: > 0 };

        public bool HasMembers(string group) => sides.Here.Find(group) is { State: not "Empty" };

        public GroupNote NoteOf(string topic, string group) =>
            GroupNote.Parse(Notes.GetValueOrDefault(GroupNote.NameOf(topic, group)));

        public void Note(string topic, string group, GroupNote? note)
        {
            var name = GroupNote.NameOf(topic, group);
            if (Notes.GetValueOrDefault(name) != note?.ToString())
            {
                Changed[name] = note;
            }
        }
    }
}
