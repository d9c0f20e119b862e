using FastLog.Load.Replay;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Drivers;

/// <summary>How FastLog's own generator is called for a load.</summary>
internal static class OwnCommandLine
{
    private const int TimelineMs = 100;

    // Each sample reads a file for every thread of the broker, and a replay is to cost next to nothing.
    private const int ReplayTimelineMs = 500;

    public static IReadOnlyList<string> Of(LoadOrder order)
    {
        var load = order.Load;
        return Line(
            order,
            Command(order, load),
            load.Options,
            load.Rate is { } rate ? $"--rate {rate}" : "",
            load.IsTimed ? $"--duration-seconds {order.Duration.TotalSeconds}" : "",
            load switch
            {
                { Type: LoadType.Groups } or { IsTimed: true, IsReading: true } => "",

                // A catch-up ends when its backlog is read, whatever was produced meanwhile.
                { Type: LoadType.CatchUp } => $"--backlog-records {order.RecordsCount}",
                _ => $"--records {order.RecordsCount}",
            },
            $"--warmup-records {(load.IsTimed ? load.WarmupRecordsCount : order.WarmupRecordsCount)}",
            $"--scenario {order.Scenario.Name} --timeline-ms {(load.IsTimed ? ReplayTimelineMs : TimelineMs)}");
    }

    /// <summary>Puts into a topic what a consuming load is to read.</summary>
    public static IReadOnlyList<string> Filling(LoadOrder order) => Line(
        order,
        order.Load.Replay is { } replay ? $"replay --batch-records {replay.BatchRecords}" : "produce",
        $"{Records(order.Load)} --records {order.RecordsCount}");

    private static string[] Line(LoadOrder order, params string[] parts) =>
    [
        .. parts.SelectMany(part => part.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
        "--bootstrap-server", order.Target.Address, "--topic", order.Topic, "--json",
        .. order.Target.CommandConfig is { } file ? ["--command-config", file] : (string[])[],
        .. order.Target.Pids.SelectMany(pid => new[] { "--broker-pid", $"{pid}" }),
    ];

    // Each run has groups and transactional ids of its own, as it has a topic.
    private static string Command(LoadOrder order, LoadShape load) => load.Type switch
    {
        LoadType.Produce => $"produce {Producing(order, load)}",
        LoadType.Consume => "consume",
        LoadType.EndToEnd => $"end-to-end {Producing(order, load)}",
        LoadType.CatchUp => $"mixed {Producing(order, load)}",
        LoadType.Commits => $"commits --group-prefix {order.Topic} --partitions {load.PartitionsCount}",
        LoadType.Groups => $"groups --group-prefix {order.Topic} --partitions {load.PartitionsCount}",
        LoadType.Transactions => $"transactions --id-prefix {order.Topic}",
        LoadType.Connections => $"connections --clients {load.ProducersCount}",
        LoadType.Queue => $"{(order.Target.IsPeerQueue ? PeerQueues.CommandName : "queue")} {Records(load)} "
            + $"--kind {order.Target.QueueKind ?? "share"} --workers {load.MembersPerGroup} "
            + $"--batch-records-max {load.AcknowledgedRecordsMax}",
        LoadType.Replay => $"replay {Replaying(load, load.Replay!)}",
        _ => throw new ArgumentOutOfRangeException(nameof(load)),
    };

    private static string Records(LoadShape load) =>
        $"--partitions {load.PartitionsCount} --record-size-bytes {load.RecordSizeBytes}";

    private static string Producing(LoadOrder order, LoadShape load) =>
        $"{Records(load)} --acks {load.Acks} --idempotent {(load.IsIdempotent ? "true" : "false")} "
        + $"--linger-ms {load.LingerMs} --in-flight-max {load.InFlightMax} --producers {load.ProducersCount} "
        + (load.IsRecordPerRequest ? "--batch-records-max 1 " : "")
        + (load.Traffic is { } traffic
            ? OfTraffic(load, traffic, order.Scenario.Cluster.NodesCount)
            : $"--batch-size-bytes {LoadShape.BatchedBytes}");

    private static string OfTraffic(LoadShape load, Traffic traffic, int nodesCount)
    {
        // This leaves room for all headers, and none for another record.
        var batchBytes = (traffic.BatchRecords * (load.RecordSizeBytes + 10)) + 100;
        var requestBytes = batchBytes * traffic.RequestBatches;

        // Twice what can be in flight, so that requests are full.
        var bufferBytes = 2L * requestBytes * load.InFlightMax * load.ProducersCount * nodesCount;
        return $"--spread sticky --batch-size-bytes {batchBytes} --request-size-bytes {requestBytes} "
            + $"--buffer-memory-bytes {bufferBytes} --consumers 4 "
            + (load.Rate is null ? "--closed-loop" : "");
    }

    private static string Replaying(LoadShape load, ReplaySettings replay) =>
        $"--connections {replay.ConnectionsCount} --in-flight-max {replay.InFlightMax} " + (load.IsReading
            ? $"--fetch-bytes {replay.FetchBytesMax}"
            : $"{Records(load)} --batch-records {replay.BatchRecords} "
                + $"--request-partitions {replay.RequestPartitionsMax} "
                + $"--idempotent {replay.IsIdempotent} --groups {replay.GroupsCount} "
                + $"--payload {replay.Payload} --compression {replay.Compression}".ToLowerInvariant());
}
