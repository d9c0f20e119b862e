using FastLog.Storage;
using FastLog.Storage.Directories;

namespace FastLog.Cluster.Health;

/// <summary>Says when a journal volume would let a log directory take more records.</summary>
public static class JournalAdvice
{
    private const double SaturatedShareMin = 0.5;
    private const double JournalShareMin = 0.2;

    /// <summary>By how many percent; 0 when the journal lies elsewhere already, or would gain little there.</summary>
    public static int GainPercentOf(LogDirectory directory) =>
        directory.JournalFolder is null ? GainPercentOf(directory.ReadLoad()) : 0;

    /// <summary>The bytes that the journal takes now would be free for records. Rounded to tens.</summary>
    public static int GainPercentOf(DirectoryLoad load) =>
        load is { SaturatedShare: >= SaturatedShareMin, JournalShare: >= JournalShareMin and < 1 and var share }
            ? 10 * (int)Math.Round(10 * share / (1 - share))
            : 0;

    /// <summary>The advice, which is no warning: scripts wait until there is none. Empty without a gain.</summary>
    /// <param name="where">The log directory.</param>
    /// <param name="gainPercent">See <see cref="GainPercentOf(LogDirectory)"/>.</param>
    public static IEnumerable<HealthCheck> Check(string where, int gainPercent) => gainPercent > 0
        ?
        [
            new HealthCheck(
                "journal-volume",
                HealthStatus.Ok,
                $"the disk under {where} is at its limit, and the commit journal causes a large part of its load",
                "Set log.flush.journal.dir to a second device: the disk could then take up "
                + $"to {gainPercent}% more traffic."),
        ]
        : [];
}
