using FastLog.Configs;

namespace FastLog.Replication.Repair;

/// <summary>When a pass begins, and how fast it reads.</summary>
internal static class ScrubSchedule
{
    // A broker that has just started has other work.
    private const long FirstDelayMs = 5 * 60 * 1000;

    // Slower would save nothing that anybody can measure.
    private const long BytesPerSecondMin = 1024 * 1024;

    // What it costs to open and search a segment, so that thousands of small ones are not read in one rush.
    private const int StepBytesMin = 16 * 1024;

    // A step is slow when others use the disk, so a pass that keeps to a share of the time makes way for them.
    private const double TimeShareMax = 0.02;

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

    /// <summary>The rate at which a pass takes half of the period, which leaves it time to yield.</summary>
    public static long BytesPerSecond(ReplicationConfig config, long totalBytes) => (long)Math.Min(
        config.ScrubBytesPerSecondMax, Math.Max(BytesPerSecondMin, 2_000.0 * totalBytes / config.ScrubPeriodMs));

    /// <summary>How much a step reads: a second's worth, so that a pause is never long.</summary>
    public static int StepBytes(long bytesPerSecond) =>
        (int)Math.Clamp(bytesPerSecond, StepBytesMin, CopyService.BytesMax);

    /// <summary>The lowest rate at which a pass still ends in time. One that is late, or cannot tell because the clock
    /// was put back, needs the highest.</summary>
    public static double NeededBytesPerSecond(ReplicationConfig config, long sinceBeganMs, long leftBytes)
    {
        var leftMs = (PeriodShareMax * config.ScrubPeriodMs) - sinceBeganMs;
        return leftMs > 0 && sinceBeganMs >= 0
            ? Math.Min(config.ScrubBytesPerSecondMax, 1_000.0 * Math.Max(leftBytes, 1) / leftMs)
            : config.ScrubBytesPerSecondMax;
    }

    /// <summary>How long a step must take, its pause included.</summary>
    /// <param name="sizeInBytes">What it has read.</param>
    /// <param name="tookMs">How long it has worked, and waited for the disk and the other replica.</param>
    /// <param name="bytesPerSecond">The rate on a calm disk.</param>
    /// <param name="neededBytesPerSecond">The pass is never slower than this.</param>
    public static double DurationMs(int sizeInBytes, long tookMs, long bytesPerSecond, double neededBytesPerSecond)
    {
        var byteMs = 1_000.0 * Math.Max(sizeInBytes, StepBytesMin);
        return Math.Min(Math.Max(byteMs / bytesPerSecond, tookMs / TimeShareMax), byteMs / neededBytesPerSecond);
    }
}
