using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Operations;
using FastLog.Protocol;

namespace FastLog.Server.Commands.Health;

/// <summary>Judges a cluster by what its admin APIs say; asks nobody.</summary>
internal static class ClusterChecks
{
    private const long VoterSilenceMsMax = 10_000;
    private const int OutagesShownMax = 5;
    private const int UsualReplicasCount = 3;

    /// <summary>Whether all voters follow the active controller.</summary>
    public static HealthCheck Quorum(QuorumDescription quorum, Causes causes)
    {
        // The leader's own time is its present, whatever the clock says here.
        var nowMs = quorum.Voters.Max(voter => voter.LastFetchMs);
        var behind = quorum.Voters
            .Where(voter => voter.NodeId != quorum.LeaderId && nowMs - voter.LastCaughtUpMs > VoterSilenceMsMax)
            .ToLookup(voter => nowMs - voter.LastFetchMs > VoterSilenceMsMax, voter => voter.NodeId);
        List<int> down = [.. behind[true]], slow = [.. behind[false]];
        var (count, left) = (quorum.Voters.Count, quorum.Voters.Count - down.Count - slow.Count);
        var inSync = $"{CountOf(left, count, "controller")} in sync";
        if (left == count)
        {
            return HealthCheck.Ok("quorum", $"node {quorum.LeaderId} is the active controller, and {inSync}");
        }

        var states = string.Join(" and ", StateOf(down, "down").Concat(StateOf(slow, "lagging")));
        var check = HealthCheck.Warning(
            "quorum",
            $"only {inSync}, and the cluster needs {(count / 2) + 1}",
            (down.Count > 0 ? $"Start {NameOf(down)}" : $"Let {NameOf(slow)} catch up")
            + " before you stop another controller; 'fastlog cluster quorum' shows the lag. "
            + "A controller whose disk was replaced must be removed as a voter and added again.");
        check = causes.Add(check, [.. down, .. slow]);
        return check.CausedBy is null ? check with { Reason = $"{states}, so {check.Reason}" } : check;
    }

    /// <summary>Whether all registered brokers serve.</summary>
    public static HealthCheck Brokers(IReadOnlyCollection<BrokerDescription> brokers, Causes causes)
    {
        var down = brokers.Where(broker => broker.IsFenced).Select(broker => broker.NodeId).ToList();
        var running = $"{CountOf(brokers.Count - down.Count, brokers.Count, "broker")} running";
        var id = down is [var only] ? $"{only}" : "ID";
        var check = StateOf(down, "down") is [var state]
            ? HealthCheck.Warning(
                "brokers",
                $"{state}, so only {running}",
                $"Start {NameOf(down)}, and stop no other meanwhile. If the process runs, its log says why it has not "
                + $"joined. If it is gone for good, move its replicas with 'fastlog cluster drain {id} --execute', and "
                + $"then remove it with 'fastlog cluster unregister {id}'.")
            : HealthCheck.Ok("brokers", running);
        return causes.Add(check, down);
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
                    $"new topics get one replica although there are {brokersCount} brokers, so one stopped broker "
                        + "takes them offline",
                    $"Set default.replication.factor={UsualReplicasCount} on all nodes, or create topics with "
                        + $"--replication-factor {UsualReplicasCount}."),
            ]
            : [];

    /// <summary>Whether all partitions have leaders and replicas.</summary>
    public static IEnumerable<HealthCheck> Partitions(
        IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics, Causes causes)
    {
        var total = topics.Values.Sum(partitions => partitions.Count);
        var counted = topics.Keys.Any(InternalTopics.Contains) ? " (internal topics included)" : "";
        var (have, refuse) = total == 1 ? ("has", "refuses") : ("have", "refuse");
        var lack = $"{have} a replica that is out of sync";
        return
        [
            Check("offline", PartitionTrouble.Offline, HealthStatus.Failed, $"{have} no leader"),
            .. topics.SelectMany(topic => topic.Value.Select(state => state.Outage).OfType<Outage>()
                .Select(outage => causes.Explain(Explain(topic.Key, outage), outage.Awaited))).Take(OutagesShownMax),
            Check(
                "under-min-isr", PartitionTrouble.UnderMinIsr, HealthStatus.Failed, $"{refuse} writes with acks=all"),
            Check("under-replicated", PartitionTrouble.UnderReplicated, HealthStatus.Warning, lack),
        ];

        HealthCheck Check(string name, PartitionTrouble trouble, HealthStatus status, string what)
        {
            var found = (
                from topic in topics
                orderby InternalTopics.Contains(topic.Key)
                from state in topic.Value
                where state.Has(trouble)
                select (Name: $"{topic.Key}-{state.Partition.Index}", Missing: MissingFrom(state))).ToList();
            var reason = $"{found.Count} of {Plural.Partitions(total)}{counted} {what}";
            var check = found.Count == 0
                ? HealthCheck.Ok(name, reason)
                : new HealthCheck(
                    name,
                    status,
                    $"{reason}: {HealthCheck.Some(found.ConvertAll(one => one.Name))}",
                    $"'fastlog topic describe --{name}' shows which brokers are missing.");
            return causes.Explain(check, found.SelectMany(one => one.Missing));
        }
    }

    /// <summary>A fault for which a node gives up leadership explains why its replicas are out of sync, and a store
    /// that fails explains why its uploads wait.</summary>
    public static HealthCheck OfAilment(NodeAilment ailment, IEnumerable<UploadFacts> uploads, Causes causes)
    {
        var check = AilmentCheck.Of(ailment.Kind, ailment.Text);
        if (ailment.Kind is "upload-backlog" or "upload-stuck"
            && uploads.Any(one => one.BrokerId == ailment.NodeId && one.Problem is not null))
        {
            return check with { CausedBy = "remote-storage" };
        }

        var explained = Enum.GetValues<AilmentKind>().Select(Ailment.NameOf).Contains(ailment.Kind)
            ? causes.Add(check, ailment.NodeId)
            : check;
        // A disk needs its own remedy, whatever else is wrong with its node.
        return ailment.Kind.StartsWith("disk-", StringComparison.Ordinal) ? check : explained;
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
                "log-directories",
                $"the log directory {where} is offline",
                "Repair or replace the disk, then restart the broker.");
    }

    /// <summary>Whether the volume works that the journals of a broker's directories share; null without one.</summary>
    public static HealthCheck? Journal(int brokerId, IEnumerable<LogDirectoryDescription> directories) =>
        directories.Select(one => one.Journal).OfType<JournalVolume>().MaxBy(one => one.Problem is not null) is { } told
            ? new JournalHealth($"{told.Path} of broker {brokerId}", told.Problem, told.TotalBytes, told.UsableBytes)
                .Check()
            : null;

    // No node's return ends an outage that awaits nobody, and -1 is no node.
    private static IEnumerable<int> MissingFrom(PartitionState state) => state.Outage?.Awaited.DefaultIfEmpty(-1)
        ?? state.Partition.Replicas.Except(state.Partition.Isr).Except(state.AddingReplicas);

    private static string NameOf(List<int> ids) => $"{(ids.Count == 1 ? "node" : "nodes")} {HealthCheck.Some(ids)}";

    private static string[] StateOf(List<int> ids, string state) =>
        ids.Count == 0 ? [] : [$"{NameOf(ids)} {(ids.Count == 1 ? "is" : "are")} {state}"];

    private static string CountOf(int some, int all, string noun) =>
        $"{some} of {all} {noun}{(all == 1 ? "" : "s")} {(some == 1 ? "is" : "are")}";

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
