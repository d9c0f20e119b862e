using System.Globalization;
using FastLog.Load.Measuring;

namespace FastLog.LoadGen.Drivers;

/// <summary>CPU time of the processes that this one started and that have ended.</summary>
internal static class ChildrenCpu
{
    // Places in /proc/self/stat after the command name: cutime and cstime, as proc(5) has them.
    private const int UserTicksPlace = 13;
    private const int SystemTicksPlace = 14;

    /// <summary>Runs a load program to its end, and says what it and the broker used.</summary>
    public static async Task<(T Result, Measured Watched)> WatchAsync<T>(LoadOrder order, Func<Task<T>> run)
    {
        var before = Seconds();
        var measurement = Measurement.Start(order.Target.Pids);
        var result = await run();
        var watched = measurement.Stop();
        var generator = watched.Generator with { CpuUserSeconds = Seconds() - before, CpuSystemSeconds = 0 };
        var others = Math.Max(0, watched.OthersCpuSeconds - generator.CpuSeconds);
        return (result, watched with { Generator = generator, OthersCpuSeconds = others });
    }

    public static double Seconds() => Parse(File.ReadAllText("/proc/self/stat"));

    public static double Parse(string stat)
    {
        string[] fields = stat[(stat.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        long ticks = long.Parse(fields[UserTicksPlace], CultureInfo.InvariantCulture)
            + long.Parse(fields[SystemTicksPlace], CultureInfo.InvariantCulture);
        return (double)ticks / ProcFiles.TicksPerSecond;
    }
}
