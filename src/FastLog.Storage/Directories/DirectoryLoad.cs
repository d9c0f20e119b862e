using FastLog.Platform.Sharing;
using FastLog.Storage.Flushing;

namespace FastLog.Storage.Directories;

/// <summary>A snapshot of the load on a log directory. Its totals count from the directory's opening.</summary>
public sealed record DirectoryLoad
{
    /// <summary>The steps that commit through the journal.</summary>
    public Steps Journal { get; init; }

    /// <summary>The steps that commit straight in the segments. Their time includes catching up.</summary>
    public Steps Segments { get; init; }

    public long RoundsCount => Journal.RoundsCount + Segments.RoundsCount;

    public long LogsCount => Journal.LogsCount + Segments.LogsCount;

    public long CommittedBytes => Journal.SizeInBytes + Segments.SizeInBytes;

    /// <inheritdoc cref="CommitLoad.BusyShare"/>
    public double BusyShare { get; init; }

    /// <inheritdoc cref="CommitLoad.SaturatedShare"/>
    public double SaturatedShare { get; init; }

    /// <inheritdoc cref="CommitLoad.SaturatedSeconds"/>
    public double SaturatedSeconds { get; init; }

    /// <inheritdoc cref="CommitLoad.JournalShare"/>
    public double JournalShare { get; init; }

    /// <summary>What the device can do in a second, as the plan of the commits takes it.</summary>
    public DiskLimit Limit { get; init; }

    /// <inheritdoc cref="KnownDiskLimit.ContradictsSettings"/>
    public bool ContradictsSettings { get; init; }

    /// <inheritdoc cref="Gathering.TailCache.CachedSeconds"/>
    public long CachedSeconds { get; init; }

    internal static DirectoryLoad Read(GroupCommitFlusher flusher, DiskDevice device, KnownDiskLimit limit)
    {
        var commits = device.CommitLoad;
        return new()
        {
            Journal = StepsOf(flusher.Journal, flusher.JournalTime),
            Segments = StepsOf(flusher.Files, flusher.SegmentTime),
            BusyShare = commits.BusyShare,
            SaturatedShare = commits.SaturatedShare,
            SaturatedSeconds = commits.SaturatedSeconds,
            JournalShare = commits.JournalShare,
            Limit = device.Limit,
            ContradictsSettings = limit.ContradictsSettings,
        };
    }

    private static Steps StepsOf(CommitTally tally, StepTime time) =>
        new(tally.RoundsCount, tally.LogsCount, tally.SizeInBytes, time.CpuSeconds, time.ElapsedSeconds);

    /// <summary>The totals of one kind of step.</summary>
    /// <param name="RoundsCount">The steps that have committed something.</param>
    /// <param name="LogsCount">The logs that they have committed.</param>
    /// <param name="SizeInBytes">The bytes of those commits.</param>
    /// <param name="CpuSeconds">The CPU time inside the steps; 0 where the system does not tell.</param>
    /// <param name="ElapsedSeconds">The time in which at least one of them ran.</param>
    public readonly record struct Steps(
        long RoundsCount, long LogsCount, long SizeInBytes, double CpuSeconds = 0, double ElapsedSeconds = 0);
}
