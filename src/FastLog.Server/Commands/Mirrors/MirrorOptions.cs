using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Operations;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;

namespace FastLog.Server.Commands.Mirrors;

/// <summary>The options that say what a mirror is like, for <c>create</c>, <c>update</c> and <c>reverse</c>.</summary>
internal sealed class MirrorOptions(bool needsSource)
{
    private const int SyncIntervalMsMin = 100;

    private static readonly MirrorSettings Defaults = new();

    private readonly Option<string?> _from = new("--from")
    {
        Description = "Brokers of the source, separated by commas.",
        HelpName = "HOST:PORT",
        Required = needsSource,
    };

    private readonly Option<string?> _topics = Of<string?>(
        "--topics",
        "PATTERN",
        "Copy the topics whose whole name matches this regular expression. Default: all but __*, _confluent* and "
        + "_fastlog_tables.");

    private readonly Option<string?> _exclude =
        Of<string?>("--exclude", "PATTERN", "Do not start mirroring topics that match this regular expression.");

    private readonly Option<string[]> _configs = Of<string[]>(
        "--config", "key=value", "A topic config that overrides the source's; key= removes it. Repeatable.");

    private readonly Option<short?> _replicationFactor = Of<short?>(
        "--replication-factor",
        "N",
        "The replication factor of new mirrored topics. Default: 3, or the source's if that is higher, "
        + "limited to the number of brokers.");

    private readonly Option<long?> _throttle = new("--throttle")
    {
        Description = "Copy at most this many bytes per second to each broker, such as 50MB/s; 0 for no limit.",
        HelpName = "BYTES",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            var bytes = long.TryParse(text, CultureInfo.InvariantCulture, out var number)
                ? number
                : Amounts.WholeBytesOf(text, isRate: true);
            if (bytes is null)
            {
                result.AddError($"--throttle {text}: not a number of bytes, or a rate such as 50MB/s");
            }

            return bytes;
        },
    };

    private readonly Option<bool?> _topicConfigs = Of<bool?>(
        "--topic-configs", "true|false", "Whether to mirror topic configs: true (the default) or false.");

    private readonly Option<bool?> _groups = Of<bool?>(
        "--groups", "true|false", "Whether to mirror group offsets and configs: true (the default) or false.");

    private readonly Option<bool?> _acls =
        Of<bool?>("--acls", "true|false", "Whether to mirror ACLs: true (the default) or false.");

    private readonly Option<int?> _interval = Of<int?>(
        "--sync-interval-ms",
        "MS",
        $"How often new topics, configs, offsets and ACLs are looked for. Default: {Defaults.SyncIntervalMs}.");

    /// <summary>The options, for one command.</summary>
    public Option[] All =>
    [
        _from, SourceConfig.Option(), _topics, _exclude, _configs, _replicationFactor, _throttle, _topicConfigs,
        _groups, _acls, _interval,
    ];

    /// <summary>The settings that a command line asks for, and the request that creates or updates a mirror.</summary>
    /// <exception cref="FormatException">A value makes no sense.</exception>
    public (MirrorSettings Settings, MirrorChange Change) Read(ParseResult parsed, MirrorDescription? existing)
    {
        var old = existing is null ? Defaults : MirrorSettings.In(existing.Notes);
        var configs = (parsed.GetValue(_configs) ?? []).Select(ConfigOf).Distinct().ToList();
        if (configs.CountBy(config => config.Key).FirstOrDefault(key => key.Value > 1).Key is { } twice)
        {
            throw new FormatException($"--config {twice} is given with different values: choose one");
        }

        var settings = new MirrorSettings
        {
            Topics = parsed.GetValue(_topics) ?? old.Topics,
            IsPatternGiven = parsed.GetValue(_topics) is not null || old.IsPatternGiven,
            Exclude = parsed.GetValue(_exclude) ?? old.Exclude,
            Configs = configs.UnionBy(old.Configs, config => config.Key)
                .Where(config => config.Value.Length > 0).ToDictionary(),
            ReplicationFactor = parsed.GetValue(_replicationFactor) ?? old.ReplicationFactor,
            TopicConfigs = parsed.GetValue(_topicConfigs) ?? old.TopicConfigs,
            Groups = parsed.GetValue(_groups) ?? old.Groups,
            Acls = parsed.GetValue(_acls) ?? old.Acls,
            SyncIntervalMs = parsed.GetValue(_interval) ?? old.SyncIntervalMs,
        };
        settings.CheckPatterns();
        RequireAtLeast(_replicationFactor, settings.ReplicationFactor, 1);
        RequireAtLeast(_interval, settings.SyncIntervalMs, SyncIntervalMsMin);
        RequireAtLeast(_throttle, parsed.GetValue(_throttle), 0);
        return (settings, new MirrorChange(existing is null ? MirrorAction.Create : MirrorAction.Update)
        {
            BootstrapServers = parsed.GetValue(_from),
            Properties = SourceConfig.ForBrokers(parsed),
            BytesPerSecond = parsed.GetValue(_throttle),
            Notes = [settings.ToNote()],
        });
    }

    private static Option<T> Of<T>(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };

    private static KeyValuePair<string, string> ConfigOf(string text)
    {
        var config = KeyValueText.ParseConfig(text, "--config");
        var refusal = TopicConfigDefinitions.Catalog.Find(config.Key) is not { } key ? "topics have no such key"
            : config.Value.Length > 0 ? key.WhyRefused(config.Value)
            : null;
        return refusal is null ? config : throw new FormatException($"--config {text}: {refusal}");
    }

    private static void RequireAtLeast(Option option, long? value, long min)
    {
        if (value < min)
        {
            throw new FormatException($"{option.Name} cannot be below {min}");
        }
    }
}
