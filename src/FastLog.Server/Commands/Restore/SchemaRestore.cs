using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Tiering.Restore;

namespace FastLog.Server.Commands.Restore;

/// <summary>Adds to <c>_schemas</c> what it lacks, and keeps the registry from giving out an old id.</summary>
internal sealed class SchemaRestore(RestoreJob job, NewBrokers brokers)
{
    // Each cluster may have given out ids after its last snapshot.
    private const long IdMargin = 100_000;

    // The record in which the registry keeps its highest id.
    private const string HighestIdKey = """{"keytype":"NOOP","subject":"fastlog.highest.id","magic":0}""";

    private static readonly TopicAndPartition Partition = new(InternalTopics.Schemas, 0);

    /// <summary>Restores them, or finds out what that would do.</summary>
    public async Task<PartReport> RunAsync(CancellationToken cancellationToken)
    {
        var report = new PartReport("schemas");
        var saved = SavedOf(job.Source, job.Options.SkipsDamage);
        if (saved is not null || brokers.HasRegistry || brokers.Topics.ContainsKey(Partition.Topic))
        {
            await report.TryAsync(() => RestoreAsync(saved, report, cancellationToken)).ConfigureAwait(false);
            report.Notes.AddRange(saved?.Skipped ?? []);
        }

        return report;
    }

    private static ValueTask<List<Entry>> ReadAsync(SavedTopic? saved, CancellationToken cancellationToken) =>
        saved?.ReadAsync(0, cancellationToken).Select(Entry.Of).ToListAsync(cancellationToken) ?? new([]);

    private static void CheckNoClash(List<Entry> old, List<Entry> present)
    {
        var schemas = old.FindAll(one => one.Schema is not null);
        var (ids, keys) = (schemas.Select(one => one.Id).ToHashSet(), schemas.Select(one => one.Key).ToHashSet());
        var known = schemas.Select(one => (one.Id, one.Schema)).ToHashSet();
        if (present.Find(one => one.Schema is not null && !known.Contains((one.Id, one.Schema))
            && (ids.Contains(one.Id) || keys.Contains(one.Key))) is { } clash)
        {
            throw new InvalidDataException(
                $"schema {clash.Id} of this cluster has the id or the version of a schema to be restored: delete the "
                + $"topic {Partition.Topic}, and restore again");
        }
    }

    private SavedTopic? SavedOf(FoundCluster cluster, bool skipsDamage) =>
        SavedTopic.OfState(job.Survey.Store, cluster, Partition.Topic, skipsDamage);

    private async Task RestoreAsync(SavedTopic? saved, PartReport report, CancellationToken cancellationToken)
    {
        var end = await OpenAsync(saved, cancellationToken).ConfigureAwait(false);
        var present = end == 0 ? [] : await job.ReadAsync(Partition, 0, end, cancellationToken).Select(Entry.Of)
            .ToListAsync(cancellationToken).ConfigureAwait(false);

        // Ids are protected even if the schemas cannot come back yet.
        List<Entry> old = [], missing = [];
        await report.TryAsync(async () =>
        {
            old = await ReadAsync(saved, cancellationToken).ConfigureAwait(false);
            if (job.Options.Topics?.Matches(Partition.Topic) != false)
            {
                var newest = Enumerable.Reverse(old).DistinctBy(one => one.Key).Reverse().ToList();
                report.SavedCount = newest.Count(one => one.Schema is not null);
                CheckNoClash(newest, present);
                missing = [.. newest.ExceptBy(present.Select(one => one.Key).Append(HighestIdKey), one => one.Key)];
            }
        }).ConfigureAwait(false);
        var highestId = old.Select(one => one.Id).Append(0).Max();
        if (!present.Exists(one => one.Id >= highestId + IdMargin))
        {
            var floor = await FindFloorAsync(highestId, cancellationToken).ConfigureAwait(false);
            missing.Insert(0, Entry.OfHighestId(floor));
            report.Notes.Add($"new schemas get ids above {floor}");
        }

        await using var loader = new RecordLoader(job.Client, Partition, end);
        foreach (var entry in job.Options.Executes ? missing : [])
        {
            await loader.AddAsync(entry.Record with { TimestampMs = TopicProducer.Now }, cancellationToken)
                .ConfigureAwait(false);
        }

        await loader.FlushAsync().ConfigureAwait(false);
        report.RestoredCount = missing.Count(one => one.Schema is not null);
    }

    // A cluster that was restored before has written records with its own ids to the same folders.
    private async Task<long> FindFloorAsync(long highestId, CancellationToken cancellationToken)
    {
        foreach (var other in job.Contents.RelativesOf(job.Source))
        {
            List<Entry> entries = [];
            await RestoreJob.TryAsync(async () =>
                entries = await ReadAsync(SavedOf(other, skipsDamage: true), cancellationToken).ConfigureAwait(false))
                .ConfigureAwait(false);
            highestId = entries.Select(one => one.Id).Append(highestId + IdMargin).Max();
        }

        return Math.Min(highestId + IdMargin, int.MaxValue);
    }

    /// <returns>Where the topic ends.</returns>
    private async Task<long> OpenAsync(SavedTopic? saved, CancellationToken cancellationToken)
    {
        const int usualReplicas = 3;
        if (!brokers.Topics.ContainsKey(Partition.Topic))
        {
            var replicas = (short)Math.Min(saved?.Topic.ReplicationFactor ?? usualReplicas, brokers.Count);
            var (restorable, _) = RestorableConfigs.Of(
                Configs.TopicConfigDefinitions.Catalog.Find, saved?.Topic.Configs.AsEnumerable() ?? []);
            var configs = new Dictionary<string, string>(restorable)
            {
                ["cleanup.policy"] = "compact",
                ["min.insync.replicas"] = replicas >= usualReplicas ? "2" : "1",
            };
            try
            {
                var topic = new NewTopic(Partition.Topic, 1, replicas) { Configs = configs };
                await job.Admin.CreateTopicAsync(topic, !job.Options.Executes, cancellationToken).ConfigureAwait(false);
                return 0;
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
            {
                // The registry has just made it.
            }
        }

        return await job.EndOffsetAsync(Partition, cancellationToken).ConfigureAwait(false);
    }

    private sealed record Entry(ConsumedRecord Record, string Key, long Id, string? Schema)
    {
        public static Entry Of(ConsumedRecord record)
        {
            var key = Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span);
            try
            {
                var value = record.Value is { } bytes ? JsonNode.Parse(bytes.Span) : null;
                return new Entry(record, key, (int?)value?["id"] ?? 0, value?["schema"]?.ToString());
            }
            catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException
                or ArgumentException)
            {
                // The registry skips it too.
                return new Entry(record, key, 0, null);
            }
        }

        public static Entry OfHighestId(long id) => Of(new ConsumedRecord
        {
            Topic = Partition.Topic,
            Partition = 0,
            Offset = 0,
            TimestampMs = TopicProducer.Now,
            TimestampType = TimestampType.CreateTime,
            Key = Encoding.UTF8.GetBytes(HighestIdKey),
            Value = Encoding.UTF8.GetBytes(new JsonObject { ["id"] = id }.ToJsonString()),
        });
    }
}
