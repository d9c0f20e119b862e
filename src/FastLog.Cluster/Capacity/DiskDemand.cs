using FastLog.Platform.Sharing;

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
public readonly record struct DiskDemand(
    double CommittedBytes, double CommitBytes, int JournalCopies, double StreamedBytes)
{
    private static readonly PlannerScale Scale = PlannerScale.Real;

    public double Bytes => CommittedBytes + StreamedBytes;

    /// <summary>The share of a limit that is needed with the best division between journal and segments.</summary>
    public double ShareOf(DiskAmount limit)
    {
        var (streamed, commitBytes) = (DiskCost.OfStream(StreamedBytes, Scale), Math.Max(1, CommitBytes));
        var direct = streamed + (DiskCost.ToSegment(commitBytes, Scale) * (CommittedBytes / commitBytes));
        var journaled = JournalCopies > 0 && CommitBytes <= Scale.SmallCommitBytesMax
            ? streamed + DiskCost.OfStream(JournalCopies * CommittedBytes, Scale)
            : direct;
        return DiskCost.LeastShare(journaled, direct, new DiskLimit(limit.Bytes, limit.Operations));
    }
}
