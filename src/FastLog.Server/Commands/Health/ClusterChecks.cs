using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Protocol;

namespace FastLog.Server.Commands.Health;

/// <summary>Judges a cluster by what its admin APIs say; asks nobody.</summary>
internal static class ClusterChecks
{
    private const long VoterSilenceMsMax = 10_000;
    private const int OutagesShownMax = 5;
    private const int UsualReplicasCount = 3;

    /// <summary>Whether all voters follow the active controller.</summary>
    public static HealthCheck Quorum(QuorumDescription quorum)
    {
        // The leader's own time is its present, whatever the clock says here.
        var nowMs = quorum.Voters.Max(voter => voter.LastFetchMs);
        var behind = quorum.Voters
            .Where(voter => voter.NodeId != quorum.LeaderId && nowMs - voter.LastCaughtUpMs > VoterSilenceMsMax)
            .Select(voter => voter.NodeId).ToList();
        return behind.Count == 0
            ? HealthCheck.Ok("quorum", $"node {quorum.LeaderId} is the leader; voters in sync: {quorum.Voters.Count}")
            : HealthCheck.Warning(
                "quorum",
                $"voters that lag behind node {quorum.LeaderId}: {HealthCheck.Some(behind)}",
                "Start them before you stop another controller; 'fastlog cluster quorum' shows their lag. "
                + "A controller whose disk was replaced must be removed as a voter and added again.");
    }

    /// <summary>Whether all registered brokers serve.</summary>
    public static HealthCheck Brokers(IReadOnlyCollection<BrokerDescription> brokers)
    {
        var fenced = brokers.Where(broker => broker.IsFenced).Select(broker => broker.NodeId).ToList();
        return fenced.Count == 0
            ? HealthCheck.Ok("brokers", $"{brokers.Count} of {brokers.Count} are active")
            : HealthCheck.Warning(
                "brokers",
                $"{brokers.Count - fenced.Count} of {brokers.Count} are active; fenced: {HealthCheck.Some(fenced)}",
                "Start them. If a broker is permanently gone, move its replicas with 'fastlog cluster drain ID "
                + "--execute', and then remove it with 'fastlog cluster unregister ID'.");
    }

    /// <summary>Says that a cluster which could keep three copies of new topics keeps one. That is no warning: it may
    /// be meant, and scripts wait until there is none.</summary>
    /// <param name="brokersCount">How many brokers are registered.</param>
    /// <param name="configs">Those of one broker.</param>
    public static IEnumerable<HealthCheck> NewTopics(int brokersCount, IEnumerable<ConfigEntry> configs) =>
        brokersCount >= UsualReplicasCount
        && configs.Any(config => config is { Name: "default.replication.factor", Value: "1" })
            ?
            [
                new HealthCheck(
                    "new-topics",
                    HealthStatus.Ok,
                    $"they get one replica although there are {brokersCount} brokers: a failed broker takes them "
                        + "offline",
                    $"Set default.replication.factor={UsualReplicasCount} on all nodes, or create topics with "
                        + $"--replication-factor {UsualReplicasCount}."),
            ]
            : [];

    /// <summary>Whether all partitions have leaders and replicas.</summary>
    public static IEnumerable<HealthCheck> Partitions(IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics)
    {
        var total = topics.Values.Sum(partitions => partitions.Count);
        var (have, refuse, lack) = total == 1 ? ("has", "refuses", "lacks") : ("have", "refuse", "lack");
        return
        [
            Check("offline", PartitionTrouble.Offline, HealthStatus.Failed, $"{have} no leader"),
            .. topics.SelectMany(topic => topic.Value.Select(state => state.Outage).OfType<Outage>()
                .Select(outage => Explain(topic.Key, outage))).Take(OutagesShownMax),
            Check("under-min-isr", PartitionTrouble.UnderMinIsr, HealthStatus.Failed, $"{refuse} acks=all"),
            Check(
                "under-replicated", PartitionTrouble.UnderReplicated, HealthStatus.Warning, $"{lack} in-sync replicas"),
        ];

        HealthCheck Check(string name, PartitionTrouble trouble, HealthStatus status, string what)
        {
            var found = topics.SelectMany(topic => topic.Value.Where(state => state.Has(trouble))
                .Select(state => $"{topic.Key}-{state.Partition.Index}")).ToList();
            var reason = $"{found.Count} of {Plural.Partitions(total)} {what}";
            return found.Count == 0
                ? HealthCheck.Ok(name, reason)
                : new HealthCheck(
                    name,
                    status,
                    $"{reason}: {HealthCheck.Some(found)}",
                    $"'fastlog topic describe --{name}' shows which brokers are missing.");
        }
    }

    /// <summary>Replicas that are damaged or refuse their leader. Kafka's brokers tell of none, so none is no
    /// news.</summary>
    public static IEnumerable<HealthCheck> Replicas(IReadOnlyList<ReplicaTrouble> troubles)
    {
        HealthCheck[] checks =
        [
            TroubledReplica.CheckDamaged([.. troubles.Where(one => one.IsDamaged).Select(NameOf)]),
            TroubledReplica.CheckRefusing([.. troubles.Where(one => one.RefusesLeader).Select(NameOf)]),
        ];
        return checks.Where(check => check.Status != HealthStatus.Ok);

        static string NameOf(ReplicaTrouble replica) => $"{replica.Partition} on broker {replica.BrokerId}";
    }

    /// <summary>Damaged records in replicas that are served; none is no news either.</summary>
    public static IEnumerable<HealthCheck> Damage(IEnumerable<DamagedRecords> ranges) => DamageChecks.Of(
    [
        .. ranges.Select(range => new DamageFact(
            range.BrokerId, $"{range.Partition}", range.FirstOffset, range.EndOffset, range.State, range.Brokers)),
    ]);

    /// <summary>What a broker's log directories tell of its uploads.</summary>
    public static UploadFacts Uploads(int brokerId, string? problem, IEnumerable<LogDirectoryDescription> told) =>
        new(
            brokerId,
            problem,
            [
                .. from replica in told.SelectMany(directory => directory.Replicas)
                   let lag = replica.Tiers?.UploadLag
                   where lag is not null
                   select ($"{replica.Partition}", lag.AgeMs),
            ]);

    /// <summary>Whether a log directory is online and has room; null when the broker does not say.</summary>
    public static HealthCheck? Directory(LogDirectoryDescription directory)
    {
        var where = $"{directory.Path} of broker {directory.BrokerId}";
        return directory.ErrorCode == ErrorCode.None
            ? new DirectoryHealth(where, Online: true, directory.TotalBytes, directory.UsableBytes)
            {
                StrayBytes = directory.StrayBytes,
            }.CheckSpace()
            : HealthCheck.Failed(
                "log-directories", $"{where} is offline", "Repair or replace the disk, then restart the broker.");
    }

    /// <summary>Whether the volume works that the journals of a broker's directories share; null without one.</summary>
    public static HealthCheck? Journal(int brokerId, IEnumerable<LogDirectoryDescription> directories) =>
        directories.Select(one => one.Journal).OfType<JournalVolume>().MaxBy(one => one.Problem is not null) is { } told
            ? new JournalHealth($"{told.Path} of broker {brokerId}", told.Problem, told.TotalBytes, told.UsableBytes)
                .Check()
            : null;

    private static HealthCheck Explain(string topic, Outage outage)
    {
        var index = outage.Partition.Index;
        var remedy = outage.Awaited.Count > 0
            ? $"Bring back broker {string.Join(" or ", outage.Awaited)}."
            : outage.PassedOver.Count > 0
            ? $"Start broker {string.Join(" and ", outage.PassedOver)}, and check again."
            : "Stop a broker that had a replica, restore an intact copy of the partition's folder, and start the "
                + "broker.";
        var lastResort = outage.Loss is { } loss
            ? $" If you cannot, 'fastlog cluster elect --unclean --topic {topic}:{index} --execute' {loss}."
            : "";
        return HealthCheck.Failed("no-leader", $"{topic}-{index} {outage.Cause}", remedy + lastResort);
    }
}
