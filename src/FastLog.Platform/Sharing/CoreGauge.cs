using System.Diagnostics;
using FastLog.Records;

namespace FastLog.Platform.Sharing;

/// <summary>
/// Tells whether the cores were all in use. Commits are slow then too, which says nothing about their device. One
/// caller at a time.
/// </summary>
internal sealed class CoreGauge
{
    private CoreTicks _machine;
    private (TimeSpan Used, long Timestamp) _process;

    /// <summary>The cores that the process may use. .NET rounds a container's quota up, so a node sets the exact one.
    /// </summary>
    public static double AllowedCores { get; set; } = Environment.ProcessorCount;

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
        var allowed = time.GetElapsedTime(process.Timestamp, _process.Timestamp) * AllowedCores;
        return _machine.WereScarceSince(machine) || _process.Used - process.Used > CoreTicks.FullShare * allowed;
    }

    private static CoreTicks ReadMachine()
    {
        try
        {
            return CoreTicks.Parse(LinuxCalls.AreUsed ? File.ReadLines("/proc/stat").FirstOrDefault("") : "");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
        {
            return default;
        }
    }
}
