using FastLog.Load.Pacing;
using FastLog.LoadGen.Experiments;
using FastLog.LoadGen.Results;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>Loads that sync come first, so that no pages which the others leave are written back meanwhile.</summary>
internal static class OneNodeScenarios
{
    private static readonly Goal AheadOfPeers = new(RecordsPerSecond, 1.2) { Times = Goal.AnyPeer };
    private static readonly LoadShape Kilobytes = Batched(1_500_000) with { RecordSizeBytes = 1000 };

    private static readonly LoadShape Connections =
        new(LoadType.Connections, 20_000) { WarmupRecordsCount = 2_000, ProducersCount = 16, IsFsync = false };

    // 64 in flight are more than arrive during one sync.
    private static readonly LoadShape Requests =
        Batched(300_000) with { IsRecordPerRequest = true, IsIdempotent = false, LingerMs = 0, InFlightMax = 64 };

    private static readonly LoadShape ManyRequests = Requests with { ProducersCount = 64, IsForRdkafka = false };

    public static LoadShape OpenLoop { get; } =
        new(LoadType.Produce, 600_000) { WarmupRecordsCount = 60_000, LingerMs = 0, Rate = 20_000 };

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("produce-100b-fsync", "100 B, 1 partition, acks=all, fsync", Batched(10_000_000))
        {
            Goals = [AheadOfPeers, new(BrokerCpuSecondsPerGigabyte, 1.0), OwnRate(3_000_000)],
            KafkaFigures = "1.41-1.59 M records/s; 4.7-5.2 CPU s/GB",
        },
        new("produce-100b-64p-fsync", "100 B, 64 partitions, acks=all, fsync",
            Batched(6_000_000) with { PartitionsCount = 64 })
        {
            Goals = [new(RecordsPerSecond, 1_300_000), new(BrokerCpuSecondsPerGigabyte, 3)],
            KafkaFigures = "0.53 M records/s; 17 CPU s/GB",
        },
        new("produce-1kb-fsync", "1 KB, 1 partition, acks=all, fsync", Kilobytes)
        {
            Goals = [new(MegabytesPerSecond, 500), new(BrokerCpuSecondsPerGigabyte, 0.8)],
            KafkaFigures = "197 MB/s; 4.0 CPU s/GB",
        },
        Guarded("tls-produce-1kb-fsync", "1 KB, 1 partition, fsync: plaintext, and with TLS", Kilobytes),
        new("requests-fsync", "one 100 B record a request, 1 connection, acks=all, fsync", Requests)
        {
            Goals = [new(RecordsPerSecond, 40_000), new(BrokerCpuMicrosecondsPerRecord, 15)],
            KafkaFigures = "2,136 requests/s; 264 CPU µs each",
        },
        new("requests-64c-fsync", "one 100 B record a request, 64 connections with 5 in flight each, acks=all, fsync",
            ManyRequests with { RecordsCount = 1_000_000, WarmupRecordsCount = 200_000, InFlightMax = 5 })
        {
            Goals = [OwnRate(80_000)],
        },
        new("requests-64c-sync-fsync", "the same, each connection waiting for its answer before it sends the next",
            ManyRequests with { RecordsCount = 400_000, WarmupRecordsCount = 80_000, InFlightMax = 1 }),
        new("open-loop-20k-fsync", "20,000 records/s open loop, 100 B, acks=all, linger 0, fsync", OpenLoop)
        {
            Goals = [new(P50Ms, 0.5), new(P99Ms, 2), new(MaxMs, 20)],
            KafkaFigures = "p50 / p99 / max 1 / 170 / 603 ms",
        },
        new("end-to-end-20k-fsync", "the same, from the intended send time to the consumer",
            OpenLoop with { Type = LoadType.EndToEnd }),
        new("commits-50k", "50,000 offset commits/s open loop, 1,000 groups, 64 connections",
            new LoadShape(LoadType.Commits, 1_000_000) { Options = "--groups 1000 --connections 64", Rate = 50_000 })
        {
            // The time includes the wait for the last commit, so a rate that is held shows as a little less.
            Goals = [new(RecordsPerSecond, 49_500), new(P99Ms, 50)],
        },
        new("transactions-1", "transactions of one record, fsync", Transactions(5_000, size: 1)),
        new("transactions-100", "transactions of 100 records, fsync", Transactions(300_000, size: 100)),
        new("transactions-10k", "transactions of 10,000 records, fsync", Transactions(5_000_000, size: 10_000)),
        new("transactional-ids-10k", "transactions of 100 records while 10,000 other transactional ids rest, fsync",
            Transactions(100_000, size: 100, restingIdsCount: 10_000)),
        Queue(workersCount: 1, batchRecords: 100, recordsCount: 300_000),
        Queue(workersCount: 8, batchRecords: 100, recordsCount: 1_000_000),
        Queue(workersCount: 64, batchRecords: 100, recordsCount: 1_000_000),
        Queue(workersCount: 1, batchRecords: 1, recordsCount: 3_000),
        Queue(workersCount: 8, batchRecords: 1, recordsCount: 12_000),
        Queue(workersCount: 64, batchRecords: 1, recordsCount: 30_000),
        Groups("classic"),
        Groups("consumer"),
        new("produce-100b-acks1", "100 B, 1 partition, acks=1, no fsync",
            Batched(10_000_000) with { Acks = "1", IsIdempotent = false, IsFsync = false })
        {
            Goals = [AheadOfPeers, new(BrokerCpuSecondsPerGigabyte, 1.0)],
            KafkaFigures = "1.47-1.75 M records/s; 5.6-7.1 CPU s/GB",
        },
        new("produce-1kb", "1 KB, 1 partition, acks=all, no fsync", Kilobytes with { IsFsync = false })
        {
            Goals = [new(MegabytesPerSecond, 600), new(BrokerCpuSecondsPerGigabyte, 0.6)],
            KafkaFigures = "305 MB/s; 3.1 CPU s/GB",
        },
        new("requests", "one 100 B record a request, 1 connection, acks=all, no fsync",
            Requests with { IsFsync = false })
        {
            Goals = [new(RecordsPerSecond, 60_000), new(BrokerCpuMicrosecondsPerRecord, 12)],
            KafkaFigures = "9,661 requests/s; 120 CPU µs each",
        },
        new("consume-100b", "100 B, 1 partition, read from the start",
            Batched(10_000_000) with { Type = LoadType.Consume, IsFsync = false })
        {
            Goals = [new(BrokerCpuSecondsPerGigabyte, 0.4), OwnRate(6_000_000)],
            KafkaFigures = "4.2 M records/s; 1.1 CPU s/GB",
        },
        new("catch-up", "old records are read while 100,000 a second are produced, both counted, fsync",
            new LoadShape(LoadType.CatchUp, 3_000_000) { Options = "--rate 100000" }),
        Guarded("tls-produce-1kb", "1 KB, 1 partition, no fsync: plaintext, and with TLS",
            Kilobytes with { IsFsync = false }),
        Guarded("tls-consume-1kb", "1 KB, 1 partition, read from the start: plaintext, and with TLS",
            Kilobytes with { Type = LoadType.Consume, IsFsync = false }),
        Guarded("tls-handshakes", "16 clients connect and leave again: plaintext, and with TLS (ECDSA)", Connections),
        Guarded("tls-resumptions", "16 clients connect and leave again: plaintext, and resuming a session of TLS 1.2",
            Connections, Guard.ResumedTls),
        Guarded("acls-requests", "one 100 B record a request, no fsync: without an authorizer, and with 10,000 ACLs",
            Requests with { IsFsync = false }, Guard.Acls),
        new("resident-memory", "the broker's memory after all of that", Baselines.MemoryAsync)
        {
            Cluster = new(1),
            Goals = [new(ResidentMegabytes, 250)],
            KafkaFigures = "1.2 GB",
        },
        new("start", "process start to first acknowledged record, empty directory, fsync", Baselines.StartsAsync)
        {
            Figures = [StartSeconds],
            Goals = [new(StartSeconds, 0.4)],
            KafkaFigures = "about 6 s",
        },
        new(Ceiling.ScenarioName, "our generator against a sink that only acknowledges, 100 B", Baselines.CeilingAsync)
        {
            Figures = [RecordsPerSecond, MegabytesPerSecond, GeneratorCpuSecondsPerGigabyte],
        },
    ];

    /// <summary>Full batches, as fast as they are acknowledged.</summary>
    public static LoadShape Batched(long recordsCount) => new(LoadType.Produce, recordsCount) { IsForRdkafka = true };

    private static Goal OwnRate(double bound) => new(RecordsPerSecond, bound) { IsForOwnGenerator = true };

    private static LoadShape Transactions(long count, int size, int restingIdsCount = 0) =>
        new(LoadType.Transactions, count) { Options = $"--transaction-records {size} --resting-ids {restingIdsCount}" };

    private static Scenario Guarded(string name, string title, LoadShape load, Guard guard = Guard.Tls) =>
        new(name, title, load with { IsForRdkafka = false }) { Cluster = new(1, guard) };

    private static Scenario Queue(int workersCount, int batchRecords, long recordsCount) => new(
        $"queue-{workersCount}w-{(batchRecords == 1 ? "single" : "batch")}",
        $"a share group of {workersCount} empties 1 partition, 100 B, acknowledging {batchRecords} at a time, fsync",
        new LoadShape(LoadType.Queue, recordsCount)
        {
            MembersPerGroup = workersCount,
            AcknowledgedRecordsMax = batchRecords,
        });

    private static Scenario Groups(string protocol) => new(
        $"groups-{protocol}",
        $"1,000 {protocol} groups of 5 members, heartbeats running",
        new LoadShape(LoadType.Groups)
        {
            PartitionsCount = 10,
            IsFsync = false,
            Options = $"--groups 1000 --connections 64 --members 5 --group-protocol {protocol} --duration-seconds 20",
        })
    {
        Goals = [new(BrokerCpus, 0.25), new(ResidentMegabytes, 400)],
    };
}
