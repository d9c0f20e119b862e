using System.Globalization;
using FastLog.Load.Measuring;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>CPU time of the processes that this one started and that have ended.</summary>
internal static class ChildrenCpu
{
    // Places in /proc/self/stat after the command name: cutime and cstime, as proc(5) has them.
    private const int UserTicksPlace = 13;
    private const int SystemTicksPlace = 14;

    /// <summary>Runs a load program to its end, and says what it and the broker used.</summary>
    public static async Task<(T Result, RunFigures Figures)> WatchAsync<T>(LoadOrder order, Func<Task<T>> run)
    {
        var before = Seconds();
        var measurement = Measurement.Start(order.Target.Pids);
        var result = await run();
        var figures = RunFigures.Of(measurement.Stop(), order.Run);
        var generator = Seconds() - before;
        var others = Math.Max(0, figures.OthersCpuSeconds - generator);
        return (result, figures with { GeneratorCpuSeconds = generator, OthersCpuSeconds = others });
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
