using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Flushing;

internal static class JournalCommits
{
    /// <summary>Runs one round from its beginning to its end.</summary>
    public static bool TryCommit(this CommitJournal journal, Span<PendingFlush> flushes)
    {
        var round = new JournalRound();
        return journal.TryBegin(round, flushes) && journal.TryEnd(round, flushes);
    }
}
