namespace FastLog.Platform.Sharing;

/// <summary>The sizes and the time by which commits are planned. A simulation shrinks them for its records.</summary>
/// <param name="BlockBytes">The least that the device writes.</param>
/// <param name="WindowMs">For how long the device is measured before the next plan is made.</param>
public readonly record struct PlannerScale(int BlockBytes, int WindowMs)
{
    /// <summary>A window covers two of the periods in which a cgroup gets its allowance.</summary>
    public static PlannerScale Real { get; } = new(BlockBytes: 4096, WindowMs: 200);

    /// <summary>A smaller commit saves too little to be worth a write of its own.</summary>
    public int MovedCommitBytesMin => 2 * BlockBytes;

    /// <summary>A larger commit always goes straight to its segment, because it fills a write of its own.</summary>
    public int SmallCommitBytesMax => 16 * BlockBytes;

    /// <summary>
    /// The mean size of a request in a stream of reads or writes. Cloud volumes allow 256 KiB, but short ends and the
    /// file system's own writes lower the mean.
    /// </summary>
    public double StreamRequestBytes => Shrink(170_000);

    /// <summary>Converts a size that is meant for a real device.</summary>
    public double Shrink(double bytes) => bytes * BlockBytes / Real.BlockBytes;
}
