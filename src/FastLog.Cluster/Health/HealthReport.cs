namespace FastLog.Cluster.Health;

/// <summary>The health of one node. Its properties are the keys of <c>/health</c>, and so they stay.</summary>
/// <param name="Status">The worst outcome of all checks.</param>
/// <param name="Ready">Whether the node is registered, has its log directories online, and knows its leaders.</param>
/// <param name="NodeId">Its node.id.</param>
/// <param name="Checks">What was checked.</param>
/// <param name="LogDirectories">Its directories and their disks.</param>
/// <param name="FileDescriptors">Its file descriptors.</param>
public sealed record HealthReport(
    HealthStatus Status,
    bool Ready,
    int NodeId,
    IReadOnlyList<HealthCheck> Checks,
    IReadOnlyList<DirectoryHealth> LogDirectories,
    FileDescriptors FileDescriptors)
{
    private const double DescriptorsUsedMax = 0.9;
    private const long ControllerSilenceMsMax = 5_000;

    private const string ReachControllers =
        "Check that a majority of the controllers runs and that this node reaches them.";

    /// <summary>Judges a node.</summary>
    public static HealthReport Of(NodeFacts facts)
    {
        HealthCheck[] readiness = facts.IsBroker
            ? [Controller(facts), Registration(facts), Directories(facts), Leaders(facts), Replicas(facts)]
            : [Controller(facts), Directories(facts)];
        // A node with a full disk stays ready: consumers need it, and so do the commands that make room.
        HealthCheck[] checks =
        [
            .. readiness,
            .. Quorum(facts),
            .. facts.IsBroker ? Troubles(facts) : [],
            .. CoordinatorHealth.Check(facts.CoordinatorProblems),
            .. facts.KeyProblems,
            .. facts.ConfigProblems,
            .. facts.TableProblems,
            .. facts.MemoryProblems,
            .. facts.RefusedWrites,
            .. facts.Ailments.Select(ailment => AilmentCheck.Of(ailment.Name, ailment.Text)),
            .. facts.Stalls.Select(stall => AilmentCheck.Of(stall.Name, stall.Text)),
            .. facts.SaturatedDisks,
            .. facts.Backlogs,
            .. facts.Directories.Select(directory => directory.CheckSpace()).OfType<HealthCheck>(),
            .. facts.Journal?.Check() is { } journal ? [journal] : Array.Empty<HealthCheck>(),
            .. facts.JournalGains.SelectMany(gain => JournalAdvice.Check(gain.Path, gain.Percent)),
            Descriptors(facts.Descriptors),
        ];
        return new HealthReport(
            checks.Max(check => check.Status),
            readiness.All(check => check.Status != HealthStatus.Failed),
            facts.NodeId,
            [.. BacklogCheck.WithoutDenied(checks)],
            facts.Directories,
            facts.Descriptors);
    }

    /// <summary>Whether the node is ready, can check logins and knows that it is in sync: a rolling restart may go on.
    /// </summary>
    public bool IsInSync() => Ready && IsServing() && IsCaughtUp() && Passes("quorum");

    /// <summary>Whether no replica here lags behind a leader.</summary>
    public bool IsCaughtUp() => Passes("replicas");

    /// <summary>Whether the node itself can serve, whatever has become of the others.</summary>
    public bool IsServing() => Passes("registration") && Passes("log-directories") && Passes(SigningKeysCheck.Name);

    private bool Passes(string name) => Checks.All(check => check.Name != name || check.Status == HealthStatus.Ok);

    private static HealthCheck Controller(NodeFacts facts) => facts.ControllerId >= 0
        ? OkByMetadata(facts, "controller", $"node {facts.ControllerId} is the active controller")
        : HealthCheck.Failed("controller", $"no active controller is known{MissedIn(facts)}", ReachControllers);

    // Without a majority no new epoch begins, so a follower goes on knowing a controller that is gone. It stays
    // ready, since it still serves its partitions.
    private static HealthCheck[] Quorum(NodeFacts facts)
    {
        var reason = $"controller {facts.ControllerId} does not answer{MissedIn(facts)}";
        return facts is { ControllerId: >= 0, ControllerSilenceMs: > ControllerSilenceMsMax }
            ? [HealthCheck.Failed("quorum", reason, ReachControllers)]
            : [];
    }

    private static string MissedIn(NodeFacts facts) => facts.MissedVoters.Count == 0
        ? ""
        : $", and these controllers send no heartbeats: {HealthCheck.Some(facts.MissedVoters)}";

    // Probes must not take a node away that still serves, so these checks pass on old metadata too.
    private static HealthCheck OkByMetadata(NodeFacts facts, string name, string reason) => HealthCheck.Ok(
        name,
        facts.ControllerSilenceMs > ControllerSilenceMsMax
            ? $"as last heard {facts.ControllerSilenceMs / 1000} s ago, {reason}"
            : reason);

    private static HealthCheck Registration(NodeFacts facts)
    {
        const string Name = "registration";
        return facts.Registration switch
        {
            null => HealthCheck.Failed(
                Name, "the broker is not registered", "Restart it so that it registers with the controller again."),
            { IsInControlledShutdown: true } =>
                HealthCheck.Failed(Name, "the broker is shutting down", "Start it again when it has stopped."),
            { IsFenced: true } => HealthCheck.Failed(
                Name, "the controller counts this broker as down", "Check that its heartbeats reach the controller."),
            _ => OkByMetadata(facts, Name, "the broker is registered and running"),
        };
    }

    private static HealthCheck Directories(NodeFacts facts)
    {
        var offline = facts.Directories.Where(directory => !directory.Online).Select(one => one.Path).ToList();
        return offline.Count == 0
            ? HealthCheck.Ok("log-directories", "all log directories are online")
            : HealthCheck.Failed(
                "log-directories",
                $"these log directories are offline: {HealthCheck.Some(offline)}",
                "Repair or replace the disk, then restart the broker.");
    }

    private static HealthCheck Leaders(NodeFacts facts) => facts.Leaderless.Count == 0
        ? OkByMetadata(facts, "leaders", "every partition on this broker has a leader")
        : HealthCheck.Failed(
            "leaders",
            $"these partitions have no leader: {HealthCheck.Some(facts.Leaderless)}",
            "Run 'fastlog cluster health' to see why these partitions have no leader, and what to do.");

    private static HealthCheck Replicas(NodeFacts facts) => facts.OutOfSync.Count == 0
        ? OkByMetadata(facts, "replicas", "no replica on this broker lags behind its leader")
        : HealthCheck.Warning(
            "replicas",
            $"these replicas are out of sync: {HealthCheck.Some(facts.OutOfSync)}",
            "Let them catch up before you stop another broker.");

    private static HealthCheck[] Troubles(NodeFacts facts) =>
    [
        TroubledReplica.CheckDamaged([.. facts.Troubled.Where(one => one.IsDamaged).Select(NameOf)]),
        TroubledReplica.CheckRefusing([.. facts.Troubled.Where(one => one.RefusesLeader).Select(NameOf)]),
        .. DamageChecks.Of(facts.Damage),
        .. UploadFacts.Check(facts.Uploads is { } uploads ? [uploads] : []),
    ];

    private static string NameOf(TroubledReplica replica) => replica.Partition.ToString();

    private static HealthCheck Descriptors(FileDescriptors descriptors)
    {
        const string Name = "file-descriptors";
        const string Advice = "Raise the limit of open files (LimitNOFILE), or set max.connections.";
        var reason = $"{descriptors.Open} of {descriptors.Max} file descriptors are open";
        return descriptors.Open >= descriptors.Max ? HealthCheck.Failed(Name, reason, Advice)
            : descriptors.Open > DescriptorsUsedMax * descriptors.Max ? HealthCheck.Warning(Name, reason, Advice)
            : HealthCheck.Ok(Name, reason);
    }
}
