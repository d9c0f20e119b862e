namespace FastLog.Storage;

/// <summary>The sizes and the time by which commits are planned. A simulation shrinks them for its records.</summary>
/// <param name="BlockBytes">The least that the device writes.</param>
/// <param name="WindowMs">For how long the device is measured before its model hears of it.</param>
internal readonly record struct PlannerScale(int BlockBytes, int WindowMs)
{
    /// <summary>A window covers two of the periods in which a cgroup gets its allowance.</summary>
    public static PlannerScale Real { get; } = new(IFile.BlockBytes, WindowMs: 200);

    /// <summary>The most that one entry of the journal holds.</summary>
    public int EntryBytesMax => 32 * BlockBytes;

    /// <summary>Cloud volumes count a longer write as several.</summary>
    public int WriteBytesMax => 64 * BlockBytes;

    /// <summary>Converts a size that is meant for a real device.</summary>
    public double Shrink(double bytes) => bytes * BlockBytes / IFile.BlockBytes;
}
