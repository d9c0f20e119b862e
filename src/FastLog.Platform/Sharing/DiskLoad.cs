namespace FastLog.Platform.Sharing;

/// <summary>What a device has lately been asked to do in a second, whichever way the plan then chose.</summary>
public readonly record struct DiskLoad
{
    /// <summary>The bytes of all committed records.</summary>
    public double RecordBytes { get; init; }

    /// <summary>The bytes of the small commits, which may go through the journal or to their segments.</summary>
    public double SmallBytes { get; init; }

    /// <summary>The number of the small commits.</summary>
    public double SmallCommits { get; init; }

    /// <summary>The producers' writes that leave no choice: tiny and large commits, and logs without syncs.</summary>
    public DiskCost Fixed { get; init; }

    /// <summary>What background work reads and writes, the commits of replicas that catch up included.</summary>
    public double BackgroundBytes { get; init; }

    /// <summary>The device's latency when it has no queue.</summary>
    public double LatencySeconds { get; init; }

    /// <summary>The highest rate of bytes that the device has kept up. It stands in for an unknown limit.</summary>
    public double BestBytes { get; init; }

    /// <summary>The requests that a probe of the limit leaves to the plan; null while none runs.</summary>
    public double? ProbeRequests { get; init; }

    /// <summary>
    /// How many times their usual length the rounds need to keep the device busy. A cloud volume makes up for the time
    /// of a sync, but a local disk does not.
    /// </summary>
    public int RoundFactor { get; init; }

    /// <summary>Whether commits have queued for the device.</summary>
    public bool IsSaturated { get; init; }

    /// <summary>Whether commits have queued because the cores were full.</summary>
    public bool LacksCores { get; init; }

    /// <summary>Whether the journal lies on another device.</summary>
    public bool IsJournalApart { get; init; }

    /// <summary>
    /// Moves the rates towards those of a new window, so that a burst after a stall changes no plan. Commits that have
    /// risen by half count at once, because a queue would build up meanwhile.
    /// </summary>
    public DiskLoad Towards(in DiskLoad next, double weight) => next.SmallBytes > 1.5 * SmallBytes ? next : next with
    {
        SmallBytes = double.Lerp(SmallBytes, next.SmallBytes, weight),
        SmallCommits = double.Lerp(SmallCommits, next.SmallCommits, weight),
        Fixed = Fixed + ((next.Fixed - Fixed) * weight),
        BackgroundBytes = double.Lerp(BackgroundBytes, next.BackgroundBytes, weight),
    };
}
