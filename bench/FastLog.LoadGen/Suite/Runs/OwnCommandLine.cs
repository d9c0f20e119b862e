using System.Globalization;
using FastLog.Load.Replay;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>How FastLog's own generator is called for a load.</summary>
internal static class OwnCommandLine
{
    private const int TimelineMs = 100;

    // Each sample reads a file for every thread of the broker, and a replay is to cost next to nothing.
    private const int ReplayTimelineMs = 500;

    public static IReadOnlyList<string> Of(LoadOrder order)
    {
        LoadShape load = order.Scenario.Load;
        if (load.IsOfGroups)
        {
            return OfGroups(order);
        }

        if (load.Replay is { } replay)
        {
            return OfReplay(order, replay);
        }

        if (load.Traffic is { } traffic)
        {
            return OfTraffic(order, traffic);
        }

        List<string> arguments =
        [
            order.Target.IsPeerQueue ? PeerQueues.CommandName : Command(load.Type),
            .. To(order.Target),
            "--topic", order.Topic,
            "--scenario", order.Scenario.Name,
            "--warmup-records", Text(order.WarmupRecordsCount),
            "--timeline-ms", Text(TimelineMs),
            "--json",
        ];
        // A catch-up ends when its backlog is read, whatever was produced meanwhile.
        arguments.AddRange(load.Type == LoadType.CatchUp
            ? ["--backlog-records", Text(order.RecordsCount), "--rate", Text(LoadShape.CatchUpRate)]
            : ["--records", Text(order.RecordsCount)]);
        arguments.AddRange(Watching(order.Target));

        if (load.Type == LoadType.Transactions)
        {
            arguments.AddRange(
            [
                "--transaction-records", Text(load.TransactionRecords), "--resting-ids", Text(load.RestingIdsCount),
                // Each run has ids of its own, as it has a topic.
                "--id-prefix", order.Topic,
            ]);
        }
        else if (load.Type == LoadType.Queue)
        {
            arguments.AddRange(
            [
                "--kind", order.Target.QueueKind ?? "share",
                "--workers", Text(load.MembersPerGroup),
                "--batch-records-max", Text(load.AcknowledgedRecordsMax),
                "--partitions", Text(load.PartitionsCount),
                "--record-size-bytes", Text(load.RecordSizeBytes),
            ]);
        }
        else if (load.Type == LoadType.Connections)
        {
            arguments.AddRange(["--clients", Text(load.ProducersCount)]);
        }
        else if (load.Type != LoadType.Consume)
        {
            arguments.AddRange(Producing(load));
        }

        return arguments;
    }

    private static List<string> OfGroups(LoadOrder order)
    {
        LoadShape load = order.Scenario.Load;
        List<string> arguments =
        [
            Command(load.Type),
            .. To(order.Target),
            "--topic", order.Topic,
            "--scenario", order.Scenario.Name,
            "--timeline-ms", Text(TimelineMs),
            "--json",
            // Each run has groups of its own, as it has a topic.
            "--group-prefix", order.Topic,
            "--groups", Text(load.GroupsCount),
            "--connections", Text(load.ProducersCount),
            "--partitions", Text(load.PartitionsCount),
        ];
        arguments.AddRange(load.Type == LoadType.Commits
            ? ["--warmup-records", Text(order.WarmupRecordsCount), "--records", Text(order.RecordsCount)]
            : ["--members", Text(load.MembersPerGroup), "--group-protocol", load.GroupProtocol, "--duration-seconds", Text(load.RestSeconds)]);
        if (load.Rate is { } rate)
        {
            arguments.AddRange(["--rate", Text(rate)]);
        }

        arguments.AddRange(Watching(order.Target));

        return arguments;
    }

    private static string[] Timed(LoadOrder order) =>
    [
        Command(order.Scenario.Load.Type),
        .. To(order.Target),
        "--topic", order.Topic,
        "--scenario", order.Scenario.Name,
        "--timeline-ms", Text(ReplayTimelineMs),
        "--json",
        "--duration-seconds", order.Duration.TotalSeconds.ToString(CultureInfo.InvariantCulture),
        "--warmup-records", Text(order.Scenario.Load.WarmupRecordsCount),
        .. Watching(order.Target),
    ];

    private static string[] OfTraffic(LoadOrder order, Traffic traffic)
    {
        var load = order.Scenario.Load;

        // This leaves room for all headers, and none for another record.
        var batchBytes = (traffic.BatchRecords * (load.RecordSizeBytes + 10)) + 100;
        var requestBytes = batchBytes * traffic.RequestBatches;
        var connectionsCount = load.ProducersCount * load.ReplicasCount;
        return
        [
            .. Timed(order),
            load.Type == LoadType.CatchUp ? "--backlog-records" : "--records", Text(order.RecordsCount),
            .. load.Rate is { } rate ? ["--rate", Text(rate)] : (string[])["--closed-loop"],
            "--partitions", Text(load.PartitionsCount),
            "--record-size-bytes", Text(load.RecordSizeBytes),
            "--producers", Text(load.ProducersCount),
            "--spread", "sticky",
            "--linger-ms", Text(load.LingerMs),
            "--batch-size-bytes", Text(batchBytes),
            "--request-size-bytes", Text(requestBytes),

            // Twice what can be in flight, so that requests are full.
            "--buffer-memory-bytes", Text(2L * requestBytes * load.InFlightMax * connectionsCount),
            "--consumers", "4",
            "--groups", Text(traffic.GroupsCount),
        ];
    }

    private static List<string> OfReplay(LoadOrder order, ReplaySettings replay)
    {
        List<string> arguments =
        [
            .. Timed(order),
            "--connections", Text(replay.ConnectionsCount),
            "--in-flight-max", Text(replay.InFlightMax),
        ];
        arguments.AddRange(replay.FetchBytesMax is { } bytesMax
            ? ["--fetch-bytes", Text(bytesMax)]
            :
            [
                "--records", Text(order.RecordsCount),
                "--partitions", Text(order.Scenario.Load.PartitionsCount),
                "--request-partitions", Text(replay.RequestPartitionsMax),
                "--batch-records", Text(replay.BatchRecords),
                "--record-size-bytes", Text(replay.RecordSizeBytes),
                "--payload", replay.Payload.ToString().ToLowerInvariant(),
                "--compression", replay.Compression.ToString().ToLowerInvariant(),
            ]);
        return arguments;
    }

    /// <summary>Puts into a topic what a consuming load is to read.</summary>
    public static IReadOnlyList<string> Filling(LoadOrder order) =>
    [
        .. order.Scenario.Load.Replay is { } replay
            ? ["replay", "--batch-records", Text(replay.BatchRecords)]
            : (string[])["produce"],
        .. To(order.Target),
        "--topic", order.Topic,
        "--records", Text(order.RecordsCount),
        "--partitions", Text(order.Scenario.Load.PartitionsCount),
        "--record-size-bytes", Text(order.Scenario.Load.RecordSizeBytes),
        "--json",
    ];

    private static IReadOnlyList<string> To(Target target) => target.CommandConfig is { } file
        ? ["--bootstrap-server", target.Address, "--command-config", file]
        : ["--bootstrap-server", target.Address];

    private static IEnumerable<string> Watching(Target target) =>
        target.Pids.SelectMany(pid => new[] { "--broker-pid", Text(pid) });

    private static List<string> Producing(LoadShape load)
    {
        List<string> arguments =
        [
            "--partitions", Text(load.PartitionsCount),
            "--record-size-bytes", Text(load.RecordSizeBytes),
            "--acks", load.Acks,
            "--idempotent", load.IsIdempotent ? "true" : "false",
            "--linger-ms", Text(load.LingerMs),
            "--batch-size-bytes", Text(LoadShape.BatchedBytes),
            "--in-flight-max", Text(load.InFlightMax),
        ];
        if (load.IsRecordPerRequest)
        {
            arguments.AddRange(["--batch-records-max", "1"]);
        }

        if (load.ProducersCount > 1)
        {
            arguments.AddRange(["--producers", Text(load.ProducersCount)]);
        }

        if (load.Rate is { } rate)
        {
            arguments.AddRange(["--rate", Text(rate)]);
        }

        return arguments;
    }

    private static string Command(LoadType type) => type switch
    {
        LoadType.Produce => "produce",
        LoadType.Consume => "consume",
        LoadType.EndToEnd => "end-to-end",
        LoadType.CatchUp => "mixed",
        LoadType.Commits => "commits",
        LoadType.Groups => "groups",
        LoadType.Transactions => "transactions",
        LoadType.Replay => "replay",
        LoadType.Queue => "queue",
        LoadType.Connections => "connections",
        _ => throw new ArgumentOutOfRangeException(nameof(type)),
    };

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
