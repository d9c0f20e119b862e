using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Lets the configs of the copied groups follow the source. Without its dead letter topic and its delivery
/// limit, a queue would discard the jobs that fail after a switch.</summary>
/// <param name="link">The clusters.</param>
/// <param name="isCopying">Whether a topic is still copied. It is asked right before each change.</param>
internal sealed class GroupConfigSync(MirrorLink link, Func<string, bool> isCopying)
{
    private const string Hidden =
        "the source does not show the configs of some groups, so their dead letter topics and other configs are not "
        + "copied: allow DescribeConfigs on the groups there";

    private static readonly string[] DeadLetterKeys =
        ["fastlog.share.dead.letter.topic", "errors.deadletterqueue.topic.name"];

    /// <summary>Compares the configs of those groups of the source that read a copied topic.</summary>
    public async Task<Comparison> CompareAsync(
        List<GroupPositions> groups, GroupDirectory here, MirrorView view, CancellationToken cancellationToken)
    {
        var copied = view.Copying.Select(topic => topic.Name).ToHashSet();
        var noted = MirrorNotes.GroupConfigs.Of(view.Mirror).Keys.Select(name => name.Split('/', 2))
            .ToLookup(parts => parts[^1], parts => parts[0]);
        var ownTopics = new Lazy<Task<HashSet<string>>>(() => ListOwnTopicsAsync(view, cancellationToken));
        ConcurrentQueue<Difference> found = [];

        // No config applies to a classic group, and a source that has only those logs an error for each question.
        var unread = await here.ForEachAsync(
            groups.Where(group => group.Group.Type is GroupPositions.ShareType or "consumer" or "streams"),
            group => group.Id,
            CompareOneAsync,
            cancellationToken).ConfigureAwait(false);
        List<Difference> differences =
            [.. found.Distinct().OrderBy(one => one.Text, StringComparer.Ordinal), .. Difference.Unread(unread)];
        return new Comparison(differences, ApplyAsync);

        async Task CompareOneAsync(GroupPositions group)
        {
            List<string> topics = [.. TopicsOf(group).Where(copied.Contains)];
            if (topics.Count == 0)
            {
                return;
            }

            if (await ReadSourceAsync(group.Id, cancellationToken).ConfigureAwait(false) is not { } theirs)
            {
                found.Enqueue(new(Hidden, DifferenceKind.Notice));
                return;
            }

            var (changes, authors) = await FindChangesAsync(group.Id, theirs, [.. noted[group.Id]], cancellationToken)
                .ConfigureAwait(false);
            if (changes.Count + authors.Count == 0)
            {
                return;
            }

            var own = await ownTopics.Value.ConfigureAwait(false);
            var isOwn = here.Find(group.Id) is { } listed && own.Overlaps(
                TopicsOf(await GroupPositions.ReadAsync(link.Here, listed, cancellationToken).ConfigureAwait(false)));
            changes.ForEach(change => found.Enqueue(Judge(group.Id, change, topics, isOwn, own)));

            // Where the mirror may not set the value, its author here is right as well.
            foreach (var repair in authors.Select(one => Judge(group.Id, one, topics, isOwn, own)).OfType<Repair>())
            {
                var text = $"{repair.Change.SetBy} has set {repair.Change.Name} of group {group.Id} only at the source";
                found.Enqueue(new Repair(text, group.Id, repair.Change, topics));
            }
        }

        async Task<List<Difference>> ApplyAsync()
        {
            // Each config goes alone, so that one that is refused does not keep the dead letter topic away.
            var failures = await MirrorLink.ForEachAsync(
                differences.OfType<Repair>(), one => ChangeAsync(one, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            return [.. differences.Where(one => one is not Repair), .. Difference.Of(failures)];
        }
    }

    private static IEnumerable<string> TopicsOf(GroupPositions group) =>
        group.Offsets.Keys.Concat(group.Unbegun).Select(partition => partition.Topic).Distinct();

    private static Dictionary<string, ConfigEntry> SetIn(IReadOnlyList<ConfigEntry> configs) => configs
        .Where(entry => entry is { Source: ConfigSource.Group, Value: not null })
        .ToDictionary(entry => entry.Name);

    // The source must not decide where the records of this cluster's own topics go, nor write to those topics.
    private static Difference Judge(
        string group, ConfigChange change, List<string> topics, bool isOwn, HashSet<string> ownTopics)
    {
        var text = change.Value is null
            ? $"the source has removed {change.Name} from group {group}"
            : $"group {group} has {change.Name}={change.Value} only at the source";
        if (isOwn)
        {
            return new($"{text}. It also reads topics of this cluster, so its configs stay", DifferenceKind.Notice);
        }

        return DeadLetterKeys.Contains(change.Name) && ownTopics.Contains(change.Value?.Trim() ?? "")
            ? new Difference($"{text}. That topic belongs to this cluster: set the config here yourself if it is right")
            : new Repair(text, group, change, topics);
    }

    /// <returns>What is set for a group at the source; null if the source does not let the mirror see it.</returns>
    private async Task<Dictionary<string, ConfigEntry>?> ReadSourceAsync(
        string group, CancellationToken cancellationToken)
    {
        try
        {
            return SetIn(await link.Source.DescribeConfigsAsync(ConfigResourceType.Group, group, cancellationToken)
                .ConfigureAwait(false));
        }
        catch (KafkaException e) when (e.ErrorCode is ErrorCode.GroupAuthorizationFailed or ErrorCode.InvalidRequest)
        {
            // Groups have configs from Kafka 4.0 on.
            return e.ErrorCode == ErrorCode.InvalidRequest ? [] : null;
        }
    }

    // Only what the mirror has set is removed. The operator may have given a queue from Kafka a dead letter topic here.
    private async Task<(List<ConfigChange> Values, List<ConfigChange> Authors)> FindChangesAsync(
        string group, Dictionary<string, ConfigEntry> theirs, List<string> noted, CancellationToken cancellationToken)
    {
        if (theirs.Count + noted.Count == 0)
        {
            return ([], []);
        }

        var ours = SetIn(await link.Here.DescribeConfigsAsync(ConfigResourceType.Group, group, cancellationToken)
            .ConfigureAwait(false));
        var byIsSame = theirs.Values.ToLookup(config => config.Value == ours.GetValueOrDefault(config.Name)?.Value);
        return (
            [
                .. byIsSame[false].Select(Copy),
                .. noted.Except(theirs.Keys).Select(name => new ConfigChange(name, ConfigChangeKind.Delete, null)),
            ],
            [.. byIsSame[true].Where(HasNewAuthor).Select(Copy)]);

        // With the mirror as its author, a dead letter topic would get records that its real author may not read.
        static ConfigChange Copy(ConfigEntry config) =>
            new(config.Name, ConfigChangeKind.Set, config.Value) { SetBy = config.SetBy ?? "" };

        // Somebody has set it again at the source, for example because its author is about to lose their rights.
        bool HasNewAuthor(ConfigEntry config) => noted.Contains(config.Name)
            && config.SetBy is { Length: > 0 } && ours[config.Name].SetBy is { } author && author != config.SetBy;
    }

    /// <summary>The topics here that no mirror copies from the same source, switched ones too.</summary>
    private async Task<HashSet<string>> ListOwnTopicsAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var all = await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var local = await link.Here.ListMirrorsAsync(cancellationToken).ConfigureAwait(false);
        var copies = local.Topics.Where(one => one.IsCopying && one.SourceClusterId == view.Mirror.SourceClusterId);
        return [.. all.Select(topic => topic.Name).Except(copies.Select(topic => topic.Name))];
    }

    private async Task ChangeAsync(Repair repair, CancellationToken cancellationToken)
    {
        if (!repair.Topics.TrueForAll(topic => isCopying(topic)))
        {
            return;
        }

        try
        {
            await link.Here.IncrementalAlterConfigsAsync(
                ConfigResourceType.Group, repair.Group, [repair.Change], false, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.InvalidConfig)
        {
            throw new KafkaException(
                e.ErrorCode, $"{repair.Text}: {e.Message} (change it there, or the brokers' limits here)", e);
        }

        var note = MirrorNotes.GroupConfigs.Set(
            $"{repair.Change.Name}/{repair.Group}", repair.Change.Value is null ? null : "");
        await link.NoteAsync([note], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A config that the sync sets or removes while it still copies the topics that the group reads.</summary>
    private sealed record Repair(string Text, string Group, ConfigChange Change, List<string> Topics)
        : Difference(Text);
}
