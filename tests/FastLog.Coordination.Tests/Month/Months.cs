namespace FastLog.Coordination.Tests.Month;

/// <summary>A simulated month, in which every day has the same work.</summary>
internal static class Months
{
    public const int RoundsPerDay = 4;

    private const long RoundMs = TimeSpan.MillisecondsPerDay / RoundsPerDay;

    /// <summary>Fails if anything holds more after 30 days than after 10, when every retention has passed once.
    /// </summary>
    /// <param name="time">The clock, whose timers count too.</param>
    /// <param name="kept">The coordinator.</param>
    /// <param name="work">Does the round of that number, in less than its time.</param>
    /// <returns>The last census.</returns>
    public static ObjectCensus AssertLevel(ManualClock time, object kept, Action<int> work)
    {
        var round = 0;
        var (early, late) = (LiveUntil(day: 10), LiveUntil(day: 30));
        Assert.True(late.GrownSince(early) is [], string.Join('\n', late.GrownSince(early)));
        return late;

        ObjectCensus LiveUntil(int day)
        {
            for (; round < day * RoundsPerDay; round++)
            {
                var endMs = time.NowMs + RoundMs;
                work(round);
                time.Advance(endMs - time.NowMs);
            }

            // What stands in for the log keeps all records.
            return new([kept, time], one => one.GetType().Assembly == typeof(Months).Assembly);
        }
    }
}
