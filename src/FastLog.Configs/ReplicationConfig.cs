using FastLog.Security;

namespace FastLog.Configs;

/// <summary>How a broker replicates; the defaults are Kafka's.</summary>
public sealed record ReplicationConfig
{
    /// <summary>The most that one fetch moves of a throttled replica: a rate can be exceeded by one fetch.</summary>
    public const int ThrottledFetchBytesMax = 1_048_576;

    /// <summary>The one <c>replica.selector.class</c> there is: consumers are sent to a replica in their
    /// rack.</summary>
    public const string RackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /// <summary>The keys of the rates that moves of replicas are held to.</summary>
    public static string[] ThrottleKeys { get; } =
    [
        "leader.replication.throttled.rate", "follower.replication.throttled.rate",
        "replica.alter.log.dirs.io.max.bytes.per.second",
    ];

    /// <summary><c>replica.lag.time.max.ms</c>: a follower that has not caught up for this long leaves the in-sync
    /// replicas.</summary>
    public long LagMsMax { get; init; } = 30_000;

    /// <summary><c>log.cleaner.replica.wait.max.ms</c>: how long compaction keeps tombstones and transaction markers
    /// for a replica that is away. One that is away for longer is copied anew.</summary>
    public long CleanerWaitMsMax { get; init; } = 604_800_000;

    /// <summary><c>log.scrub.period.ms</c>: every segment is read and checked once in this time; never when it is
    /// -1.</summary>
    public long ScrubPeriodMs { get; init; } = 604_800_000;

    /// <summary><c>log.scrub.io.max.bytes.per.second</c>: how fast that may read.</summary>
    public long ScrubBytesPerSecondMax { get; init; } = 33_554_432;

    /// <summary><c>replica.fetch.max.bytes</c>: bytes asked for per partition; a larger first batch comes all the
    /// same.</summary>
    public int FetchPartitionBytesMax { get; init; } = 8_388_608;

    /// <summary><c>replica.fetch.response.max.bytes</c>: bytes asked for in all.</summary>
    public int FetchBytesMax { get; init; } = 10_485_760;

    /// <summary><c>mirror.fetch.max.bytes</c>: bytes that one fetch of a mirror asks its source for.</summary>
    public int MirrorFetchBytesMax { get; init; } = 33_554_432;

    /// <summary><c>mirror.num.fetchers</c>: how many such fetches go to each broker of a source at a time.</summary>
    public int MirrorFetchersCount { get; init; } = 4;

    /// <summary><c>num.replica.fetchers</c>: into how many shares the partitions of one leader are divided.</summary>
    public int FetchersCount { get; init; } = 1;

    /// <summary>How many bytes of free blocks are kept for the next responses of leaders.</summary>
    public long PooledBytesMax { get; init; } = 67_108_864;

    /// <summary><c>replica.fetch.ahead.min.bytes</c>: the least mean per partition to fetch again at once.</summary>
    public int FetchAheadBytesMin { get; init; } = 65_536;

    /// <summary><c>replica.fetch.min.bytes</c>: bytes that a leader waits for before it answers.</summary>
    public int FetchBytesMin { get; init; } = 1;

    /// <summary><c>replica.fetch.wait.max.ms</c>: how long it waits for them.</summary>
    public int FetchWaitMsMax { get; init; } = 500;

    /// <summary><c>replica.fetch.backoff.ms</c>: the longest pause after a failed fetch.</summary>
    public int FetchBackoffMs { get; init; } = 1_000;

    /// <summary><c>replica.socket.timeout.ms</c>: how long an answer may take.</summary>
    public int SocketTimeoutMs { get; init; } = 30_000;

    /// <summary><c>leader.replication.throttled.rate</c>: bytes a second for the followers of throttled
    /// leaders.</summary>
    public long LeaderThrottledBytesPerSecond { get; init; } = long.MaxValue;

    /// <summary><c>follower.replication.throttled.rate</c>: bytes a second for throttled followers.</summary>
    public long FollowerThrottledBytesPerSecond { get; init; } = long.MaxValue;

    /// <summary><c>replication.quota.window.num</c>: over how many windows these rates hold.</summary>
    public int QuotaWindowsCount { get; init; } = 11;

    /// <summary><c>replication.quota.window.size.seconds</c>, in milliseconds.</summary>
    public long QuotaWindowMs { get; init; } = 1_000;

    /// <summary><c>replica.alter.log.dirs.io.max.bytes.per.second</c>: bytes a second that are copied when replicas
    /// move between log directories.</summary>
    public long MovedBytesPerSecond { get; init; } = long.MaxValue;

    /// <summary><c>alter.log.dirs.replication.quota.window.num</c>: over how many windows that rate holds.</summary>
    public int MoveQuotaWindowsCount { get; init; } = 11;

    /// <summary><c>alter.log.dirs.replication.quota.window.size.seconds</c>, in milliseconds.</summary>
    public long MoveQuotaWindowMs { get; init; } = 1_000;

    /// <summary>The listener by which brokers reach each other (<c>inter.broker.listener.name</c>).</summary>
    public string InterBrokerListener { get; init; } = "PLAINTEXT";

    /// <summary>How this broker connects to others: as that listener asks for.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.Plaintext;

    /// <summary>Whether <c>replica.selector.class</c> is <see cref="RackAwareSelector"/>.</summary>
    public bool SelectsByRack { get; init; }
}
