using FastLog.Load.Payloads;
using FastLog.Load.Replay;
using FastLog.LoadGen.Targets;
using FastLog.Records;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>The loads of production, then replayed requests, under which no client is the limit, then single clients.
/// </summary>
internal static class VersusScenarios
{
    /// <summary>A run ends early with so many bytes of values, so that a fast disk does not fill up.</summary>
    private const long RunBytesMax = 20_000_000_000;

    private static readonly ReplaySettings Batches16KB = new() { BatchRecords = 140, ConnectionsCount = 4 };

    private static readonly ReplaySettings Spread16KB =
        Batches16KB with { ConnectionsCount = 16, RequestPartitionsMax = 4 };

    private static readonly ReplaySettings Spread1KB =
        new() { BatchRecords = 10, ConnectionsCount = 50, RequestPartitionsMax = 20 };

    private static readonly ReplaySettings Zstd = new()
    {
        BatchRecords = 1000,
        ConnectionsCount = 8,
        Payload = PayloadKind.Json,
        Compression = CompressionType.Zstd,
    };

    public static IReadOnlyList<Scenario> All { get; } =
    [
        .. ProductionScenarios.All,
        Row("replay-1p-1m", "1 partition, 1 MB batches, all sync",
            Produce(1, new() { BatchRecords = 9_000, ConnectionsCount = 2 }), [Cpu(1.2)]),
        Row("replay-1p-16k", "1 partition, 16 KB batches, all sync",
            Produce(1, Batches16KB), [new(DiskShare, 0.9), Cpu(2.5)]),
        Row("replay-64p-16k", "64 partitions, 16 KB batches, defaults",
            Defaults(64, Spread16KB), [new(DiskShare, 0.9), Cpu(2.5)]),
        Row("replay-64p-128k", "64 partitions, 128 KB batches, defaults",
            Defaults(64, Spread16KB with { BatchRecords = 125, RecordSizeBytes = 1000 }),
            [new(DiskShare, 0.95), Cpu(1.0)]),
        Row("replay-1000p-1k", "1,000 partitions, 1 KB batches, defaults",
            Defaults(1000, Spread1KB), [Faster(2), new(P99Ms, 100)], kafka: new(MegabytesPerSecond, 46)),
        Row("replay-16p-zstd", "16 partitions, zstd, defaults",
            Defaults(16, Zstd), [Faster(2)], kafka: new(RecordsPerSecond, 2_200_000)),
        Row("replay-200c-single", "200 connections, one record each, defaults",
            Defaults(16, new() { BatchRecords = 1, ConnectionsCount = 200, InFlightMax = 1 }),
            [Faster(3), new(BrokerCpuMicrosecondsPerRequest, 15)], kafka: new(RequestsPerSecond, 23_000)),
        Row("replay-64p-16k-nosync", "64 partitions, 16 KB batches, none syncs",
            Produce(64, Spread16KB) with { IsFsync = false }, [Faster(3)], kafka: new(MegabytesPerSecond, 197)),
        Row("replay-fetch-1m", "fetches of 1 MB",
            Fetch(1024 * 1024, connectionsCount: 4), [Faster(1.3)], kafka: new(MegabytesPerSecond, 3_600)),
        Row("replay-fetch-16k", "fetches of 16 KB at any offset",
            Fetch(16 * 1024, connectionsCount: 32), [Faster(2)], kafka: new(RequestsPerSecond, 15_800)),
        Replicated("replay-3n-64p-16k", "three nodes on one disk, 64 partitions, 16 KB batches, defaults",
            Defaults(64, Spread16KB), [new(DiskShare, 0.9)]),
        Replicated("replay-3n-1000p-1k", "three nodes on one disk, 1,000 partitions, 1 KB batches, defaults",
            Defaults(1000, Spread1KB), [new(MegabytesPerSecond, 30), new(P99Ms, 250)]),
        Shortened("produce-100b-fsync", 5_000_000, [Faster(2), Cheaper(0.4)]),
        Shortened("requests-fsync", 300_000, [Faster(40)]),
        Shortened("consume-100b", 10_000_000, [Faster(1.1), Cheaper(0.5)]),
        Shortened("open-loop-20k-fsync", 120_000, [new(P99Ms, 2), Cheaper(0.8)]),
    ];

    private static Goal Cpu(double bound) => new(BrokerCpuSecondsPerGigabyte, bound);

    private static Goal Cheaper(double ratio) => Cpu(ratio) with { Times = Target.KafkaName };

    private static Goal Faster(double ratio) => new(RecordsPerSecond, ratio) { Times = Target.KafkaName };

    private static Scenario Row(
        string name, string title, LoadShape load, Goal[] goals, RecordedFigure? kafka = null) =>
        new(name, title, load) { Goals = goals, KafkaRecorded = kafka, KafkaFigures = kafka?.ToString() };

    private static Scenario Replicated(string name, string title, LoadShape load, Goal[] goals) =>
        new(name, title, load with { RecordsCount = load.RecordsCount / 3 }) { Cluster = new(3), Goals = goals };

    private static Scenario Shortened(string name, long recordsCount, Goal[] goals)
    {
        var (_, title, load) = OneNodeScenarios.All.Single(one => one.Name == name);
        load = load with { RecordsCount = recordsCount, WarmupRecordsCount = recordsCount / 4 };

        // Kafka syncs once for each single request, and would take minutes for as many as FastLog gets.
        return Row(name, title, load with { PeerRecordsDivisor = load.IsRecordPerRequest ? 30 : 1 }, goals);
    }

    private static LoadShape Produce(int partitionsCount, ReplaySettings replay) => new(LoadType.Replay)
    {
        Replay = replay,
        PartitionsCount = partitionsCount,
        RecordSizeBytes = replay.RecordSizeBytes,
        IsIdempotent = false,
        RecordsCount = RunBytesMax / replay.RecordSizeBytes,

        // Each run has a new topic. Before the clock starts, every partition and connection has been used.
        WarmupRecordsCount = 2L * replay.BatchRecords * Math.Max(
            partitionsCount, replay.ConnectionsCount * replay.InFlightMax * replay.RequestPartitionsMax),
    };

    private static LoadShape Defaults(int partitionsCount, ReplaySettings replay) =>
        Produce(partitionsCount, replay) with { PeerSync = PeerSync.Defaults };

    private static LoadShape Fetch(int bytesMax, int connectionsCount) => new(LoadType.Replay, 2_000_000)
    {
        Replay = Batches16KB with { FetchBytesMax = bytesMax, ConnectionsCount = connectionsCount, InFlightMax = 1 },
        PartitionsCount = 4,
        IsFsync = false,
        WarmupRecordsCount = 200_000,
    };
}
