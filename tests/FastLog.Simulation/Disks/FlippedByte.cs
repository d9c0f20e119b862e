namespace FastLog.Simulation.Disks;

/// <summary>One byte of a file in which some bits were turned around.</summary>
/// <param name="Path">The file.</param>
/// <param name="Position">Where in it.</param>
/// <param name="Before">What the byte was.</param>
/// <param name="After">What it became.</param>
internal sealed record FlippedByte(string Path, int Position, byte Before, byte After)
{
    public bool IsOn(SimulatedFileSystem disk) =>
        disk.FileExists(Path) && disk.FileLength(Path) > Position && disk.ReadAll(Path)[Position] == After;

    /// <summary>Flips it, or flips it back.</summary>
    public void Flip(SimulatedFileSystem disk)
    {
        foreach (var bit in Enumerable.Range(0, 8).Where(bit => ((Before ^ After) & (1 << bit)) != 0))
        {
            disk.FlipBit(Path, Position, bit);
        }
    }
}
