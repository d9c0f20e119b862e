namespace FastLog.Platform;

/// <summary>What a device did in a fraction of a second.</summary>
/// <param name="Seconds">The length of that time.</param>
/// <param name="BytesPerSecond">The rate at which it read and wrote.</param>
/// <param name="IsSaturated">Whether commits queued for it.</param>
internal readonly record struct DiskWindow(double Seconds, double BytesPerSecond, bool IsSaturated)
{
    /// <summary>The rate of the requests that these bytes took.</summary>
    public double RequestsPerSecond { get; init; }

    /// <summary>The bytes that the planner saved by further requests, as a share of those that it planned.</summary>
    public double SavedShare { get; init; }

    /// <summary>The share of the bytes that no commit has caused.</summary>
    public double UnplannedShare { get; init; }

    /// <summary>The share of the time in which no commit waited and none ran.</summary>
    public double IdleShare { get; init; }

    /// <summary>Whether the scheduler made background work wait.</summary>
    public bool HeldWorkBack { get; init; }
}
