using FastLog.Storage;
using FastLog.Storage.Flushing.Planning;

namespace FastLog.Cluster.Capacity;

/// <summary>
/// What a second's records need of a disk once it is the limit. The device's own counters would mislead: under a light
/// load commits are many and small, and all go through the journal, because that is fastest.
/// </summary>
/// <param name="CommittedBytes">The bytes that are synced before they are acknowledged.</param>
/// <param name="CommitBytes">The mean size of one log's commit.</param>
/// <param name="JournalCopies">How often this disk writes a byte that goes through the journal: 2, or 1 with a journal
/// volume. It is 0 without a journal.</param>
/// <param name="StreamedBytes">The bytes that are written once and in large pieces: those of unsynced topics, and the
/// journals of other disks.</param>
internal readonly record struct DiskDemand(
    double CommittedBytes, double CommitBytes, int JournalCopies, double StreamedBytes)
{
    private const int PlansCount = 50;

    // This mean was measured on a capped volume. Short ends and the file system's own writes keep it below 256 KiB.
    private const double LargeWriteBytes = 170_000;

    private static readonly PlannerScale Scale = PlannerScale.Real;

    public double Bytes => CommittedBytes + StreamedBytes;

    /// <summary>The share of a limit that is needed with the best division between journal and segments.</summary>
    public double ShareOf(DiskAmount limit)
    {
        var mayUseJournal = JournalCopies > 0 && CommitBytes <= Scale.EntryBytesMax;
        var least = double.PositiveInfinity;
        for (var plan = 0; plan <= (mayUseJournal ? PlansCount : 0); plan++)
        {
            var cost = CostWith(CommittedBytes * plan / PlansCount);
            least = Math.Min(least, Math.Max(Share(cost.Bytes, limit.Bytes), Share(cost.Operations, limit.Operations)));
        }

        return least;

        static double Share(double needed, double most) => most > 0 ? needed / most : 0;
    }

    private DiskAmount CostWith(double journaledBytes)
    {
        var direct = CommitCost.ToSegment(Math.Max(1, (long)CommitBytes), Scale);
        var directCount = (CommittedBytes - journaledBytes) / direct.RecordBytes;
        var largeBytes = StreamedBytes + (JournalCopies * journaledBytes);
        return new(
            largeBytes + (directCount * direct.DeviceBytes),
            (largeBytes / LargeWriteBytes) + (directCount * direct.Writes));
    }
}
