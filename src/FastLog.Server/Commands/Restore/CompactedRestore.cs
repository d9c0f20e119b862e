using System.Globalization;
using FastLog.Client;
using FastLog.Configs;
using ConfigChange = FastLog.Client.ConfigChange;

namespace FastLog.Server.Commands.Restore;

/// <summary>
/// Brings a compacted topic back by writing the records of its snapshots again. They get the offsets from 0 on, so a
/// partition's end says how far an interrupted run came. The topic gets its own configs last.
/// </summary>
internal sealed class CompactedRestore(RestoreJob job, NewTopic topic, SavedTopic saved, GroupRestore groups)
{
    // Old records keep their timestamps, and no limit that was set after they were written refuses them.
    private static readonly Dictionary<string, string> WhileLoading = new()
    {
        [TieringRules.SnapshotKey] = "false",
        ["cleanup.policy"] = "compact",
        ["confluent.key.schema.validation"] = "false",
        ["confluent.value.schema.validation"] = "false",
        ["max.message.bytes"] = RecordLoader.RecordBytesMax.ToString(CultureInfo.InvariantCulture),
        ["segment.bytes"] = "1073741824",
        ["message.timestamp.type"] = "CreateTime",
        ["message.timestamp.before.max.ms"] = long.MaxValue.ToString(CultureInfo.InvariantCulture),
        ["message.timestamp.after.max.ms"] = long.MaxValue.ToString(CultureInfo.InvariantCulture),
    };

    private bool _hasLoaded;

    /// <summary>Restores it, or reads what that would write.</summary>
    /// <exception cref="InvalidDataException">A snapshot is not whole, or the topic holds other records.</exception>
    public async Task<TopicReport> RunAsync(
        TopicReport report, TopicMetadata? present, CancellationToken cancellationToken)
    {
        if (present is null)
        {
            await job.Admin.CreateTopicAsync(topic, validateOnly: true, cancellationToken).ConfigureAwait(false);
            var loading = topic with { Configs = WhileLoading.UnionBy(topic.Configs, one => one.Key).ToDictionary() };
            await job.Admin.CreateTopicAsync(loading, !job.Options.Executes, cancellationToken).ConfigureAwait(false);
        }
        else if (present.Partitions.Count < topic.PartitionsCount)
        {
            throw AnotherTopic();
        }

        List<PartitionReport> partitions = [];
        for (var index = 0; index < topic.PartitionsCount; index++)
        {
            var partition = new TopicAndPartition(topic.Name, index);
            var end =
                present is null ? 0 : await job.EndOffsetAsync(partition, cancellationToken).ConfigureAwait(false);
            partitions.Add(await LoadAsync(partition, end, cancellationToken).ConfigureAwait(false));
        }

        var isUnfinished = present is null || await IsUnfinishedAsync(cancellationToken).ConfigureAwait(false);
        if (isUnfinished && job.Options.Executes)
        {
            var changes = WhileLoading.Keys.Union(topic.Configs.Keys).Select(key =>
                topic.Configs.TryGetValue(key, out var value)
                    ? new ConfigChange(key, ConfigChangeKind.Set, value)
                    : new ConfigChange(key, ConfigChangeKind.Delete, null));
            await job.Admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Topic, topic.Name, [.. changes], false, cancellationToken).ConfigureAwait(false);
        }

        return report with
        {
            State = isUnfinished || _hasLoaded ? RestoreState.Restored : RestoreState.Exists,
            Partitions = partitions,
            Notes = [.. report.Notes, .. saved.Skipped],
        };
    }

    private static bool AreEqual(ReadOnlyMemory<byte>? one, ReadOnlyMemory<byte>? other) =>
        one.HasValue == other.HasValue && one.GetValueOrDefault().Span.SequenceEqual(other.GetValueOrDefault().Span);

    private InvalidDataException AnotherTopic() =>
        new($"Another topic is called '{topic.Name}'. Delete it to restore this one.");

    // A client may have made the topic too, without any configs.
    private async Task<bool> IsUnfinishedAsync(CancellationToken cancellationToken)
    {
        var configs = await job.Admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic.Name, cancellationToken)
            .ConfigureAwait(false);
        var values = configs.ToDictionary(config => config.Name, config => config.Value);
        return !values.ContainsKey(TieringRules.SnapshotKey)
            || WhileLoading.All(loading => values.GetValueOrDefault(loading.Key) == loading.Value);
    }

    private async Task<PartitionReport> LoadAsync(
        TopicAndPartition partition, long endOffset, CancellationToken cancellationToken)
    {
        await using var loader = new RecordLoader(job.Client, partition, endOffset);
        var positions = new Queue<SavedPosition>(groups.PositionsIn(partition).OrderBy(one => one.Offset));
        var (count, sizeInBytes, previous) = (0L, 0L, (ConsumedRecord?)null);
        await foreach (var record in saved.ReadAsync(partition.Partition, cancellationToken).ConfigureAwait(false))
        {
            PlacePositions(record.Offset);
            if (count == endOffset)
            {
                await CheckAsync(partition, count - 1, previous, cancellationToken).ConfigureAwait(false);
            }

            if (count >= endOffset && job.Options.Executes)
            {
                await loader.AddAsync(record, cancellationToken).ConfigureAwait(false);
            }

            sizeInBytes += record.Key.GetValueOrDefault().Length + record.Value.GetValueOrDefault().Length;
            (count, previous) = (count + 1, record);
        }

        PlacePositions(long.MaxValue);
        _hasLoaded |= count > endOffset;
        await (count > endOffset ? loader.FlushAsync() : CheckAsync(partition, count - 1, previous, cancellationToken))
            .ConfigureAwait(false);
        return new PartitionReport(partition.Partition, 0, count, SegmentsCount: 0, sizeInBytes, []);

        void PlacePositions(long oldOffset)
        {
            while (positions.TryPeek(out var next) && next.Offset <= oldOffset)
            {
                positions.Dequeue().RestoredOffset = count;
            }
        }
    }

    // What the partition holds already must be what an earlier run wrote. Compaction may have removed it since.
    private async Task CheckAsync(
        TopicAndPartition partition, long offset, ConsumedRecord? expected, CancellationToken cancellationToken)
    {
        if (expected is not null
            && await job.ReadAsync(partition, offset, offset + 1, cancellationToken)
                .AnyAsync(
                    found => !AreEqual(found.Key, expected.Key) || !AreEqual(found.Value, expected.Value),
                    cancellationToken)
                .ConfigureAwait(false))
        {
            throw AnotherTopic();
        }
    }
}
