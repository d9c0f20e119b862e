using FastLog.Platform;

namespace FastLog.Storage.Flushing.Planning;

/// <summary>Adds up what the commits of one log directory do in a short time.</summary>
internal struct CommitWindow
{
    /// <summary>Commits are slow for more than this share of their time while the device is saturated.</summary>
    private const double SlowShareMin = 0.6;

    /// <summary>A commit that is slow while the device moves less has waited for something else.</summary>
    private const int SlowCommitBlocksMin = 16;

    public double Seconds;

    /// <summary>For how long a commit waited or the device worked for one.</summary>
    public double BusySeconds;

    /// <summary>For how long a step ran that took several times the device's latency.</summary>
    public double SlowSeconds;
    public int SlowStepsCount;
    public int RoundsCount;

    /// <summary>What these rounds cost in the end.</summary>
    public CommitCost Planned;

    /// <summary>How many bytes more they would have cost with the plan for low latency.</summary>
    public long SavedBytes;

    /// <summary>What the device took in this time: for these rounds, for earlier ones and for other work.</summary>
    public long MovedBytes;
    public long UnplannedBytes;

    /// <summary>Few commits leave the device idle, unless other work fills the time between them.</summary>
    public readonly bool IsSaturated(PlannerScale scale) =>
        SlowSeconds > SlowShareMin * (2 * UnplannedBytes > MovedBytes ? BusySeconds : Seconds)
        && MovedBytes > (long)SlowStepsCount * SlowCommitBlocksMin * scale.BlockBytes;

    public readonly DiskWindow ForModel(PlannerScale scale)
    {
        var askedBytes = Math.Max(1.0, Planned.DeviceBytes + UnplannedBytes);
        var askedRequests = Planned.Writes + ((double)UnplannedBytes / scale.WriteBytesMax);
        return new(Seconds, MovedBytes / Seconds, IsSaturated(scale))
        {
            RequestsPerSecond = askedRequests / askedBytes * MovedBytes / Seconds,
            IdleShare = 1 - (BusySeconds / Seconds),
            SavedShare = SavedBytes / askedBytes,
            UnplannedShare = UnplannedBytes / Math.Max(1.0, MovedBytes),
        };
    }
}
