namespace FastLog.Load.Measuring;

/// <summary>What <see cref="Measurement"/> found.</summary>
internal sealed record Measured
{
    /// <summary>Wall time.</summary>
    public required double Seconds { get; init; }

    /// <summary>Null when the broker's process was not given.</summary>
    public required ProcessUse? Broker { get; init; }

    /// <summary>Bytes that the disks of the broker's data wrote, for whomever; null when they are unknown.</summary>
    public long? DeviceWrittenBytes { get; init; }

    /// <summary>In how many requests they wrote that; null when they are unknown.</summary>
    public long? DeviceWritesCount { get; init; }

    /// <summary>How often those disks flushed their write cache; null when that is unknown.</summary>
    public long? DeviceFlushesCount { get; init; }

    /// <summary>How long the busiest of them had at least one request; null when they are unknown.</summary>
    public double? DeviceBusySeconds { get; init; }

    /// <summary>This process.</summary>
    public required ProcessUse Generator { get; init; }

    /// <summary>Bytes the generator allocated on the managed heap.</summary>
    public required long GeneratorAllocatedBytes { get; init; }

    /// <summary>CPU time of everything else on the machine, the broker included when its process was not given:
    /// what is not near zero here disturbed the run.</summary>
    public required double OthersCpuSeconds { get; init; }
}
