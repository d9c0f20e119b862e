namespace FastLog.Storage.Flushing.Planning;

/// <summary>What the commits of one log directory did in a short time.</summary>
/// <param name="Seconds">The length of that time.</param>
/// <param name="BusySeconds">For how long a commit waited or the device worked for one.</param>
/// <param name="RoundsCount">The rounds that began.</param>
/// <param name="Planned">What these rounds cost in the end.</param>
/// <param name="WrittenBytes">What the device took in this time, for these rounds and for earlier ones.</param>
internal readonly record struct CommitWindow(
    double Seconds, double BusySeconds, int RoundsCount, CommitCost Planned, long WrittenBytes)
{
    public double BusyShare => BusySeconds / Seconds;

    /// <summary>
    /// The bytes that the device takes in a second. Plans are compared by this and their amplification. The
    /// committed bytes would mislead, because the journal puts the second write of its bytes off.
    /// </summary>
    public double DeviceBytesPerSecond => WrittenBytes / Seconds;

    /// <summary>The bytes of records that this rate gives in a second, with this plan.</summary>
    public double Capacity => DeviceBytesPerSecond / Planned.Amplification;

    /// <summary>Whether much of the device's work was left over from the journal of an earlier plan.</summary>
    public bool HasBacklog => WrittenBytes > 1.15 * Planned.DeviceBytes;

    /// <summary>The same rates with half the weight, for a sum in which recent windows count most.</summary>
    public CommitWindow Faded => new(Seconds / 2, BusySeconds / 2, RoundsCount / 2, Planned.Half, WrittenBytes / 2);

    public static CommitWindow operator +(CommitWindow one, CommitWindow other) => new(
        one.Seconds + other.Seconds,
        one.BusySeconds + other.BusySeconds,
        one.RoundsCount + other.RoundsCount,
        one.Planned + other.Planned,
        one.WrittenBytes + other.WrittenBytes);

    /// <summary>The same plan on a device that takes so many bytes in a second.</summary>
    public CommitWindow AtRate(double bytesPerSecond) => this with { WrittenBytes = (long)(bytesPerSecond * Seconds) };

    /// <summary>
    /// Whether bytes queued for the device. Rounds follow each other without a pause under a light load too, but then
    /// they stay small. A device that was the limit needs less to stay so, because the replicas of a cluster are
    /// throttled at different moments and each then waits for the others.
    /// </summary>
    public bool IsSaturated(PlannerScale scale, bool wasLimit) =>
        BusyShare >= (wasLimit ? 0.5 : 1) * scale.BusyShareMin
        && WrittenBytes > 0
        && Planned.RecordBytes > (long)RoundsCount * scale.RoundBlocksMin * scale.BlockBytes;
}
