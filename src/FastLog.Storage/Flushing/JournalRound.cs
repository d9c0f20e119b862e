using FastLog.Records;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Commits logs by one sync of the journal, which is also cheaper than that of a growing file: it writes no inode. But
/// the bytes are written twice, so logs that have much bypass it.
/// </summary>
internal sealed class JournalRound(ILogHome home, CommitJournal? journal) : CommitRound
{
    /// <summary>The most bytes of a log that go through the journal in one round.</summary>
    // Measured with 64 logs: with 38 KB each the journal is 1.5 times as fast as their own syncs, with 77 KB 0.9 times.
    public const int LogBytesMax = 64 * 1024;

    /// <summary>Whether a log seems to fit. It takes no lock; the round decides.</summary>
    public bool MayTake(PartitionLog log) => journal is not null && log.MayFitJournal(LogBytesMax);

    protected override bool TryBegin(PartitionLog log, int logsCount, out PendingFlush flush)
    {
        flush = default;
        if (MayTake(log))
        {
            if (!log.TryBeginFlush(home, out flush, syncsNames: false))
            {
                return false;
            }

            // The journal takes a whole round or nothing, and its sync saves the small logs most.
            if (flush.FitsJournal(Math.Min(LogBytesMax, journal!.HalfBytes / logsCount)))
            {
                return true;
            }
        }

        Declined.Add(log);
        return false;
    }

    protected override bool TryCommit()
    {
        var hadRoom = journal!.TryCommit(Flushes);
        using var answer = FollowUp.Offer();
        foreach (ref readonly var flush in Flushes)
        {
            // A roll holds its log's lock while it syncs, and the other logs would wait for that.
            if (hadRoom && !flush.Log.IsRolling)
            {
                flush.Log.CompleteFlush(flush, isInFile: false);
            }
            else
            {
                Declined.Add(flush.Log);
            }
        }

        return hadRoom;
    }
}
