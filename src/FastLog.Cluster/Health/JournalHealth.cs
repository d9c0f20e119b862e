namespace FastLog.Cluster.Health;

/// <summary>The folder of <c>log.flush.journal.dir</c>, and the device under it.</summary>
/// <param name="Path">The folder.</param>
/// <param name="Problem">Why it is not in use; null while it is.</param>
/// <param name="TotalBytes">The size of its file system; -1 when that is not known.</param>
/// <param name="FreeBytes">What the broker may still write there; -1 when that is not known.</param>
public sealed record JournalHealth(string Path, string? Problem = null, long TotalBytes = -1, long FreeBytes = -1)
{
    /// <summary>Judges the device. Its faults are warnings, since commits go on without the journal.</summary>
    public HealthCheck? Check()
    {
        if (Problem is not null)
        {
            return HealthCheck.Warning(
                "journal",
                $"the journal volume {Path} has failed: {Problem}",
                "Repair or replace its device, or remove log.flush.journal.dir, then restart the broker.");
        }

        var space = new DirectoryHealth($"the journal volume {Path}", Online: true, TotalBytes, FreeBytes).CheckSpace();
        return space is null or { Status: HealthStatus.Ok }
            ? space
            : HealthCheck.Warning(
                space.Name,
                space.Reason,
                "Free space on the journal volume, or lower log.flush.journal.bytes. While it is full, "
                + "small writes are slower.");
    }

    /// <summary>The device that the journals of a node's directories share; null when they have none.</summary>
    internal static JournalHealth? Read(ClusterNode node) => node.Progress.Surveys
        .Select(survey => survey.Journal).OfType<JournalHealth>().MaxBy(journal => journal.Problem is not null);
}
