using FastLog.Load.Judging;
using FastLog.Load.Reports;
using FastLog.Load.Results;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Local;

/// <summary>The words of a local benchmark, for the terminal and the page alike.</summary>
internal static class LocalText
{
    public const string MemoryWarning = "The folder is in memory, where a sync costs nothing, so the figures say "
        + "nothing about a disk. Give --dir a folder on one.";

    public static string Headline(NamedRun run) =>
        $"{run.Name} {(run.Result.IsAcknowledged ? "stored" : "was sent")} {Finding.Throughput(run.Result)} on "
        + (run.Result.Conditions?.Cluster?.ReplicasCount is > 1 and var count ? $"{count} replicas." : "one node.");

    /// <summary>The sentences after the headline; none for another kind of run.</summary>
    public static string[] Details(LoadResult result) => result.Local is not { } local ? [] :
    [
        $"At half of that rate, 99 % of the records were {result.ProducedVerb} within "
            + $"{Ms(local.HalfRate.AcknowledgementLatency.P99Ms)} (p99). "
            + $"The median was {Ms(local.HalfRate.AcknowledgementLatency.P50Ms)}.",
        .. local.HalfRate.DiskAlone is not { } alone ? Array.Empty<string>() :
        [
            $"Without FastLog, writing and syncing the same {alone.MegabytesPerSecond:N0} MB/s took the disk "
                + $"{Ms(alone.P99Ms)} (p99) and {Ms(alone.P50Ms)} (median).",
        ],
        $"The limit was {local.Limit.Reason}",
        $"The disk alone ({local.Disk.FileSystem ?? Unknown}) writes {local.Disk.MegabytesPerSecond:N0} MB/s, "
            + $"and syncs a small write in {Ms(local.Disk.SyncMs)}.",
    ];

    public static IEnumerable<string> Warnings(LoadResult result)
    {
        if (result.Local is not { } local)
        {
            yield break;
        }

        if (local.Disk.IsMemory)
        {
            yield return MemoryWarning;
        }

        if (local.HalfRate.FellBehind)
        {
            yield return "The run at half of the rate fell behind, so its latency would grow in a longer run.";
        }

        if (local.HalfRate.BeganOnBusyDisk)
        {
            yield return "The disk was still busy when the run at half of the rate began, which can raise its latency.";
        }

        if (local.HalfRate.HadDeletions)
        {
            yield return "Old segments were deleted during the run at half of the rate, which stalls some disks. "
                + "Raise --space-gb to measure without that.";
        }

        if (result.Conditions?.Cluster?.IsSynced == false)
        {
            yield return "Records were acknowledged before they were synced to disk.";
        }

        if (result.Conditions?.Cluster?.BrokersCount > 1)
        {
            yield return "All nodes shared one disk and the same cores, and had no network between them.";
        }
    }

    /// <summary>All that the terminal shows of the result. The page has the other figures.</summary>
    public static string Render(LoadResult result)
    {
        string[] lines =
        [
            Headline(new("FastLog", result)),
            .. Details(result),
            .. RunWarnings.Of(result).Select(warning => $"Note: {warning}"),
        ];
        return string.Join('\n', lines);
    }
}
