using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// One group commit: decides what goes through the journal and what is synced in its own file, and does both. A log with
/// much to sync is synced where it is: a second copy would buy nothing. Two and more small ones share one sync, however
/// many they are. A single one goes through the journal when it has very little: the journal's blocks are allocated and
/// its size is set, so that its sync writes data and nothing else, where a growing file's writes its inode too.
/// Used by one thread at a time; allocates nothing once its lists have grown.
/// </summary>
internal sealed class CommitRound(ILogHome home, CommitJournal? journal)
{
    private PendingFlush[] _small = [];
    private PendingFlush[] _large = [];
    private int _smallCount;
    private int _largeCount;
    private long _journalRoundsCount;
    private long _fileRoundsCount;
    private long _journaledLogsCount;
    private long _syncedLogsCount;

    /// <summary>The most bytes of a log alone in its round that go through the journal.</summary>
    // Measured with one record a request and 64 on their way: 69,000 requests/s with each sync in the log's own file,
    // 105,000 with the journal. With 128 KiB there is no difference left to see, and the bytes are written twice.
    public static int SingleLogBytesMax => 16 * 1024;

    /// <summary>Rounds in which the journal vouched for the small logs.</summary>
    public long JournalRoundsCount => Volatile.Read(ref _journalRoundsCount);

    /// <summary>Rounds in which logs were synced in their own files.</summary>
    public long FileRoundsCount => Volatile.Read(ref _fileRoundsCount);

    /// <summary>Logs that were committed by the journal, over all rounds.</summary>
    public long JournaledLogsCount => Volatile.Read(ref _journaledLogsCount);

    /// <summary>Logs that were synced in their own files, over all rounds.</summary>
    public long SyncedLogsCount => Volatile.Read(ref _syncedLogsCount);

    /// <summary>Bytes that the last round made durable.</summary>
    public long LastRoundBytes { get; private set; }

    /// <exception cref="DiskException">A sync failed; the directory must go offline.</exception>
    public void Commit(List<PartitionLog> logs)
    {
        Sort(logs);
        int filesCount = _largeCount;
        try
        {
            Span<PendingFlush> small = _small.AsSpan(0, _smallCount);
            if (IsWorthJournaling(small) && journal is not null && journal.TryCommit(small))
            {
                using FollowUp answer = FollowUp.Offer();
                foreach (ref readonly PendingFlush flush in small)
                    flush.Log.CompleteFlush(flush, isInFile: false);
                Volatile.Write(ref _journalRoundsCount, _journalRoundsCount + 1);
                Volatile.Write(ref _journaledLogsCount, _journaledLogsCount + _smallCount);
            }
            else
            {
                SyncFiles(small);
                filesCount += _smallCount;
            }
            SyncFiles(_large.AsSpan(0, _largeCount));
            if (filesCount > 0)
            {
                Volatile.Write(ref _fileRoundsCount, _fileRoundsCount + 1);
                Volatile.Write(ref _syncedLogsCount, _syncedLogsCount + filesCount);
            }
        }
        finally
        {
            _small.AsSpan(0, _smallCount).Clear();
            _large.AsSpan(0, _largeCount).Clear();
        }
    }

    private static bool IsWorthJournaling(Span<PendingFlush> small) =>
        small.Length > 1 || (small.Length == 1 && small[0].SizeInBytes <= SingleLogBytesMax);

    private void Sort(List<PartitionLog> logs)
    {
        if (_small.Length < logs.Count)
        {
            _small = new PendingFlush[logs.Capacity];
            _large = new PendingFlush[logs.Capacity];
        }
        _smallCount = _largeCount = 0;
        LastRoundBytes = 0;
        foreach (PartitionLog log in logs)
        {
            if (!log.TryBeginFlush(home, out PendingFlush flush))
                continue;
            LastRoundBytes += flush.SizeInBytes;
            if (flush.FitsJournal(CommitJournal.DataBytesMax))
                _small[_smallCount++] = flush;
            else
                _large[_largeCount++] = flush;
        }
    }

    private static void SyncFiles(Span<PendingFlush> flushes)
    {
        foreach (ref PendingFlush flush in flushes)
        {
            flush.IsCommitted = flush.Log.TrySync(flush);
            flush.Log.CompleteFlush(flush, isInFile: true);
        }
    }
}
