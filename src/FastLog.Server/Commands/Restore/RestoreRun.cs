using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Server.Commands.Topics;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using ConfigResourceType = FastLog.Client.ConfigResourceType;
using RestoredTopic = FastLog.Metadata.Control.RestoredTopic;

namespace FastLog.Server.Commands.Restore;

/// <summary>What the command line asks of a restore.</summary>
internal sealed record RestoreOptions
{
    /// <summary>False only shows what would be done.</summary>
    public bool Executes { get; init; }

    /// <summary>Null for all topics and the brokers' configs.</summary>
    public TopicPattern? Topics { get; init; }

    /// <summary>No topic gets more replicas.</summary>
    public short ReplicationFactorMax { get; init; } = short.MaxValue;

    /// <summary>What is set on every topic.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> TopicConfigs { get; init; } = [];

    /// <summary>Whether a topic is restored although offsets are left out.</summary>
    public bool SkipsDamage { get; init; }
}

/// <summary>One restore. Each topic comes back whole or not at all, so a run can be repeated.</summary>
internal sealed class RestoreRun(
    AdminClient admin, StoreSurvey survey, StoreContents contents, FoundCluster source, RestoreOptions options)
{
    // The lost cluster went on giving out ids after its last manifest.
    private const long ProducerIdMargin = 1_000_000_000;
    private const int FaultsShownMax = 5;

    private readonly ClusterManifest _manifest = source.Manifest!;
    private string _step = "broker configs";

    /// <summary>Where it is.</summary>
    public string Progress => $"{Volatile.Read(ref _step)}; {survey.ManifestsCount} segments read";

    /// <summary>Restores, or finds out what that would do.</summary>
    /// <exception cref="IOException">The store fails.</exception>
    /// <exception cref="KafkaException">The cluster cannot be reached.</exception>
    public async Task<RestoreReport> RunAsync(NewBrokers brokers, CancellationToken cancellationToken)
    {
        var wanted = _manifest.Topics.Where(topic => options.Topics?.Matches(topic.Name) != false).ToList();
        if (wanted.Count == 0 && options.Topics is { } pattern)
        {
            throw new InvalidDataException($"no topic of cluster {_manifest.ClusterId} matches {pattern.Text}");
        }

        // First, because topics inherit from them.
        var configs = options.Topics is null ? await RestoreConfigsAsync(cancellationToken).ConfigureAwait(false) : [];
        brokers.Take(configs.Where(config => config.Error is null));
        List<TopicReport> topics = [];
        foreach (var topic in wanted)
        {
            Volatile.Write(ref _step, $"topic {topics.Count + 1} of {wanted.Count}: {topic.Name}");
            topics.Add(await RestoreAsync(topic, brokers, cancellationToken).ConfigureAwait(false));
        }

        return new RestoreReport(
            options.Executes,
            ListedCluster.Of(source),
            configs,
            topics,
            [.. contents.Unnamed().Select(folder => folder.Prefix)]);
    }

    // After a lost connection or a timeout nobody knows what was done; running the command again finds out.
    private static bool IsRefusal(KafkaException e) =>
        !e.ErrorCode.IsRetriable() && e.ErrorCode != ErrorCode.BrokerNotAvailable;

    private static IEnumerable<string> DescribeDamage(FoundTopic found) => found.Partitions
        .SelectMany((chain, index) => chain.LeftOut.Select(range =>
            $"damage costs partition {index} the offsets {range.FirstOffset} to {range.EndOffset - 1}"))
        .Concat(found.Faults.Take(FaultsShownMax));

    private async Task<List<RestoredConfig>> RestoreConfigsAsync(CancellationToken cancellationToken)
    {
        var present = await admin.DescribeConfigsAsync(ConfigResourceType.Broker, "", cancellationToken)
            .ConfigureAwait(false);
        var missing = _manifest.BrokerConfigs
            .Where(pair => !present.Any(config => config.Name == pair.Key && config.Value == pair.Value))
            .Select(pair => new ConfigChange(pair.Key, ConfigChangeKind.Set, pair.Value))
            .ToList();

        // Some are valid only together. When one is refused, the others still count.
        var error = missing.Count == 0 ? null : await TrySetAsync(missing, cancellationToken).ConfigureAwait(false);
        List<RestoredConfig> set = [];
        foreach (var change in missing)
        {
            set.Add(new RestoredConfig(
                change.Name,
                change.Value!,
                error is null ? null : await TrySetAsync([change], cancellationToken).ConfigureAwait(false)));
        }

        return set;
    }

    private async Task<string?> TrySetAsync(List<ConfigChange> changes, CancellationToken cancellationToken)
    {
        try
        {
            await admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Broker, "", changes, !options.Executes, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (KafkaException e) when (IsRefusal(e))
        {
            return e.Message;
        }
    }

    private async Task<TopicReport> RestoreAsync(
        TopicManifest old, NewBrokers brokers, CancellationToken cancellationToken)
    {
        var configs = new Dictionary<string, string>(old.Configs);
        foreach (var (name, value) in options.TopicConfigs)
        {
            configs[name] = value;
        }

        var replicas = Math.Min(old.ReplicationFactor, options.ReplicationFactorMax);
        var topic = new NewTopic(old.Name, old.PartitionsCount, replicas) { Configs = configs };
        var report = new TopicReport(old.Name, RestoreState.Empty, old.PartitionsCount, replicas);
        try
        {
            if (old.Folder is not { } folder)
            {
                await admin.CreateTopicAsync(topic, !options.Executes, cancellationToken).ConfigureAwait(false);
                return report;
            }

            var kept = brokers.RetentionToKeep(old).Where(limit => configs.TryAdd(limit.Key, limit.Value)).ToList();

            // Asked first, so that no folder is read whose topic is restored already or would be refused.
            var empty = new RestoredTopic(folder.Id, 0, 0, [new RemoteLog(folder)]);
            await admin.CreateTopicAsync(topic, empty.Encode(), validateOnly: true, cancellationToken)
                .ConfigureAwait(false);
            var notes = kept.Select(limit => $"gets {limit.Key}={limit.Value}, because the new brokers keep less");
            var found = await survey.ReadTopicAsync(folder, old.PartitionsCount, cancellationToken)
                .ConfigureAwait(false);
            report = report with
            {
                PartitionsCount = found.Partitions.Count,
                Partitions = [.. found.Partitions.Select(PartitionReport.Of)],
                Notes = [.. notes, .. DescribeDamage(found)],
            };
            if (!options.SkipsDamage && found.Partitions.Any(chain => chain.LeftOut.Count > 0))
            {
                return Failed("segments are missing or damaged: put them back, or add --skip-damage");
            }

            var restored = new RestoredTopic(
                folder.Id,
                found.LeaderEpochMax + RestoredTopic.LeaderEpochMargin,
                contents.NextProducerId + ProducerIdMargin,
                [.. found.Partitions.Select(chain => chain.Log)]);
            await admin.CreateTopicAsync(topic, restored.Encode(), !options.Executes, cancellationToken)
                .ConfigureAwait(false);
            return report with { State = RestoreState.Restored };
        }
        catch (KafkaException e) when (IsRefusal(e))
        {
            return e.ErrorCode switch
            {
                ErrorCode.TopicAlreadyExists => report with { State = RestoreState.Exists },
                ErrorCode.InvalidReplicationFactor => Failed($"{e.Message} Add brokers, or --replication-factor."),
                _ => Failed(e.Message),
            };
        }

        TopicReport Failed(string error) => report with { State = RestoreState.Failed, Error = error };
    }
}
