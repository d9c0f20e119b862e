using System.Globalization;
using FastLog.Configs;
using FastLog.Simulation.Machines;
using FastLog.Tiering;

namespace FastLog.Simulation.Tiering;

/// <summary>Who may elect a leader that lacks committed records.</summary>
internal enum UncleanElections
{
    Never,
    ByOperator,
    ByController,
}

/// <summary>What a history's tiered topic and its brokers' tiered storage are like.</summary>
internal sealed record TieringPlan
{
    /// <summary>A request to the store that stands still for so long is given up.</summary>
    public const int StallMsMax = 1_000;

    /// <summary>A write arrives in the store within this time, or never.</summary>
    public const int LateMsMax = 1_800;

    /// <summary>A grace time that outlasts every cut link and every pause.</summary>
    private const int LongGraceMs = 20_000;

    public required TieringConfig Config { get; init; }

    public required int ChunkBytes { get; init; }

    public required int GraceMs { get; init; }

    public required long LocalRetentionMs { get; init; }

    public required long LocalRetentionBytes { get; init; }

    public required long RetentionMs { get; init; }

    public required long RetentionBytes { get; init; }

    public required UncleanElections UncleanElections { get; init; }

    public required bool DeletesRecords { get; init; }

    /// <summary>Whether tiering is switched off and on.</summary>
    public required bool Switches { get; init; }

    public required bool DeletesTopic { get; init; }

    /// <summary>Where the grace time is long enough, all leftovers must be found without the periodic sweep.</summary>
    public long SweepPeriodMs => GraceMs == LongGraceMs ? long.MaxValue : 10_000;

    public IEnumerable<KeyValuePair<string, string?>> TopicConfigs() =>
    [
        new("remote.storage.enable", "true"),
        new("remote.log.delete.on.disable", "true"),
        new("unclean.leader.election.enable", UncleanElections == UncleanElections.ByController ? "true" : "false"),
        // An idle partition is uploaded to its end.
        new("segment.ms", "3000"),
        new("local.retention.ms", LocalRetentionMs.ToString(CultureInfo.InvariantCulture)),
        new("local.retention.bytes", LocalRetentionBytes.ToString(CultureInfo.InvariantCulture)),
        new("retention.ms", RetentionMs.ToString(CultureInfo.InvariantCulture)),
        new("retention.bytes", RetentionBytes.ToString(CultureInfo.InvariantCulture)),
    ];

    /// <summary>The brokers' keys.</summary>
    public string Properties() => $"""
        {TieringConfig.UrlKey}=file:///store
        {TieringConfig.CacheKey}={Config.CacheBytes}
        remote.log.manager.task.interval.ms={Config.TaskIntervalMs}
        remote.log.manager.copier.thread.pool.size={Config.CopiersCount}
        remote.log.manager.expiration.thread.pool.size={Config.ExpirersCount}
        remote.log.reader.threads={Config.ReadersCount}
        remote.list.offsets.request.timeout.ms={Config.ListOffsetsTimeoutMs}
        delete.topic.retention.ms=2000
        log.initial.task.delay.ms=100
        log.retention.check.interval.ms=250
        """;

    /// <summary>What no key sets.</summary>
    public TieringOptions Tune(TieringOptions options) => options with
    {
        ChunkBytes = ChunkBytes,
        StallMsMax = StallMsMax,
        GraceMs = GraceMs,
        SweepPeriodMs = SweepPeriodMs,
        BackoffMsMax = 800,
    };

    public static TieringPlan Draw(SimulatedWorld world)
    {
        var (switches, deletesTopic) = (world.Happens(0.2), world.Happens(0.1));
        var (localMs, localBytes) = world.Pick<(long, long)>([(-2, 1), (-2, 1), (-2, 2_500), (1_000, -2)]);
        // While tiering is off each broker has its own retention and elections lose more, which other kinds check.
        var (totalMs, totalBytes) =
            switches ? (-1, -1) : world.Pick<(long, long)>([(-1, -1), (-1, -1), (-1, 8_000), (4_000, -1)]);
        return new TieringPlan
        {
            Config = new TieringConfig
            {
                CacheBytes = world.Pick([32 * 1024, 128 * 1024, 4 * 1024 * 1024]),
                TaskIntervalMs = world.Pick([50, 200, 500]),
                CopiersCount = world.Pick([1, 4]),
                ExpirersCount = world.Pick([1, 4]),
                ReadersCount = world.Pick([1, 4, 10]),
                CopyBytesPerSecondMax = long.MaxValue,
                FetchBytesPerSecondMax = long.MaxValue,
                ListOffsetsTimeoutMs = 1_000,
            },
            ChunkBytes = world.Pick([50, 400, 4_000]),
            GraceMs = switches || deletesTopic || world.Happens(0.3) ? LongGraceMs : 2_000,
            LocalRetentionMs = localMs,
            LocalRetentionBytes = localBytes,
            RetentionMs = totalMs,
            RetentionBytes = totalBytes,
            UncleanElections = switches || world.Happens(0.7)
                ? UncleanElections.Never
                : world.Pick([UncleanElections.ByOperator, UncleanElections.ByController]),
            DeletesRecords = world.Happens(0.4),
            Switches = switches,
            DeletesTopic = deletesTopic,
        };
    }
}
