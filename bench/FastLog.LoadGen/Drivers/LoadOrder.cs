using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Drivers;

/// <summary>One load to be run: which scenario, against whom, by whom, and how much of it.</summary>
internal sealed record LoadOrder(Scenario Scenario, Target Target, Driver Driver = Driver.Own)
{
    private const double FreeShareMax = 0.75;
    private const int RecordOverheadBytes = 10;

    public LoadShape Load => Scenario.Load;

    /// <summary>Empty until it has one.</summary>
    public string Topic { get; init; } = "";

    /// <summary>From 1; a warm-up has 0.</summary>
    public int Run { get; init; }

    public long RecordsCount { get; init; }

    public long WarmupRecordsCount { get; init; }

    /// <summary>How long a timed load lasts, unless it has moved its records before.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Of its topic: 1 syncs before every acknowledgement, and null leaves that to the broker.</summary>
    public long? FlushMessages => (Target, Load.PeerSync) switch
    {
        ({ IsToldToSync: true }, _) => 1,
        (_, PeerSync.Both) or ({ IsPeer: true }, PeerSync.Defaults) => null,
        ({ IsPeer: true }, PeerSync.Never) => long.MaxValue,
        _ => Load.IsFsync ? 1 : long.MaxValue,
    };

    /// <summary>The turns of one round. A server of another protocol has one driver, and so one turn.</summary>
    public static IEnumerable<LoadOrder> OfRound(Scenario scenario, IReadOnlyList<Target> targets, Plan plan)
    {
        // Beside Kafka only the driver that judges runs. Other protocols are held against our generator.
        var needsOwn = plan.Suite != Suite.Versus || targets.Any(target => target.ForeignLoad is not null);
        Driver[] drivers = scenario.Load.Type == LoadType.Application ? [Driver.Confluent]
            : !scenario.Load.IsForRdkafka || plan.RdkafkaProgram is null ? [Driver.Own]
            : needsOwn ? [Driver.Own, Driver.Rdkafka]
            : [Driver.Rdkafka];
        return from driver in drivers
               from target in targets.SelectMany(target => target.Sides(scenario.Load.PeerSync))
               where target.ForeignLoad is null || driver == drivers[0]
               let order = new LoadOrder(scenario, target, target.ForeignLoad?.Driver ?? driver)
               select QueueRuns.Fit(order.Scaled(plan.Extent));
    }

    /// <summary>Ends a timed load before its replicas fill disks with so much room each.</summary>
    public LoadOrder Within(long freeBytes, int disksCount)
    {
        var recordBytes = (Load.RecordSizeBytes + RecordOverheadBytes)
            * Math.Max(1, Scenario.Cluster.NodesCount / disksCount);
        var recordsMax = (long)(FreeShareMax * freeBytes / recordBytes);
        return Load.WritesForATime ? this with { RecordsCount = Math.Clamp(recordsMax, 1, RecordsCount) } : this;
    }

    private LoadOrder Scaled(Extent extent)
    {
        var divisor = Target is { IsPeer: true, ForeignLoad: null } ? Load.PeerRecordsDivisor : 1;
        var recordsMax = Target.ForeignLoad is { } foreign ? extent.Scaled(foreign.RecordsMax) : long.MaxValue;
        return this with
        {
            // Where partitions are what a scenario is about, fewer of them make it shorter.
            Scenario = Scenario.Disturbance == Disturbance.LostBroker
                ? Scenario with { Load = Load with { PartitionsCount = (int)extent.Scaled(Load.PartitionsCount) } }
                : Scenario,

            // The drivers of other protocols make and delete their streams themselves.
            Topic = Target.ForeignLoad is null ? "" : Scenario.Name,
            RecordsCount = Fit(Load.RecordsCount),
            WarmupRecordsCount = Fit(Load.WarmupRecordsCount),
            Duration = extent.ReplayTime,
        };

        long Fit(long count) => Math.Min(recordsMax, (extent.Scaled(count) + divisor - 1) / divisor);
    }
}
