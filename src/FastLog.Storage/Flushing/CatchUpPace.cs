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

    private const long Mebibyte = 1024 * 1024;

    /// <summary>
    /// After how many bytes a half with so many logs is left. Each log costs a sync, however little it has, so many
    /// logs get 128 KiB each. Commits wait while the disk takes a log's bytes, so few logs get only 1 MiB each.
    /// </summary>
    public static long HalfBytesFor(int logsCount) =>
        Math.Max(Math.Clamp(logsCount, 4, 32) * Mebibyte, logsCount * Mebibyte / 8);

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
}
