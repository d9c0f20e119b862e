using System.Diagnostics;

namespace FastLog.Interop.Harness;

/// <summary>Pauses that are more precise than a timer.</summary>
internal static class RandomPause
{
    private static readonly TimeSpan SpinTimeMax = TimeSpan.FromMilliseconds(3);

    /// <summary>Lets up to <paramref name="microsecondsMax"/> pass, so that what comes next hits any moment of a
    /// request.</summary>
    public static void PassSomeTime(this Random random, int microsecondsMax)
    {
        var time = TimeSpan.FromMicroseconds(random.Next(microsecondsMax));
        var begin = Stopwatch.GetTimestamp();

        // Only the last milliseconds need the precision of spinning, which occupies a core.
        if (time > SpinTimeMax)
        {
            Thread.Sleep(time - SpinTimeMax);
        }

        while (Stopwatch.GetElapsedTime(begin) < time)
        {
            Thread.SpinWait(20);
        }
    }
}
