using System.Globalization;
using FastLog.Client;
using FastLog.Iceberg.Writing;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Iceberg.Status;

/// <summary>The records of a topic that its table lacks.</summary>
/// <param name="Lag">Their offsets, up to the first open transaction; null if a partition does not answer.</param>
/// <param name="Deleted">Those that the log has lost. A running writer may still hold them in memory.</param>
/// <param name="RetentionWarning">Set when some have used three quarters of the topic's retention.</param>
public sealed record Backlog(long? Lag, IReadOnlyList<TableGap> Deleted, string? RetentionWarning)
{
    private const double WarningShare = 0.75;

    // Searching by time reads the oldest part of each log, often from an object store. So a search that found no old
    // record is believed for a small share of the retention.
    private const double SearchIntervalShare = 0.02;
    private const long SearchIntervalMsMax = 10 * TimeSpan.MillisecondsPerMinute;

    public LagHistory History { get; private init; } = LagHistory.Empty;

    /// <summary>When the logs were last searched for old records, and with which retention.</summary>
    private (long AtMs, long RetentionMs)? Search { get; init; }

    /// <summary>Measures some partitions, or all for null. Null if the topic is gone or hidden from the user.</summary>
    public static async Task<Backlog?> ReadAsync(
        AdminClient admin,
        TableProgress progress,
        IReadOnlyCollection<TopicAndPartition>? partitions,
        Backlog? previous,
        long nowMs,
        CancellationToken cancellationToken)
    {
        if (await OrNullAsync(admin.DescribeTopicAsync(progress.Topic, cancellationToken)) is not { } topic)
        {
            return null;
        }

        var isReplaced = !topic.FormerIds.Append(topic.Id).Select(UuidText.Format).Contains(progress.TopicId);
        partitions ??= [.. topic.Partitions.Select(partition => new TopicAndPartition(topic.Name, partition.Index))];
        var ends = await ListAsync(partitions, StartPosition.Latest);
        var lagging = ends.Keys.Where(name => OffsetOf(name) < ends[name]).OrderBy(name => name.Partition).ToList();
        var starts = await ListAsync(lagging, StartPosition.Earliest);
        var deleted =
            from name in lagging
            where OffsetOf(name) < starts.GetValueOrDefault(name)
            select new TableGap(name.Partition, OffsetOf(name), starts[name], GapCause.Deleted, nowMs);
        var search = previous is { RetentionWarning: null } ? previous.Search : null;
        var warning = lagging.Count == 0 ? null : await WarningAsync();
        return new Backlog(ends.Count == partitions.Count ? lagging.Sum(LagOf) : null, [.. deleted], warning)
        {
            Search = search,
            History = (previous?.History ?? LagHistory.Empty)
                .After(lagging.ToDictionary(name => name.Partition, name => (OffsetOf(name), ends[name])), nowMs),
        };

        long OffsetOf(TopicAndPartition name) => isReplaced ? 0 : progress.PositionOf(name.Partition).Offset;

        long LagOf(TopicAndPartition name) =>
            Math.Max(0, ends[name] - Math.Max(OffsetOf(name), starts.GetValueOrDefault(name)));

        async Task<string?> WarningAsync()
        {
            var (ms, bytes) = await RetentionOfAsync(admin, topic.Name, cancellationToken);
            var cutoffMs = nowMs - (long)(ms * WarningShare);
            var isDue = search is not { } last || last.RetentionMs != ms
                || Math.Abs(nowMs - last.AtMs) >= Math.Min(ms * SearchIntervalShare, SearchIntervalMsMax);
            Dictionary<TopicAndPartition, long> recent = [];
            if (isDue && ms >= 0 && cutoffMs > 0)
            {
                recent = await ListAsync(lagging, StartPosition.AtTimestamp(cutoffMs));
                search = (nowMs, ms);
            }

            var recordBytes = (double)progress.ReadBytes / Math.Max(1, progress.Rows + progress.Rejected);

            // The offset is -1 if all records are older.
            return Warning("retention.ms", name => recent.TryGetValue(name, out var first)
                    && (first < 0 || first > OffsetOf(name)))
                ?? Warning("retention.bytes", name => bytes >= 0 && LagOf(name) * recordBytes > bytes * WarningShare);
        }

        string? Warning(string key, Func<TopicAndPartition, bool> isAtRisk) =>
            lagging.Where(isAtRisk).ToList() is [var first, ..] all
                ? $"retention will soon delete records that the table lacks, in partition {first.Partition}"
                    + (all.Count > 1 ? $" and {all.Count - 1} more" : "")
                    + $": raise {key} of topic {topic.Name} until the table has caught up"
                : null;

        async Task<Dictionary<TopicAndPartition, long>> ListAsync(
            IEnumerable<TopicAndPartition> names, StartPosition place)
        {
            var listing = await admin.ListAvailableOffsetsAsync(
                [.. names.Select(name => KeyValuePair.Create(name, place))],
                IsolationLevel.ReadCommitted,
                cancellationToken);
            return listing.Found.ToDictionary(found => found.Key, found => found.Value.Offset);
        }
    }

    /// <summary>A limit is -1 if there is none.</summary>
    private static async Task<(long Ms, long Bytes)> RetentionOfAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        var configs = await OrNullAsync(admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic, cancellationToken));
        return ValueOf("cleanup.policy")?.Contains("delete", StringComparison.Ordinal) == true
            ? (LimitOf("retention.ms"), LimitOf("retention.bytes"))
            : (-1, -1);

        string? ValueOf(string key) => configs?.FirstOrDefault(config => config.Name == key)?.Value;

        long LimitOf(string key) =>
            long.TryParse(ValueOf(key), CultureInfo.InvariantCulture, out var limit) ? limit : -1;
    }

    private static async Task<T?> OrNullAsync<T>(Task<T> answer)
        where T : class
    {
        try
        {
            return await answer;
        }
        catch (KafkaException e) when (e.ErrorCode is ErrorCode.UnknownTopicOrPartition
            or ErrorCode.TopicAuthorizationFailed or ErrorCode.InvalidTopicException)
        {
            return null;
        }
    }
}
