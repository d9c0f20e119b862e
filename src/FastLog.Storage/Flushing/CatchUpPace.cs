namespace FastLog.Storage.Flushing;

/// <summary>
/// Spreads the syncs that free one half of the journal over the time in which the other half fills. Done at once, they
/// would make commits wait for the disk while the cores idle, and leave the disk idle afterwards.
/// </summary>
internal static class CatchUpPace
{
    /// <summary>When little is written, the syncs are spread over this time.</summary>
    public const int SpreadMsMax = 5_000;

    // The rest of the half is for the last syncs, and for a load that grows.
    private const double FilledShareMax = 0.75;

    // Logs that are synced together share the flushes of the device.
    private const int StepsMax = 256;

    // Each log costs a sync, however little it has. But commits wait while the disk takes a log's bytes.
    private const long LogBytesMin = 256 * 1024;
    private const long LogBytesMax = 1024 * 1024;
    private const int SharesMin = 4;
    private const int SharesPerHalf = 32;

    // What has not caught up lies in the tail cache, which is as large as a half by default.
    private const double UnwrittenShareMax = 0.375;

    /// <summary>After how many bytes a half with so many logs is left, if the other one is free.</summary>
    public static long UsualBytesOf(int halfBytes, int logsCount)
    {
        var shareBytes = Math.Min(LogBytesMax, halfBytes / SharesPerHalf);
        var sharesMax = Math.Max(SharesPerHalf, (int)(halfBytes * UnwrittenShareMax / LogBytesMax));
        var manyLogsBytes = logsCount > SharesPerHalf ? logsCount * LogBytesMin : 0;
        return Math.Min(halfBytes, Math.Max(Math.Clamp(logsCount, SharesMin, sharesMax) * shareBytes, manyLogsBytes));
    }

    /// <summary>How many logs should be synced by now.</summary>
    /// <param name="logsCount">The logs of the full half.</param>
    /// <param name="filledShare">How much of the other half is used, from 0 to 1.</param>
    /// <param name="elapsedMs">For how long it has been in use.</param>
    public static int DueCount(int logsCount, double filledShare, double elapsedMs)
    {
        var progress = Math.Min(1, Math.Max(filledShare / FilledShareMax, elapsedMs / SpreadMsMax));
        var stepCount = (logsCount + StepsMax - 1) / StepsMax;
        return stepCount == 0 ? 0 : Math.Min(logsCount, ((int)(progress * logsCount / stepCount) + 1) * stepCount);
    }

    /// <summary>After how many ms time alone makes more logs due than so many.</summary>
    public static double DueMs(int syncedCount, int logsCount) => (double)SpreadMsMax * syncedCount / logsCount;
}
