namespace FastLog.Tiering.Stores;

/// <summary>Decides whether and when one request is sent again, for all stores and all their callers.</summary>
/// <param name="firstPause">The pause after the first failure.</param>
/// <param name="askedMsMax">The longest pause that a server gets. Health hears only of calls that have failed.</param>
/// <param name="isMidway">Whether its call has finished earlier steps, which a failure would waste.</param>
public sealed class StoreRetries(TimeSpan firstPause, int askedMsMax, bool isMidway)
{
    public const int AttemptsMax = 7;
    public const int MidwayAttemptsMax = 40;
    public const int FirstPauseMs = 100;

    /// <summary>Pauses double until they are so many times as long as the first.</summary>
    public const int GrowthMax = 8;

    // A stall takes long, and health hears of it only when the call has failed.
    private const int StallsMax = 2;
    private const double JitterShare = 0.25;

    private int _failuresCount;
    private int _stallsCount;

    /// <summary>The pause before the next attempt; null when there is none.</summary>
    /// <param name="failure">How the last attempt has ended.</param>
    /// <param name="hasStalled">Whether it was cancelled for making no progress.</param>
    /// <param name="askedPause">The server's Retry-After; zero for none.</param>
    /// <param name="jitter">From 0 to 1. It spreads requests that were throttled together.</param>
    public TimeSpan? PauseAfter(IOException failure, bool hasStalled, TimeSpan askedPause, double jitter)
    {
        var growth = Math.Min(Math.Pow(2, _failuresCount++), GrowthMax);
        var asked = TimeSpan.FromMilliseconds(Math.Min(askedPause.TotalMilliseconds, askedMsMax));
        var pause = asked > firstPause * growth ? asked : firstPause * growth;
        var attemptsMax = isMidway ? MidwayAttemptsMax : AttemptsMax;
        _stallsCount += hasStalled ? 1 : 0;
        return StoreFailure.IsLasting(failure) || _failuresCount >= attemptsMax || _stallsCount >= StallsMax
            ? null
            : pause * (1 + (JitterShare * jitter));
    }
}
