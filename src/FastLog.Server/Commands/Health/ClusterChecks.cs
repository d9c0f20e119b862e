using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Protocol;

namespace FastLog.Server.Commands.Health;

/// <summary>Judges what brokers say of their disks, replicas and configs; asks nobody.</summary>
internal static class ClusterChecks
{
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
    public static IEnumerable<HealthCheck> Replicas(IReadOnlyList<ReplicaTrouble> troubles, Causes causes)
    {
        var refusing = troubles.Where(one => one.RefusesLeader).ToList();
        var refusal = TroubledReplica.CheckRefusing([.. refusing.Select(NameOf)]);

        // It explains why those replicas are out of sync, and needs its own remedy whatever else is wrong there.
        causes.Add(refusal, [.. refusing.Select(one => one.BrokerId)]);
        HealthCheck[] checks =
        [
            TroubledReplica.CheckDamaged([.. troubles.Where(one => one.IsDamaged).Select(NameOf)]), refusal,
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
}
