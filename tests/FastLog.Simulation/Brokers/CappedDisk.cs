using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// A volume with one cap on bytes and one on writes. The commit planner gets sizes that fit the small records of a
/// history, so that it finds such a volume saturated and changes its plan while the faults go on.
/// </summary>
/// <param name="BytesPerMs">The cap on bytes.</param>
/// <param name="MsPerWrite">The cap on writes.</param>
/// <param name="BlockBytes">What the planner takes for a block.</param>
internal sealed record CappedDisk(int BytesPerMs, int MsPerWrite, int BlockBytes)
{
    /// <summary>What a history notes of a broker that ends while its plan is made to save bytes.</summary>
    public const string SavingNote = "ends while its disk is the limit";

    // A new journal is filled with zeros, and that must not pass for a faulty disk.
    private const int DelayMsMax = 40;

    public static CappedDisk? Draw(SimulatedWorld world) => world.Happens(0.5)
        ? new(world.Pick([200, 1_000]), world.Pick([2, 15]), world.Pick([12, 16, 24]))
        : null;

    public LogDirectoryOptions Tune(LogDirectoryOptions options) =>
        options with
        {
            PlannerScale = new(BlockBytes, WindowMs: 100),
            DiskLimit = new(Bytes: 5 * BytesPerMs, Requests: 2_048.0 / MsPerWrite / BlockBytes),
            DirectBytesPerSecondMin = 0,
        };

    /// <summary>For how long the volume is busy with what it was given.</summary>
    public long DelayMsOf(long bytes, long writesCount) =>
        Math.Min(DelayMsMax, Math.Max(bytes / BytesPerMs, writesCount * MsPerWrite));
}
