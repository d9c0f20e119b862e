using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Tiering;

namespace FastLog.Simulation.Brokers;

/// <summary>What a history's cluster of brokers is like, as far as its seed says so at the beginning.</summary>
internal sealed record BrokerPlan
{
    /// <summary>broker.session.timeout.ms, with heartbeats that go with it.</summary>
    public const int SessionTimeoutMs = 2_000;

    private const int FirstControllerId = 101;

    /// <summary>Which of two clusters that run side by side; 0 where there is one.</summary>
    public int Site { get; init; }

    public string ClusterId => $"simulated-cluster-{Site}01g";

    public required int BrokersCount { get; init; }

    /// <summary>Over how many racks the nodes are dealt out by their ids; 0 for none.</summary>
    public int RacksCount { get; init; }

    public int ControllersCount { get; init; } = 1;

    /// <summary>Whether each controller is one process with a broker.</summary>
    public bool IsCombined { get; init; }

    /// <summary>Whether no timeouts are set, so that the nodes find faults by their pulses.</summary>
    public bool HasDefaultTimeouts { get; init; }

    /// <summary>Whether the metadata log has a directory of its own.</summary>
    public bool HasMetadataApart { get; init; } = true;

    /// <summary>Whether each broker has a second log directory, to which replicas move.</summary>
    public bool HasTwoDirectories { get; init; }

    /// <summary>Whether the commit journals lie on a device of their own.</summary>
    public bool HasJournalVolume { get; init; }

    /// <summary>Whether each partition has a producer with several batches in flight.</summary>
    public bool HasPipelines { get; init; }

    /// <summary>Whether both producers of a partition use acks=all. Otherwise the second draws its acks.</summary>
    public bool IsAcksAll { get; init; }

    /// <summary>The feature transaction.version.</summary>
    public short TransactionVersion { get; init; } = 2;

    /// <summary>More lines of server.properties, for all nodes.</summary>
    public string Properties { get; init; } = "";

    /// <summary>Whether a group commits offsets.</summary>
    public bool HasGroup { get; init; } = true;

    /// <summary>The time between two checkpoints of the high watermarks.</summary>
    public int CheckpointMs { get; init; } = 10_000;

    /// <summary>Whether recovery points are written down with them, and not only at a stop.</summary>
    public bool CheckpointsRecoveryPoints { get; init; }

    /// <summary>replication.factor.</summary>
    public required int ReplicasCount { get; init; }

    /// <summary>min.insync.replicas.</summary>
    public required int InsyncReplicasMin { get; init; }

    /// <summary>Whether the topic syncs before it acknowledges, or has Kafka's flush.messages.</summary>
    public bool IsSynced { get; init; } = true;

    public required int PartitionsCount { get; init; }

    /// <summary>Whether replicas may lead that left the in-sync ones when there were too few (KIP-966).</summary>
    public required bool HasEligibleLeaders { get; init; }

    /// <summary>How long things go wrong.</summary>
    public required int NoiseMs { get; init; }

    /// <summary>The longest time between two misfortunes.</summary>
    public required int CalmMsMax { get; init; }

    /// <summary>The longest time a producer waits before its next batch.</summary>
    public required int ProduceMsMax { get; init; }

    /// <summary>The longest time a disk takes to sync.</summary>
    public required int SyncMsMax { get; init; }

    /// <summary>Null where a sync takes its time whatever it writes.</summary>
    public CappedDisk? Cap { get; init; }

    public required int SegmentBytes { get; init; }

    /// <summary>Whether index.interval.bytes is so small that even short segments have index entries.</summary>
    public bool HasDenseIndexes { get; init; }

    /// <summary>Whether bytes flip on the disks, so that brokers have something to scrub and repair.</summary>
    public bool HasRot { get; init; }

    /// <summary>Null where no topic is tiered.</summary>
    public TieringPlan? Tiering { get; init; }

    public required int CommitJournalBytes { get; init; }

    /// <summary>The memory in which busy logs gather their appends.</summary>
    public int AppendBufferBytes { get; init; } = 64 * 1024;

    public required ReplicationConfig Replication { get; init; }

    public string RackOf(int id) => $"zone-{id % RacksCount}";

    /// <summary>Whether a scenario's topics allow unclean elections.</summary>
    public bool ElectsUncleanly { get; init; }

    public string HostOf(int id) => $"10.{Site}.{id / 256}.{id % 256}";

    /// <summary>What events call a node or a partition of this cluster.</summary>
    public string NameOf(object part) => Site == 0 ? $"{part}" : $"{part}@{Site}";

    public IEnumerable<int> ControllerIds() => Enumerable.Range(IsCombined ? 1 : FirstControllerId, ControllersCount);

    /// <summary>A topic as this plan has it, but for some configs.</summary>
    public NewTopic NewTopic(string name, int partitionsCount, IEnumerable<KeyValuePair<string, string?>> configs)
    {
        KeyValuePair<string, string?>[] usual =
        [
            new("min.insync.replicas", $"{InsyncReplicasMin}"),
            new("segment.bytes", $"{SegmentBytes}"),
            new("index.interval.bytes", HasDenseIndexes ? "200" : "4096"),
            new("flush.messages", IsSynced ? "1" : $"{long.MaxValue}"),
            .. Tiering?.TopicConfigs() ?? (ElectsUncleanly ? [new("unclean.leader.election.enable", "true")] : []),
        ];
        return new()
        {
            Name = name,
            Assignments =
            [
                .. Enumerable.Range(0, partitionsCount).Select(index => new NewPartition(
                    index, [.. Enumerable.Range(index, ReplicasCount).Select(n => (n % BrokersCount) + 1)])),
            ],
            Configs = [.. configs.UnionBy(usual, config => config.Key)],
        };
    }

    public static BrokerPlan Draw(SimulatedWorld world)
    {
        var brokersCount = world.Pick([3, 3, 3, 4, 5]);
        var replicasCount = world.Random.Next(3, brokersCount + 1);
        var (controllersCount, isCombined) = world.Pick([(1, false), (1, false), (3, true), (3, false)]);
        return new BrokerPlan
        {
            ControllersCount = controllersCount,
            IsCombined = isCombined,
            BrokersCount = brokersCount,
            ReplicasCount = replicasCount,
            InsyncReplicasMin = world.Pick([1, 2, 2, 2, replicasCount - 1]),
            PartitionsCount = world.Pick([1, 1, 2]),
            HasEligibleLeaders = world.Happens(0.6),
            NoiseMs = world.Pick([5_000, 10_000, 20_000]),
            CalmMsMax = world.Pick([300, 1_000, 3_000]),
            ProduceMsMax = world.Pick([10, 50, 300]),
            SyncMsMax = world.Pick([1, 5, 100]),
            SegmentBytes = world.Pick([1_000, 1024 * 1024]),
            CommitJournalBytes = world.Pick([0, 64 * 1024]),
            Replication = new ReplicationConfig
            {
                LagMsMax = world.Pick([300, 1_000, 3_000]),
                FetchPartitionBytesMax = world.Pick([100, 1_000, 1024 * 1024]),
                FetchBackoffMs = world.Pick([20, 200]),
                SocketTimeoutMs = 2_000,
            },
        };
    }

    /// <summary>The same, perhaps with more devices in each broker.</summary>
    public BrokerPlan VaryDevices(SimulatedWorld world) => this with
    {
        HasTwoDirectories = world.Happens(0.3),
        HasJournalVolume = CommitJournalBytes > 0 && world.Happens(0.6),
    };

    /// <summary>The same with any configuration: often fewer than three replicas, any minimum, synced or not.</summary>
    public BrokerPlan Vary(SimulatedWorld world)
    {
        var replicasCount = world.Pick([1, 2, 2, 3, ReplicasCount, ReplicasCount]);
        var cap = CommitJournalBytes > 0 ? CappedDisk.Draw(world) : null;
        return this with
        {
            ReplicasCount = replicasCount,
            InsyncReplicasMin = Math.Min(replicasCount, world.Pick([1, 3, InsyncReplicasMin, InsyncReplicasMin])),
            HasMetadataApart = world.Happens(0.5),
            HasPipelines = world.Happens(0.5),
            IsSynced = world.Happens(0.75),
            Cap = cap,
            ProduceMsMax = cap is null ? ProduceMsMax : Math.Min(ProduceMsMax, 20),
            AppendBufferBytes = world.Pick([0, 32, 64, 64]) * 1024,
        };
    }
}
