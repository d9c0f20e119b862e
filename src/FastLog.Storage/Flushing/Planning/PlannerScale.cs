namespace FastLog.Storage.Flushing.Planning;

/// <summary>The sizes and the time by which commits are planned. A simulation shrinks them for its records.</summary>
/// <param name="BlockBytes">The least that the device writes.</param>
/// <param name="WindowMs">For how long commits are measured before the plan may change.</param>
/// <param name="BusyShareMin">A device that is busy for less of the time is not saturated.</param>
/// <param name="RoundBlocksMin">Nor is one whose rounds have fewer blocks on average.</param>
/// <param name="LevelWindowsMin">The search starts when the device's rate was level for so many windows.</param>
internal readonly record struct PlannerScale(
    int BlockBytes, int WindowMs, double BusyShareMin = 0.85, int RoundBlocksMin = 32, int LevelWindowsMin = 3)
{
    /// <summary>Half a second covers several of the periods in which a throttled volume gets its allowance.</summary>
    public static PlannerScale Real { get; } = new(IFile.BlockBytes, WindowMs: 500);

    /// <summary>The most that one entry of the journal holds.</summary>
    public int EntryBytesMax => 32 * BlockBytes;

    /// <summary>Cloud volumes count a longer write as several.</summary>
    public int WriteBytesMax => 64 * BlockBytes;
}
