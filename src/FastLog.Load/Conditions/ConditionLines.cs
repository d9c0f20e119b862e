using FastLog.Load.Loads;
using FastLog.Load.Results;
using FastLog.Records;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Conditions;

/// <summary>One condition in plain words.</summary>
/// <param name="Name">What the condition is about.</param>
/// <param name="Text">Its value.</param>
/// <param name="IsCompared">Whether runs that differ in it get a warning.</param>
/// <param name="Effect">What a difference does to the figures, where a reader may not know that.</param>
internal sealed record ConditionLine(string Name, string Text, bool IsCompared = true, string? Effect = null);

/// <summary>The conditions of a run as the announcement, the table and the report show them.</summary>
internal static class ConditionLines
{
    /// <summary>The conditions that are known before the run.</summary>
    public static IEnumerable<ConditionLine> Of(RunConditions conditions) =>
    [
        .. conditions.Cluster is { } cluster ? OfCluster(cluster) : [],
        .. conditions.Producers is { } producers ? OfProducers(producers) : [],
        .. conditions.Consumers is { GroupsCount: > 0 } consumers ? OfConsumers(consumers) : [],
    ];

    /// <summary>The same, and those that the run itself showed.</summary>
    public static IEnumerable<ConditionLine> Of(LoadResult result)
    {
        if (result.Conditions is { } conditions)
        {
            yield return new("load", conditions.Work);
            yield return new("pace", result.Search is { } search
                ? $"the highest rate with p99 within {Ms(search.P99MsMax)}"
                : Pace(conditions.OfferedPerSecond));
            foreach (var line in Of(conditions))
            {
                yield return line;
            }

            yield return new("load generator", string.Join(
                ", ", conditions.Generators.Select(one => $"{one.Host} with {Count(one.CoresCount, "core")}")));
        }

        if (result.Produced is { BatchesCount: > 0, BytesCount: > 0 } sent)
        {
            var (records, bytes) = ((double)sent.RecordsCount / sent.BatchesCount, sent.BytesCount / sent.BatchesCount);
            yield return new("mean batch", $"{records:N1} records, {Bytes(bytes)}", IsCompared: false);
        }
        else if (result.RecordSizeBytes > 0)
        {
            yield return new("mean record", Bytes(result.RecordSizeBytes));
        }

        yield return new("warm-up", WarmUp(result), IsCompared: false);
        yield return new(
            "measured",
            $"{Seconds(result.Measured.Seconds)} from {result.StartedAt.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC",
            IsCompared: false);
    }

    public static string Pace(double? offeredPerSecond) =>
        offeredPerSecond is { } rate ? $"{rate:#,0.##} a second" : "as fast as possible";

    private static string WarmUp(LoadResult result) => result.Warmup is { } warmup
        ? $"{Seconds(warmup.Seconds)}, {(warmup.IsLevel ? "until" : "ended before")} the figures were level"
        : result.WarmupRecordsCount > 0 ? Count(result.WarmupRecordsCount, "record") : "none";

    private static IEnumerable<ConditionLine> OfCluster(ClusterConditions cluster)
    {
        yield return new("cluster", $"{cluster.BootstrapServers}, id {cluster.ClusterId ?? Unknown}", false);
        yield return new("software", cluster.Software ?? "Kafka-compatible; it does not name itself", false);
        yield return new("brokers", Known(cluster.BrokersCount));
        yield return new("security", cluster.Security ?? Unknown, Effect: "Encryption costs CPU on both sides.");
        if (cluster.Topic is null)
        {
            yield break;
        }

        yield return new("topic", cluster.Topic, IsCompared: false);
        yield return new(
            "partitions",
            Known(cluster.PartitionsCount)
                + (cluster.TopicsCount > 1 ? $" in each of {cluster.TopicsCount} topics" : ""));
        yield return new(
            "replicas",
            Known(cluster.ReplicasCount),
            Effect: "Each replica is one more copy to send and store, so fewer are faster and less safe.");
        yield return new("minimum in sync", Known(cluster.MinInSyncReplicas));
        yield return new(
            "syncs to disk",
            cluster.FlushMessages switch
            {
                null => Unknown,
                "1" => "yes, before each acknowledgement",
                var count when count == $"{long.MaxValue}" => "no, left to the operating system",
                var count => $"only every {count} records",
            },
            Effect: "A cluster that does not sync waits less, but can lose acknowledged records in a power failure.");
        if (cluster.IsTiered)
        {
            yield return new("tiered storage", "on", Effect: "Uploads cost the brokers CPU time and disk reads.");
        }
    }

    private static IEnumerable<ConditionLine> OfProducers(ProducerConditions producers)
    {
        yield return new(
            "acks",
            producers.Acks switch
            {
                "all" => "all (every in-sync replica confirms)",
                "1" => "1 (only the leader confirms)",
                _ => "0 (nobody confirms)",
            },
            Effect: "Waiting for fewer confirmations is faster and less safe.");
        yield return new("producers", List(
            $"{producers.Count:N0}",
            producers.IsIdempotent ? "idempotent" : "not idempotent",
            $"each with up to {Count(producers.InFlightMax, "request")} in flight"));
        yield return new(
            "record size",
            (producers.RecordBytesMin < producers.RecordBytesMax ? $"{Bytes(producers.RecordBytesMin)} to " : "")
                + Bytes(producers.RecordBytesMax),
            Effect: "Smaller records give more records a second, and larger ones more bytes.");
        yield return new("content", List(
            producers.Payload,
            producers.Keys == "none" ? "no keys" : $"keys {producers.Keys}",
            producers.Compression == CompressionType.None
                ? "uncompressed"
                : producers.Compression.ToString().ToLowerInvariant()));
        yield return new("partitioning", producers.Spread switch
        {
            Spread.RoundRobin => "record by record",
            Spread.Sticky => "batch by batch",
            Spread.Own => "one partition for each producer",
            _ => "by key",
        });
        yield return new(
            "batch size",
            List(
                producers.BatchBytesMax is { } bytes ? $"up to {Bytes(bytes)}" : null,
                producers.BatchRecordsMax is { } records ? $"up to {Count(records, "record")}" : null,
                producers.LingerMs is { } linger ? $"waiting up to {linger} ms to fill" : null,
                producers.RequestBytesMax is { } request ? $"up to {Bytes(request)} in a request" : null,
                producers.RequestBatchesMax is { } batches ? $"up to {batches} in a request" : null),
            Effect: "Larger batches cost the cluster less for each record.");
    }

    private static IEnumerable<ConditionLine> OfConsumers(ConsumeSettings consumers) =>
    [
        new("consumers", $"{Count(consumers.GroupsCount, "group")} of {consumers.ConsumersCount:N0}"),
        new("fetch size", List(
            $"up to {Bytes(Math.Min(consumers.FetchMaxBytes, consumers.PartitionFetchMaxBytes))} of a partition",
            consumers.FetchMinBytes > 1
                ? $"waiting up to {consumers.FetchMaxWaitMs} ms for {Bytes(consumers.FetchMinBytes)}"
                : null)),
    ];

    private static string Known(int? count) => count is null ? Unknown : $"{count:N0}";
}
