namespace FastLog.Load.Judging;

/// <summary>Decides when a warm-up is over: when its figures are level and the brokers have compiled.</summary>
internal static class Levelling
{
    private const int WindowRoundsMin = 3;
    private const double ChangeShareMax = 0.1;
    private const double CompilerShareMax = 0.05;

    /// <summary>
    /// Compares the last third of the rounds with the third before it. The windows grow with the warm-up, so a slow
    /// trend still shows, and medians keep one disturbed round from deciding.
    /// </summary>
    public static bool IsLevel(IReadOnlyList<double> rounds)
    {
        var window = Math.Max(WindowRoundsMin, rounds.Count / 3);
        if (rounds.Count < 2 * window)
        {
            return false;
        }

        var (before, last) = (Median(rounds.SkipLast(window)), Median(rounds));
        return Math.Abs(last - before) <= ChangeShareMax * Math.Min(last, before);

        double Median(IEnumerable<double> values) => values.TakeLast(window).Order().ElementAt(window / 2);
    }

    /// <summary>
    /// Whether the JIT compilers were nearly idle in the last rounds. On busy cores a JVM compiles at an even pace for
    /// minutes, so its figures can look level while it is still at half of its final speed.
    /// </summary>
    public static bool HasCompiled(IReadOnlyList<double> compilerShares) =>
        compilerShares.Count >= WindowRoundsMin
        && compilerShares.TakeLast(WindowRoundsMin).Average() <= CompilerShareMax;
}
