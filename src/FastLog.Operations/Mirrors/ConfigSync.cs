using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>A config that the sync sets or removes here.</summary>
internal sealed record ConfigDifference(string Topic, ConfigChange Change, string? Here)
    : Difference($"topic {Topic} has {Change.Name}={Here} here, and should have {Change.Value ?? "the default"}");

/// <summary>Reads the configs of both sides, and makes the changes that <see cref="TopicRules"/> finds.</summary>
/// <param name="link">The clusters.</param>
/// <param name="isCopying">Whether a topic is still copied. It is asked right before each change.</param>
internal sealed class ConfigSync(MirrorLink link, Func<string, bool> isCopying)
{
    private const int TopicsAtOnceMax = 100;

    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        List<Difference> differences = [];
        var copies = new Lazy<Task<Dictionary<string, TopicMetadata>>>(async () =>
            (await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false)).ToDictionary(one => one.Name));
        foreach (var names in view.Followed.Select(topic => topic.Name).Chunk(TopicsAtOnceMax))
        {
            differences.AddRange(await CompareAsync(names, view, copies, cancellationToken).ConfigureAwait(false));
        }

        return new Comparison(differences, ApplyAsync);

        async Task<List<Difference>> ApplyAsync()
        {
            ConcurrentQueue<string> refusals = [];
            var failures = await MirrorLink.ForEachAsync(
                differences.OfType<ConfigDifference>().GroupBy(one => one.Topic),
                topic => ChangeAsync([.. topic], refusals, cancellationToken),
                cancellationToken).ConfigureAwait(false);
            return
            [
                .. differences.Where(one => one is not ConfigDifference),
                .. Difference.Of(failures.Concat(refusals.Order(StringComparer.Ordinal))),
            ];
        }
    }

    private async Task<List<Difference>> CompareAsync(
        string[] names,
        MirrorView view,
        Lazy<Task<Dictionary<string, TopicMetadata>>> copies,
        CancellationToken cancellationToken)
    {
        var settings = view.Settings;
        var keys = TopicRules.KeysOf(settings);
        var theirs = settings.TopicConfigs
            ? await link.Source.DescribeTopicConfigsAsync(names, keys, cancellationToken).ConfigureAwait(false)
            : names.ToDictionary(name => name, IReadOnlyList<ConfigEntry> (_) => []);
        var ours = await link.Here.DescribeTopicConfigsAsync(names, keys, cancellationToken).ConfigureAwait(false);
        var found = new List<Difference>?[names.Length];
        var unread = await MirrorLink.ForEachAsync(names.Index(), CompareOneAsync, cancellationToken)
            .ConfigureAwait(false);
        return
        [
            .. found.SelectMany(differences => differences ?? []),
            .. Difference.Unread(unread.Select(cause => MirrorParts.Unread(MirrorParts.Configs, cause))),
        ];

        async Task CompareOneAsync((int Index, string Name) topic)
        {
            // Asked for alone, a topic that was left out says why.
            var there = theirs.GetValueOrDefault(topic.Name)
                ?? await TopicSync.ConfigsAsync(link.Source, topic.Name, cancellationToken).ConfigureAwait(false);
            var here = ours.GetValueOrDefault(topic.Name)
                ?? await TopicSync.ConfigsAsync(link.Here, topic.Name, cancellationToken).ConfigureAwait(false);
            var differences = found[topic.Index] = TopicRules.CompareConfigs(topic.Name, there, here, settings);
            differences.AddRange(TopicRules.NoticeOfSchemas(topic.Name, there, view));
            if (TopicRules.HasLowerMinimum(there, here, settings)
                && (await copies.Value.ConfigureAwait(false)).GetValueOrDefault(topic.Name) is { } copy)
            {
                differences.AddRange(TopicRules.RaiseMinimum(copy, there, here));
            }
        }
    }

    /// <summary>Makes all changes of a topic that this cluster accepts, in one step.</summary>
    private async Task ChangeAsync(
        List<ConfigDifference> wanted, ConcurrentQueue<string> refusals, CancellationToken cancellationToken)
    {
        var topic = wanted[0].Topic;
        if (await TryAsync(wanted, validateOnly: false).ConfigureAwait(false) is null)
        {
            return;
        }

        // Some values are valid only together with another, so the refused ones get a second try.
        List<ConfigDifference> accepted = [];
        Dictionary<ConfigDifference, string> refused = [];
        foreach (var one in wanted.Concat(wanted).Where(one => !accepted.Contains(one)))
        {
            if (await TryAsync([.. accepted, one], validateOnly: true).ConfigureAwait(false) is { } why)
            {
                refused[one] = why;
                continue;
            }

            accepted.Add(one);
            refused.Remove(one);
        }

        foreach (var one in TopicRules.Withheld(accepted, refused.Keys))
        {
            accepted.Remove(one);
            refused[one] =
                "this change waits, because another config that controls which records are retained was refused";
        }

        var failure = accepted.Count > 0 ? await TryAsync(accepted, validateOnly: false).ConfigureAwait(false) : null;
        foreach (var one in wanted)
        {
            if (refused.GetValueOrDefault(one, failure!) is { } why)
            {
                refusals.Enqueue($"{one.Text}: {why} ('mirror update --config' chooses another value)");
            }
        }

        async Task<string?> TryAsync(List<ConfigDifference> some, bool validateOnly)
        {
            try
            {
                var changes = some.ConvertAll(one => one.Change);
                await (isCopying(topic)
                    ? link.Here.IncrementalAlterConfigsAsync(
                        ConfigResourceType.Topic, topic, changes, validateOnly, cancellationToken)
                    : Task.CompletedTask).ConfigureAwait(false);
                return null;
            }
            catch (KafkaException e) when (
                e.ErrorCode is ErrorCode.InvalidConfig or ErrorCode.InvalidRequest or ErrorCode.PolicyViolation)
            {
                return e.Message;
            }
        }
    }
}
