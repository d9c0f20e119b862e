using System.Diagnostics;

namespace FastLog.Load.Measuring;

/// <summary>One measured stretch: wall time, and what broker, generator and everybody else used meanwhile. The nodes of
/// a cluster are one broker here.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class Measurement
{
    private readonly ProcessWatch[] _nodes;
    private readonly ProcessWatch _own;
    private readonly BlockDevice[] _devices;
    private readonly DeviceCounts[] _deviceCounts;
    private readonly double _busyCpuSeconds;
    private readonly long _allocatedBytes;

    private Measurement(IReadOnlyList<int> brokerPids)
    {
        _devices = [.. brokerPids.SelectMany(DataFolders.Of).Select(BlockDevice.Of).OfType<BlockDevice>().Distinct()];
        _deviceCounts = [.. _devices.Select(device => device.Read())];
        _busyCpuSeconds = MachineProbe.BusyCpuSeconds();
        _nodes = [.. brokerPids.Select(pid => new ProcessWatch(new ProcessProbe(pid).Take))];
        _own = new ProcessWatch(new ProcessProbe(Environment.ProcessId).Take);
        _allocatedBytes = GC.GetTotalAllocatedBytes(precise: true);
        StartedAt = Stopwatch.GetTimestamp();
    }

    /// <summary>When the clock started, as a <see cref="Stopwatch"/> timestamp.</summary>
    public long StartedAt { get; }

    /// <summary>Starts the clock.</summary>
    /// <param name="brokerPids">The broker's processes on this machine, when they are to be looked at.</param>
    /// <exception cref="ProcessGoneException">There is no such process.</exception>
    public static Measurement Start(IReadOnlyList<int> brokerPids)
    {
        ArgumentNullException.ThrowIfNull(brokerPids);
        return new Measurement(brokerPids);
    }

    /// <summary>Looks at the processes in between; returns what they used since the last look.</summary>
    /// <exception cref="ProcessGoneException">The broker has ended.</exception>
    public (ProcessUse? Broker, ProcessUse Generator) Look() => (ProcessUse.Sum(_nodes.Select(node => node.Look())), _own.Look());

    /// <summary>Stops the clock.</summary>
    /// <exception cref="ProcessGoneException">The broker has ended.</exception>
    public Measured Stop()
    {
        TimeSpan elapsed = Stopwatch.GetElapsedTime(StartedAt);
        long allocatedBytes = GC.GetTotalAllocatedBytes(precise: true) - _allocatedBytes;
        Look();
        ProcessUse own = _own.Total();
        ProcessUse? broker = ProcessUse.Sum(_nodes.Select(node => node.Total()));
        double busyCpuSeconds = MachineProbe.BusyCpuSeconds() - _busyCpuSeconds;
        DeviceCounts[] devices = [.. _devices.Zip(_deviceCounts, (device, before) => device.Read().Since(before))];
        return new Measured
        {
            Seconds = elapsed.TotalSeconds,
            Broker = broker,
            DeviceWrittenBytes = devices.Length == 0 ? null : devices.Sum(device => device.WrittenBytes),
            DeviceWritesCount = devices.Length == 0 ? null : devices.Sum(device => device.WritesCount),
            DeviceFlushesCount = devices.Any(device => device.FlushesCount is not null)
                ? devices.Sum(device => device.FlushesCount)
                : null,
            DeviceBusySeconds = devices.Max(device => (double?)device.BusyMs) / 1e3,
            Generator = own,
            GeneratorAllocatedBytes = allocatedBytes,
            OthersCpuSeconds = Math.Max(0, busyCpuSeconds - own.CpuSeconds - (broker?.CpuSeconds ?? 0)),
        };
    }
}
