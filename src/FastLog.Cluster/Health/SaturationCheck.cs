using static System.FormattableString;

namespace FastLog.Cluster.Health;

/// <summary>What health says of a disk that <see cref="DiskSaturation"/> has found.</summary>
public static class SaturationCheck
{
    public const string Name = "disk-saturated";

    private const string Advice = "'fastlog cluster capacity' shows whether the disk or the cores are the limit. If "
        + "the disk has become slower, check its burst credits, its limits and what else uses it. Meanwhile you can "
        + "stop that broker, if its partitions keep min.insync.replicas without it. Otherwise use a faster disk, move "
        + "partitions to other disks or brokers, or give the busiest producers a quota.";

    /// <summary>A warning for each such disk of a node. It needs no disk.</summary>
    public static IReadOnlyList<HealthCheck> Of(ClusterNode node) => node.Progress.SaturatedDisks;

    /// <summary>The check for a reason that a node has reported.</summary>
    public static HealthCheck Of(string reason) => HealthCheck.Warning(Name, reason, Advice);

    /// <param name="finding">The disk's figures.</param>
    /// <param name="where">Its log directory.</param>
    /// <param name="journalFolder">The journal volume, for which the same commits wait; null without one.</param>
    public static HealthCheck Of(DiskSaturation.Finding finding, string where, string? journalFolder)
    {
        var journal = journalFolder is null ? "" : $" or its journal volume {journalFolder}";
        var usual = finding.UsualRate is not { } rate ? ""
            : finding.IsConfigured ? Invariant($", but log.disk.bytes.per.second says {rate / 1e6:N1} MB/s")
            : Invariant($", but has moved {rate / 1e6:N1} MB/s before");
        return Of($"commits keep queueing for the disk under {where}{journal}, so producers wait. "
            + Invariant($"The disk moves {finding.Rate / 1e6:N1} MB/s{usual}"));
    }
}
