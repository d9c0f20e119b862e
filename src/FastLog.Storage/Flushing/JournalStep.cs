using System.Runtime.InteropServices;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Commits logs by one write and one sync of the journal. That sync is cheap, because the file does not grow.
/// <para>One thread at a time uses a step. It allocates nothing once its lists have grown.</para>
/// </summary>
/// <param name="home">The log directory.</param>
/// <param name="journal">Its journal.</param>
/// <param name="order">Shared by its steps, so that their rounds lie in the order in which they looked at the logs.
/// </param>
internal sealed class JournalStep(ILogHome home, CommitJournal? journal, Lock order)
{
    private readonly List<PendingFlush> _flushes = [];

    /// <summary>The logs that the last step has left to a sync of their segments.</summary>
    public HashSet<IScheduledLog> Declined { get; } = [];

    public JournalRound Round { get; } = new();

    /// <summary>Gives the commits of some logs a round. If that succeeds, <see cref="End"/> must follow.</summary>
    /// <param name="logs">Each is listed once.</param>
    /// <exception cref="DiskException">A sync failed; the directory must go offline.</exception>
    public bool TryBegin(List<IScheduledLog> logs)
    {
        Declined.Clear();
        _flushes.Clear();
        using var inOrder = order.EnterScope();

        // The journal takes a whole step or nothing, and its sync saves the small logs most.
        var logBytesMax = Math.Min(CommitJournal.DataBytesMax, journal!.HalfBytes / logs.Count);
        foreach (var log in logs)
        {
            Add((LogCommits)log, logBytesMax);
        }

        var flushes = CollectionsMarshal.AsSpan(_flushes);
        if (flushes.IsEmpty || !journal.TryBegin(Round, flushes))
        {
            foreach (ref readonly var flush in flushes)
            {
                Declined.Add(flush.Log);
            }

            _flushes.Clear();
            return false;
        }

        foreach (ref readonly var flush in flushes)
        {
            flush.Log.NoteJournaling(flush);
        }

        return true;
    }

    /// <summary>Writes and syncs the round, and acknowledges it once all before it are synced too.</summary>
    /// <exception cref="DiskException">A sync failed; the directory must go offline.</exception>
    public CommitTally End()
    {
        CommitTally tally = default;
        var flushes = CollectionsMarshal.AsSpan(_flushes);
        var isDurable = journal!.TryEnd(Round, flushes);
        foreach (ref readonly var flush in flushes)
        {
            flush.Log.CompleteFlush(flush, isInFile: false);
            if (isDurable)
            {
                tally = tally.With(flush);
            }
            else
            {
                Declined.Add(flush.Log);
            }
        }

        _flushes.Clear();
        return tally;
    }

    private void Add(LogCommits log, int logBytesMax)
    {
        if (!log.MayUseJournal)
        {
            Declined.Add(log);
        }
        else if (log.TryBeginFlush(home, out var flush, isForJournal: true))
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
}
