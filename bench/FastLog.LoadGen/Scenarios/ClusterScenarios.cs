using FastLog.LoadGen.Results;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>Three nodes. An acknowledgement waits for the disks of all that are in sync.</summary>
internal static class ClusterScenarios
{
    private static readonly LoadShape Small = OneNodeScenarios.Batched(8_000_000);
    private static readonly Figure[] OfFaults = [P50Ms, P99Ms, MaxMs, FailedRequests, LedAgainSeconds];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Row("replicated-100b", "100 B, 1 partition, 3 replicas, acks=all, fsync",
            Small, new(RecordsPerSecond, 1_300_000), new(BrokerCpuSecondsPerGigabyte, 7)),
        Row("replicated-100b-versus", "100 B, 3 replicas, acks=all, fsync on each; peers without fsync",
            Small with { PeerSync = PeerSync.Never }),
        Row("replicated-100b-6p", "100 B, 6 partitions, 3 replicas, acks=all, fsync",
            Small with { PartitionsCount = 6 }, new(RecordsPerSecond, 1_300_000), new(BrokerCpuSecondsPerGigabyte, 7)),
        Row("replicated-1kb", "1 KB, 1 partition, 3 replicas, acks=all, fsync",
            OneNodeScenarios.Batched(1_000_000) with { RecordSizeBytes = 1000 },
            new(MegabytesPerSecond, 200), new(BrokerCpuSecondsPerGigabyte, 6)),
        Row("replicated-open-loop-5k", "5,000 records/s open loop, 100 B, 3 replicas, acks=all, linger 0, fsync",
            OneNodeScenarios.OpenLoop with { RecordsCount = 150_000, WarmupRecordsCount = 15_000, Rate = 5_000 }),
        Fault("leader-kills", "SIGKILL of a partition's leader until the next acknowledged write",
            Disturbance.LeaderKills, partitionsCount: 1, new Goal(P99Ms, 300)),
        Fault("rolling-restart", "every node restarted while 3 partitions are written to",
            Disturbance.RollingRestart, partitionsCount: 3, new Goal(FailedRequests, 0)),
        Fault("broker-lost-10k", "10,000 partitions: SIGKILL of a broker until all that it led is led again",
            Disturbance.LostBroker, partitionsCount: 10_000),
    ];

    private static Scenario Row(string name, string title, LoadShape load, params Goal[] goals) =>
        new(name, title, load) { Cluster = new(3), Goals = goals };

    private static Scenario Fault(
        string name, string title, Disturbance fault, int partitionsCount, params Goal[] goals) =>
        Row(name, title, new(LoadType.Trickle) { PartitionsCount = partitionsCount }, goals) with
        {
            Disturbance = fault,
            Figures = OfFaults,
        };
}
