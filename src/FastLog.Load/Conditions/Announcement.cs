using FastLog.Load.Loads;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Conditions;

/// <summary>Says what a load is about to do to a cluster, and for how long.</summary>
internal static class Announcement
{
    /// <summary>Creates the topic if needed, asks the cluster for its conditions, and announces the load.</summary>
    public static async Task<RunConditions> PrepareAsync(
        LoadTarget target, RunConditions conditions, LoadExtent extent, CancellationToken cancellationToken)
    {
        await LoadTopic.EnsureAsync(target, cancellationToken).ConfigureAwait(false);
        var cluster = await ClusterProbe.AskAsync(target, hasTopic: true, cancellationToken).ConfigureAwait(false);
        return Make(target, conditions with { Cluster = cluster }, extent);
    }

    /// <summary>Announces the load, and returns its conditions with this machine added.</summary>
    public static RunConditions Make(LoadTarget target, RunConditions conditions, LoadExtent extent)
    {
        target.Notes?.WriteLine(Text(conditions, extent, target.StartAt) + SyncNote(target, conditions.Cluster));
        return conditions with { Generators = [GeneratorMachine.OfThisProcess()] };
    }

    public static string Text(RunConditions conditions, LoadExtent extent, DateTimeOffset? startAt)
    {
        var rate = conditions.OfferedPerSecond;
        var warmUp = extent.LevellingTimeMax is { } levelling
            ? $"It warms up until the figures are level, for {Time(levelling)} at most."
            : extent.WarmupRecordsCount > 0 && extent.WarmupDuration != TimeSpan.Zero
                ? $"It warms up {Length(extent.WarmupRecordsCount, extent.WarmupDuration, rate)}."
                : "It does not warm up.";
        return $"The run will {conditions.Work}, {ConditionLines.Pace(rate)}.\n"
            + $"{warmUp} It measures {Length(extent.RecordsCount, extent.Duration, rate)}"
            + (startAt is { } time ? $", from {time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC" : "")
            + $".\n{Summary(conditions)}";
    }

    /// <summary>The conditions that a user most often gets wrong, early enough to press Ctrl-C.</summary>
    public static string Summary(RunConditions conditions) => string.Concat(
        from line in ConditionLines.Of(conditions)
        where line.Name is "cluster" or "topic" or "partitions" or "replicas" or "syncs to disk" or "acks"
            or "record size"
        select $"  {line.Name}: {line.Text}\n");

    /// <summary>Warns before a run that the other side of a comparison may not sync as this one does.</summary>
    public static string SyncNote(LoadTarget target, ClusterConditions? cluster) =>
        target.HasDefaultSync && !target.TopicConfigs.ContainsKey(LoadTopic.FlushMessages)
            ? RunAdvice.OnSync(cluster?.IsSynced)
            : "";

    private static string Length(long count, TimeSpan? duration, double? rate) => (count, duration) switch
    {
        (long.MaxValue, null) => "with no limit of time or records",
        (long.MaxValue, { } time) => $"for {Time(time)}",
        (_, { } time) => $"for {Count(count, "record")} or {Time(time)}, whichever ends first",
        _ => $"for {Count(count, "record")}" + (count / rate is { } seconds ? $", about {Seconds(seconds)}" : ""),
    };
}
