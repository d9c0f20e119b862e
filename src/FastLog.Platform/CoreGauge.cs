using System.Diagnostics;
using System.Globalization;
using FastLog.Records;

namespace FastLog.Platform;

/// <summary>
/// Tells whether the cores were all in use. Commits are slow then too, which says nothing about their device. One
/// caller at a time.
/// </summary>
internal sealed class CoreGauge
{
    private const double FullShare = 0.85;
    private const int TimesCount = 8;

    private (long Busy, long Total) _machine;
    private (TimeSpan Used, long Timestamp) _process;

    /// <summary>Whether the machine, or a container's part of it, was full since the last call.</summary>
    public bool WereFull()
    {
        if (!NodeEnvironment.Current.HasThreads)
        {
            return false;
        }

        var (time, machine, process) = (NodeEnvironment.Current.Time, _machine, _process);
        using var self = Process.GetCurrentProcess();
        (_machine, _process) = (ReadMachine(), (self.TotalProcessorTime, time.GetTimestamp()));
        var allowed = time.GetElapsedTime(process.Timestamp, _process.Timestamp) * Environment.ProcessorCount;
        return _machine.Busy - machine.Busy > FullShare * (_machine.Total - machine.Total)
            || _process.Used - process.Used > FullShare * allowed;
    }

    private static (long Busy, long Total) ReadMachine()
    {
        try
        {
            var line = LinuxCalls.AreUsed ? File.ReadLines("/proc/stat").FirstOrDefault("") : "";
            var ticks = line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Take(TimesCount)
                .Select(word => long.Parse(word, CultureInfo.InvariantCulture)).ToList();
            return ticks is [_, _, _, var idle, var waiting, ..]
                ? (ticks.Sum() - idle - waiting, ticks.Sum())
                : default;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
        {
            return default;
        }
    }
}
