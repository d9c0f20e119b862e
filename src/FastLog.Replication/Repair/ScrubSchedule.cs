using FastLog.Configs;

namespace FastLog.Replication.Repair;

/// <summary>When a pass begins, and how fast it reads at most. It shares the disk in small pieces.</summary>
internal static class ScrubSchedule
{
    // A broker that has just started has other work.
    private const long FirstDelayMs = 5 * 60 * 1000;

    // Slower would save nothing that anybody can measure.
    private const long BytesPerSecondMin = 1024 * 1024;

    // What it costs to open and search a segment, so that thousands of small ones are not read in one rush.
    private const int StepBytesMin = 16 * 1024;

    // The rest of the period is left for growth and downtime.
    private const double PeriodShareMax = 0.8;

    /// <summary>Whether the next pass is to begin.</summary>
    /// <param name="periodMs"><c>log.scrub.period.ms</c>.</param>
    /// <param name="sinceLastMs">Time since the last pass began; negative when the clock was put back.</param>
    /// <param name="sinceStartMs">Time since the broker started.</param>
    public static bool IsDue(long periodMs, long sinceLastMs, long sinceStartMs) =>
        periodMs > 0
        && sinceStartMs >= Math.Min(periodMs, FirstDelayMs)
        && (sinceLastMs >= periodMs || sinceLastMs < 0);

    /// <summary>
    /// The rate at which a pass takes half of the period, or the higher one that it needs to end in time. One that is
    /// late, or cannot tell because the clock was put back, needs the highest.
    /// </summary>
    public static long BytesPerSecond(ReplicationConfig config, long totalBytes, long leftBytes, long sinceBeganMs)
    {
        var usual = Math.Max(BytesPerSecondMin, 2_000.0 * totalBytes / config.ScrubPeriodMs);
        var leftMs = (PeriodShareMax * config.ScrubPeriodMs) - sinceBeganMs;
        return leftMs > 0 && sinceBeganMs >= 0
            ? (long)Math.Min(config.ScrubBytesPerSecondMax, Math.Max(usual, 1_000.0 * leftBytes / leftMs))
            : config.ScrubBytesPerSecondMax;
    }

    /// <summary>A step reads a second's worth, so that a pause is never long, and one piece at most.</summary>
    public static int StepBytes(long bytesPerSecond, int pieceBytes) =>
        Math.Min((int)Math.Clamp(bytesPerSecond, StepBytesMin, CopyService.BytesMax), pieceBytes);

    /// <summary>How long a step must take, its pause included.</summary>
    public static double DurationMs(int sizeInBytes, long bytesPerSecond) =>
        1_000.0 * Math.Max(sizeInBytes, StepBytesMin) / bytesPerSecond;
}
