namespace FastLog.Cluster.Health;

/// <summary>How a broker's work with the object store goes.</summary>
/// <param name="BrokerId">The broker.</param>
/// <param name="Problem">Why it fails; null while it does not.</param>
/// <param name="Waits">The tiered partitions that it leads, and how long a segment of each has waited for upload.
/// </param>
public sealed record UploadFacts(int BrokerId, string? Problem, IReadOnlyList<(string Partition, long Ms)> Waits)
{
    public const string Name = "remote-storage";
    private const long MinuteMs = 60_000;
    private const long WaitMsMax = 15 * MinuteMs;

    /// <summary>A warning for each broker in trouble, or else one check that passed; nothing without tiered
    /// partitions. None fails, because writes go on while the disks have room.</summary>
    public static IEnumerable<HealthCheck> Check(IReadOnlyCollection<UploadFacts> brokers)
    {
        var warnings = brokers.Select(broker => broker.Warning()).OfType<HealthCheck>().ToList();
        var count = brokers.Sum(broker => broker.Waits.Count);
        return warnings.Count > 0 || count == 0
            ? warnings
            : [HealthCheck.Ok(Name, $"uploads keep up; tiered partitions: {count}")];
    }

    /// <summary>Those of a running node; null when it has no store.</summary>
    internal static UploadFacts? Read(ClusterNode node) => node.Tiering is { } tiering
        ? new(
            node.NodeId,
            tiering.Problem,
            [
                .. node.Replicas.Partitions.Where(led => led.Replica.Remote is not null)
                    .Select(led => ($"{led}", tiering.LagOf(led.Replica).Ms)),
            ])
        : null;

    internal static HealthCheck Failure(int brokerId, string problem) => HealthCheck.Warning(
        Name,
        $"tiered storage fails on broker {brokerId}: {problem}",
        "Restore the broker's access to the object store; 'fastlog doctor' on that broker tests it. If an object is "
        + "missing, compare fastlog.remote.storage.url on all brokers. Uploads resume by themselves. Until then the "
        + "broker keeps the segments, so watch its free disk space.");

    private HealthCheck? Warning()
    {
        if (Problem is not null)
        {
            return Failure(BrokerId, Problem);
        }

        var late = Waits.Where(wait => wait.Ms > WaitMsMax).OrderByDescending(wait => wait.Ms).ToList();
        return late.Count == 0
            ? null
            : HealthCheck.Warning(
                Name,
                $"segments on broker {BrokerId} have waited up to {late[0].Ms / MinuteMs} min for upload: "
                    + HealthCheck.Some(late.ConvertAll(wait => wait.Partition)),
                "Look for an open transaction with 'fastlog transaction list', or raise "
                    + "remote.log.manager.copy.max.bytes.per.second.");
    }
}
