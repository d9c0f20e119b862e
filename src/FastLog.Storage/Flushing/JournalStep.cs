using System.Runtime.InteropServices;
using FastLog.Records;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Commits logs by one write and one sync of the journal. That sync is cheap, because the file does not grow.
/// <para>One thread at a time uses a step. It allocates nothing once its lists have grown.</para>
/// </summary>
internal sealed class JournalStep(ILogHome home, CommitJournal? journal)
{
    private readonly List<PendingFlush> _flushes = [];

    /// <summary>The logs that the last step has left to a sync of their segments.</summary>
    public HashSet<IScheduledLog> Declined { get; } = [];

    /// <param name="logs">Each is listed once, and no other step commits it meanwhile.</param>
    /// <exception cref="DiskException">A sync failed; the directory must go offline.</exception>
    public CommitTally Commit(List<IScheduledLog> logs)
    {
        Declined.Clear();
        try
        {
            // The journal takes a whole step or nothing, and its sync saves the small logs most.
            var logBytesMax = Math.Min(CommitJournal.DataBytesMax, journal!.HalfBytes / logs.Count);
            foreach (var log in logs)
            {
                Begin((LogCommits)log, logBytesMax);
            }

            return _flushes.Count > 0 ? Complete(journal.TryCommit(CollectionsMarshal.AsSpan(_flushes))) : default;
        }
        finally
        {
            _flushes.Clear();
        }
    }

    private void Begin(LogCommits log, int logBytesMax)
    {
        if (!log.MayUseJournal)
        {
            Declined.Add(log);
        }
        else if (log.TryBeginFlush(home, out var flush, syncsNames: false))
        {
            if (flush.FitsJournal(logBytesMax))
            {
                _flushes.Add(flush);
            }
            else
            {
                Declined.Add(log);
            }
        }
    }

    private CommitTally Complete(bool hadRoom)
    {
        CommitTally tally = default;
        using var answer = FollowUp.Offer();
        foreach (ref readonly var flush in CollectionsMarshal.AsSpan(_flushes))
        {
            if (hadRoom)
            {
                flush.Log.CompleteFlush(flush, isInFile: false);
                tally = tally.With(flush);
            }
            else
            {
                Declined.Add(flush.Log);
            }
        }

        return tally;
    }
}
