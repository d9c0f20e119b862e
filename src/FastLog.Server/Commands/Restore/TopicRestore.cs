using FastLog.Client;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using RestoredTopic = FastLog.Metadata.Control.RestoredTopic;

namespace FastLog.Server.Commands.Restore;

/// <summary>Brings one topic back: from its segments, from its snapshots, or empty.</summary>
internal sealed class TopicRestore(RestoreJob job, NewBrokers brokers, GroupRestore groups, TopicManifest old)
{
    // The lost cluster went on giving out ids after its last manifest.
    private const long ProducerIdMargin = 1_000_000_000;
    private const int FaultsShownMax = 5;

    private bool HasSnapshots => TieringRules.AsksForSnapshots(old.Configs);

    /// <summary>Restores it, or finds out what that would do.</summary>
    public async Task<TopicReport> RunAsync(CancellationToken cancellationToken)
    {
        var (topic, report) = Plan();
        try
        {
            if (old.Folder is { } folder)
            {
                return await RestoreTieredAsync(topic, folder, report, cancellationToken).ConfigureAwait(false);
            }

            if (HasSnapshots)
            {
                var saved = new SavedTopic(job.Survey.Store, job.Source, old, job.Options.SkipsDamage);
                return await new CompactedRestore(job, topic, saved, groups)
                    .RunAsync(report, brokers.Topics.GetValueOrDefault(old.Name), cancellationToken)
                    .ConfigureAwait(false);
            }

            await job.Admin.CreateTopicAsync(topic, !job.Options.Executes, cancellationToken).ConfigureAwait(false);
            return report;
        }
        catch (InvalidDataException e)
        {
            return Failed(report, e.Message);
        }
        catch (KafkaException e) when (RestoreJob.IsRefusal(e))
        {
            return e.ErrorCode switch
            {
                ErrorCode.TopicAlreadyExists when !HasSnapshots =>
                    await KeepAsync(report, cancellationToken).ConfigureAwait(false),
                ErrorCode.InvalidReplicationFactor =>
                    Failed(report, $"{e.Message} Add brokers, or set --replication-factor."),
                _ => Failed(report, e.Message),
            };
        }
    }

    private static TopicReport Failed(TopicReport report, string error) =>
        report with { State = RestoreState.Failed, Error = error };

    private (NewTopic, TopicReport) Plan()
    {
        var (configs, notes) = RestorableConfigs.Of(
            TopicConfigDefinitions.Catalog.Find,
            old.Configs.ExceptBy(job.Options.TopicConfigs.Select(given => given.Key), saved => saved.Key));
        foreach (var (name, value) in job.Options.TopicConfigs)
        {
            configs[name] = value;
        }

        if (HasSnapshots)
        {
            // It may have inherited the policy from the lost brokers' files.
            configs.TryAdd(
                "cleanup.policy", old is { RetentionMs: < 0, RetentionBytes: < 0 } ? "compact" : "compact,delete");
        }

        var mayExpire = old.Folder is not null
            || (HasSnapshots && configs["cleanup.policy"].Contains("delete", StringComparison.Ordinal));
        var kept = brokers.RetentionToKeep(old).Where(limit => mayExpire && configs.TryAdd(limit.Key, limit.Value));
        var replicas = Math.Min(old.ReplicationFactor, job.Options.ReplicationFactorMax);
        var report = new TopicReport(old.Name, RestoreState.Empty, old.PartitionsCount, replicas)
        {
            Notes =
            [
                .. notes,
                .. kept.Select(limit =>
                    $"gets {limit.Key}={limit.Value}, because the new brokers have a lower default retention"),
            ],
        };
        return (new NewTopic(old.Name, old.PartitionsCount, replicas) { Configs = configs }, report);
    }

    // It comes back whole or not at all.
    private async Task<TopicReport> RestoreTieredAsync(
        NewTopic topic, RemoteFolder folder, TopicReport report, CancellationToken cancellationToken)
    {
        // Asked first, so that no folder is read whose topic is restored already or would be refused.
        var empty = new RestoredTopic(folder.Id, 0, 0, [new RemoteLog(folder)]);
        await job.Admin.CreateTopicAsync(topic, empty.Encode(), validateOnly: true, cancellationToken)
            .ConfigureAwait(false);
        var found = await ReadAsync(folder, cancellationToken).ConfigureAwait(false);
        report = report with
        {
            PartitionsCount = found.Partitions.Count,
            Partitions = [.. found.Partitions.Select(PartitionReport.Of)],
            Notes =
                [.. report.Notes, .. found.Partitions.SelectMany(DescribeDamage), .. found.Faults.Take(FaultsShownMax)],
        };
        if (!job.Options.SkipsDamage && found.Partitions.Any(chain => chain.LeftOut.Count > 0))
        {
            return Failed(
                report, $"segments in {folder.Prefix} are missing or damaged: put them back, or add --skip-damage");
        }

        var restored = new RestoredTopic(
            folder.Id,
            Math.Max(found.LeaderEpochMax, old.Logs?.Max(log => (int?)log.LeaderEpoch) ?? 0)
                + RestoredTopic.LeaderEpochMargin,
            job.Contents.NextProducerId + ProducerIdMargin,
            [.. found.Partitions.Select(chain => chain.Log)])
        {
            FolderName = old.FolderName,
        };
        await job.Admin.CreateTopicAsync(topic, restored.Encode(), !job.Options.Executes, cancellationToken)
            .ConfigureAwait(false);
        foreach (var (index, log) in restored.Logs.Index())
        {
            PlacePositions(index, log, log.EndOffset);
        }

        return report with { State = RestoreState.Restored };
    }

    // An earlier run has made the topic, and may have left positions to set.
    private async Task<TopicReport> KeepAsync(TopicReport report, CancellationToken cancellationToken)
    {
        var count = brokers.Topics.GetValueOrDefault(old.Name)?.Partitions.Count ?? old.PartitionsCount;
        var waiting = Enumerable.Range(0, count).Where(index => groups.PositionsIn(new(old.Name, index)).Any())
            .ToHashSet();
        if (old.Folder is { } folder && waiting.Count > 0)
        {
            var found = await ReadAsync(folder, cancellationToken).ConfigureAwait(false);
            foreach (var (index, chain) in found.Partitions.Index().Where(one => waiting.Contains(one.Index)))
            {
                var end = await job.EndOffsetAsync(new(old.Name, index), cancellationToken).ConfigureAwait(false);
                PlacePositions(index, chain.Log, end);
            }
        }

        return report with { State = RestoreState.Exists, PartitionsCount = count, Notes = [] };
    }

    private async Task<FoundTopic> ReadAsync(RemoteFolder folder, CancellationToken cancellationToken)
    {
        var found = await job.Survey.ReadTopicAsync(folder, old.PartitionsCount, cancellationToken)
            .ConfigureAwait(false);
        var chains = found.Partitions.Select((chain, index) => Expected(index).Complete(chain));
        return found with { Partitions = [.. chains] };
    }

    private ExpectedLog Expected(int partition) => old.Logs?.ElementAtOrDefault(partition) ?? default;

    private IEnumerable<string> DescribeDamage(SegmentChain chain, int index) =>
        old.Logs is null && chain.Log.EndOffset == 0
            ? [$"partition {index} has no objects, and an earlier release did not note whether it had any"]
            : chain.LeftOut.Select(range =>
                "because of missing or damaged objects, "
                + $"partition {index} loses the offsets {range.FirstOffset} to {range.EndOffset - 1}");

    // A group may have read what was not uploaded. New records get those offsets, and it must not skip them.
    private void PlacePositions(int index, RemoteLog log, long endOffset)
    {
        var oldEnd = Expected(index).OwnEndOf(log);
        foreach (var position in groups.PositionsIn(new(old.Name, index)))
        {
            position.RestoredOffset = Math.Min(endOffset, Math.Max(log.StartOffset, Math.Min(position.Offset, oldEnd)));
        }
    }
}
