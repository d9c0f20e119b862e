using System.Diagnostics;
using FastLog.Platform.Kernel;

namespace FastLog.Platform.Sharing;

/// <summary>
/// Tells whether the cores were all in use. Commits are slow then too, which says nothing about their device. One
/// caller at a time.
/// </summary>
public sealed class CoreGauge
{
    private CoreTicks _cores;
    private (TimeSpan Used, long Timestamp) _process;
    private double? _quotaCores;

    /// <summary>Whether the cores that the process may run on, or its quota, were full since the last call.</summary>
    /// <param name="fullShare">From which share of their time on they count as full.</param>
    public bool WereFull(double fullShare = CoreTicks.FullShare)
    {
        if (!NodeEnvironment.Current.HasThreads)
        {
            return false;
        }

        var (time, files, cores, process) = (NodeEnvironment.Current.Time, KernelFiles.Real, _cores, _process);
        using var self = Process.GetCurrentProcess();
        (_cores, _process) = (CoreTicks.ReadAllowed(files), (self.TotalProcessorTime, time.GetTimestamp()));

        // .NET rounds a container's quota up.
        _quotaCores ??= Math.Min(new CgroupLimits(files).ReadCores() ?? double.MaxValue, Environment.ProcessorCount);
        var allowed = time.GetElapsedTime(process.Timestamp, _process.Timestamp) * _quotaCores.Value;
        return _cores.WereScarceSince(cores, fullShare) || _process.Used - process.Used > fullShare * allowed;
    }
}
