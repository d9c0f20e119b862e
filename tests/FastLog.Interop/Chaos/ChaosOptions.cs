using System.Globalization;

namespace FastLog.Interop.Chaos;

/// <summary>What <c>tools/faults/chaos.sh</c> was told.</summary>
/// <param name="Time">How long it goes on; null in a test run, where each fault comes once.</param>
/// <param name="Wanted">A fault comes if its name contains one of these.</param>
/// <param name="IsGentle">Whether it is to cost little of the processor.</param>
/// <param name="SparedPercent">In so much of the time, at its end, one node's process is never ended.</param>
internal sealed record ChaosOptions(TimeSpan? Time, string[] Wanted, bool IsGentle, int SparedPercent)
{
    /// <summary>How long everything takes from one node to another.</summary>
    public TimeSpan Delay { get; } =
        TimeSpan.FromMilliseconds(int.Parse(Variable("DELAY_MS") ?? "0", CultureInfo.InvariantCulture));

    /// <summary>How many times slower than usual the clients work.</summary>
    public int Slowdown => IsGentle ? 20 : 1;

    /// <summary>The pause behind each fault: starts of nodes cost more than all else.</summary>
    public TimeSpan RestTime => TimeSpan.FromSeconds(IsGentle ? 8 : 0);

    /// <summary>For how long one node is spared.</summary>
    public TimeSpan SparedTime => (Time ?? TimeSpan.Zero) * SparedPercent / 100;

    /// <summary>Reads the variables that the script sets.</summary>
    public static ChaosOptions OfEnvironment() => new(
        Variable("MINUTES") is { } minutes
            ? TimeSpan.FromMinutes(double.Parse(minutes, CultureInfo.InvariantCulture))
            : null,
        (Variable("FAULTS") ?? "").Split('|'),
        Variable("GENTLE") == "true",
        int.Parse(Variable("SPARED_PERCENT") ?? "0", CultureInfo.InvariantCulture));

    private static string? Variable(string name) => Environment.GetEnvironmentVariable($"FASTLOG_CHAOS_{name}");
}
