using FastLog.Cluster.Capacity;
using FastLog.Platform.Sharing;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using static System.FormattableString;

namespace FastLog.Cluster.Health;

/// <summary>What health says of a backlog that keeps growing: how fast, when it does harm, and what helps.</summary>
public static class BacklogCheck
{
    /// <summary>A burst of writes passes within this time.</summary>
    private const double GrowingSecondsMin = 60;

    /// <summary>Any disk does so much work in a moment, however long it has taken to gather.</summary>
    private const long SizeInBytesMin = 10_000_000;

    private const string NameSuffix = "-backlog";
    private const string RelieveDisk = "If it waits for the disk, put the commit journal on a second device "
        + "(log.flush.journal.dir), use a faster disk, or move partitions to other disks or brokers.";

    private static readonly Dictionary<BacklogKind, (string Label, string Subject, string Advice)> Kinds = new()
    {
        [BacklogKind.Replicas] = ("replica", "replicas fall further behind their leaders",
            $"{RelieveDisk} Otherwise raise the replication throttles or num.replica.fetchers, and check the network."),
        [BacklogKind.Followers] = ("follower", "followers that read old records fall further behind",
            $"{RelieveDisk} Otherwise raise the replication throttles, and check the followers and the network."),
        [BacklogKind.Uploads] = ("upload", "uploads fall behind",
            $"{RelieveDisk} Otherwise look for an open transaction or a slow object store, or raise "
                + "remote.log.manager.copy.max.bytes.per.second."),
        [BacklogKind.Compaction] = ("compaction", "compaction falls behind",
            $"{RelieveDisk} Otherwise raise log.cleaner.threads or log.cleaner.io.max.bytes.per.second."),
        [BacklogKind.Retention] = ("retention", "the deletion of old segments falls behind",
            "The file system frees space too slowly. Mount it without the option 'discard', or use larger segments."),
        [BacklogKind.Consumers] = ("consumer", "consumers that read old records fall further behind",
            $"{RelieveDisk} Meanwhile raise the retention of their topics."),
    };

    /// <summary>The classes whose backlog is measured.</summary>
    public static IEnumerable<Backlog> MeasuredIn(LogDirectory directory) =>
        directory.Disk.Device.Backlogs.Where(backlog => Kinds.ContainsKey(backlog.Kind));

    /// <summary>A class as metrics and health checks name it.</summary>
    public static string LabelOf(BacklogKind kind) => Kinds[kind].Label;

    /// <summary>A consumer that is slow by itself is no matter for the broker, so it counts only if it waits.</summary>
    public static bool KeepsGrowing(in Backlog backlog) =>
        backlog is { GrowingSeconds: >= GrowingSecondsMin, LastingGrowth: > 0, SizeInBytes: >= SizeInBytesMin }
        && (backlog.IsProtective || backlog.Urgency > 0);

    /// <summary>What to do about the check of that name; null if it is about no backlog.</summary>
    public static string? FindAdvice(string name) =>
        Kinds.Values.Where(kind => kind.Label + NameSuffix == name).Select(kind => kind.Advice).FirstOrDefault();

    /// <summary>Leaves out the word that uploads keep up where another check says that they do not.</summary>
    public static IEnumerable<HealthCheck> WithoutDenied(IReadOnlyCollection<HealthCheck> checks) =>
        checks.Any(check => check.Name == LabelOf(BacklogKind.Uploads) + NameSuffix)
            ? checks.Where(check => check is not { Name: UploadFacts.Name, Status: HealthStatus.Ok })
            : checks;

    /// <summary>A warning for each backlog of a node that keeps growing. It needs no disk.</summary>
    public static IEnumerable<HealthCheck> Of(ClusterNode node) =>
        from directory in node.LogDirectories
        where !directory.IsOffline
        from backlog in MeasuredIn(directory)
        where KeepsGrowing(backlog)
        select Of(node, directory, backlog, $"{directory.DirectoryPath} of broker {node.NodeId}");

    /// <summary>All backlogs of a node that are not empty, each with what health says of it.</summary>
    public static IEnumerable<DescribeClusterResponse.DescribedBacklog> Describe(ClusterNode node) =>
        from directory in node.LogDirectories
        where !directory.IsOffline
        from backlog in MeasuredIn(directory)
        where backlog.SizeInBytes > 0
        let check = backlog.Kind == BacklogKind.Uploads && node.Tiering?.Problem is { } problem
            ? UploadFacts.Failure(node.NodeId, problem)
            : KeepsGrowing(backlog) ? Of(node, directory, backlog, directory.DirectoryPath)
            : null
        select new DescribeClusterResponse.DescribedBacklog
        {
            Kind = LabelOf(backlog.Kind),
            Directory = directory.DirectoryPath,
            Bytes = backlog.SizeInBytes,
            Problem = check?.Reason,
            Advice = check?.Advice,
        };

    /// <param name="backlog">One that keeps growing.</param>
    /// <param name="where">Its log directory.</param>
    /// <param name="roomBytes">See <see cref="RoomBytesOf"/>.</param>
    /// <param name="throttle">The one that holds this class back; null for none.</param>
    public static HealthCheck Of(in Backlog backlog, string where, long? roomBytes, Throttle? throttle = null)
    {
        var (label, subject, advice) = Kinds[backlog.Kind];
        var time = roomBytes is { } room ? ShowTime(room / backlog.LastingGrowth) : null;
        var harm = backlog.Kind is BacklogKind.Replicas or BacklogKind.Followers
            ? "They will not catch up at this rate."
            : time is null ? "The disk will fill up."
            : backlog.Kind == BacklogKind.Consumers ? $"Retention can overtake them in {time} at the earliest."
            : $"At this rate the disk is full in {time}.";
        var reason = Invariant($"in {where}, {subject}: the backlog is {backlog.SizeInBytes / 1e6:N0} MB, and has ")
            + $"grown by {Resource.ShowRate(backlog.LastingGrowth)} for {ShowTime(backlog.GrowingSeconds)}. {harm} "
            + CauseOf(backlog, throttle);
        return HealthCheck.Warning(label + NameSuffix, reason, advice);
    }

    /// <summary>
    /// By how many bytes a backlog can grow before it does harm: the free space, or for consumers what retention has
    /// to delete before it reaches them. Null for replicas, whose harm is there already, and while it is unknown.
    /// </summary>
    public static long? RoomBytesOf(LogDirectory directory, BacklogKind kind) => kind switch
    {
        BacklogKind.Replicas or BacklogKind.Followers => null,
        BacklogKind.Consumers => directory.Logs.Sum(log =>
            log.Late.BacklogBytesOf(kind) is > 0 and var unread ? Math.Max(0, log.SizeInBytes - unread) : 0),
        _ => directory.Space.LastMeasured?.UsableBytes,
    };

    private static HealthCheck Of(ClusterNode node, LogDirectory directory, Backlog backlog, string where) => Of(
        backlog,
        where,
        RoomBytesOf(directory, backlog.Kind),
        Throttle.FindHolding(node).FirstOrDefault(throttle => throttle.Kind == backlog.Kind));

    private static string CauseOf(in Backlog backlog, Throttle? throttle)
    {
        var disk = backlog switch
        {
            { Kind: BacklogKind.Retention } or { Urgency: > 0, IsHarmNear: true } => "The work waits for the disk",
            { Urgency: > 0 } => "The work waits for the disk, where producers go first",
            _ => null,
        };
        if (throttle is null)
        {
            return disk ?? "The disk is not what holds it back";
        }

        var held = $"The throttle {throttle.Key} holds it to {Resource.ShowRate(throttle.BytesPerSecond)}";
        return disk is null ? held : $"{disk}. {held}";
    }

    private static string ShowTime(double seconds) => TimeSpan.FromSeconds(Math.Clamp(seconds, 60, 1e9)) switch
    {
        { TotalHours: < 2 } time => Invariant($"{time.TotalMinutes:0} min"),
        { TotalDays: < 2 } time => Invariant($"{time.TotalHours:0} hours"),
        var time => Invariant($"{time.TotalDays:N0} days"),
    };
}
