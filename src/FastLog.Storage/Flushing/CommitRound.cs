using FastLog.Records;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// One group commit: decides which logs go through the journal and which are synced in their own files, and does both,
/// the journal first. The journal makes many logs share one sync, and its sync is cheaper than that of a growing file,
/// which writes an inode too. But its bytes are written twice, so it takes logs that have little.
/// Used by one thread at a time; allocates nothing once its lists have grown.
/// </summary>
internal sealed class CommitRound
{
    private readonly ILogHome _home;
    private readonly CommitJournal? _journal;
    private readonly SyncThreads _threads;
    private readonly Action<int> _syncFile;
    private PendingFlush[] _flushes = [];
    private JournalRule _rule;
    private int _count;
    private long _roundsCount;
    private long _journalRoundsCount;
    private long _fileRoundsCount;
    private long _journaledLogsCount;
    private long _syncedLogsCount;

    public CommitRound(ILogHome home, CommitJournal? journal, SyncThreads threads) =>
        (_home, _journal, _threads, _syncFile) = (home, journal, threads, SyncFile);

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

    /// <summary>Logs that had something to commit in the last round.</summary>
    public int LastRoundLogsCount => _count;

    /// <exception cref="DiskException">A sync failed; the directory must go offline.</exception>
    public void Commit(List<PartitionLog> logs)
    {
        try
        {
            Collect(logs);
            int filesCount = MoveJournaledBack();
            if (filesCount < _count && !TryCommitInJournal(_flushes.AsSpan(filesCount.._count)))
                filesCount = _count;
            if (filesCount > 0)
                SyncFiles(filesCount);
            LastRoundBytes = SizeInBytes();
        }
        finally
        {
            _flushes.AsSpan(0, _count).Clear();
        }
    }

    private void Collect(List<PartitionLog> logs)
    {
        if (_flushes.Length < logs.Count)
            _flushes = new PendingFlush[logs.Capacity];
        _count = 0;
        (CommitRound, long) round = (this, ++_roundsCount);
        foreach (PartitionLog log in logs)
        {
            // One that has just moved here may be listed twice, and only its first flush would sync its names.
            if (log.FlushRound == round || !log.TryBeginFlush(_home, out _flushes[_count]))
                continue;
            log.FlushRound = round;
            _count++;
        }
    }

    private long SizeInBytes()
    {
        long sizeInBytes = 0;
        foreach (ref readonly PendingFlush flush in _flushes.AsSpan(0, _count))
            sizeInBytes += flush.SizeInBytes;
        return sizeInBytes;
    }

    /// <summary>Puts the logs that go through the journal behind the others, and counts the others.</summary>
    private int MoveJournaledBack()
    {
        if (_journal is null || _count == 0)
            return _count;
        int bytesMax = _rule.LogBytesMaxIn(SizeInBytes(), _count, _journal.HalfBytes);
        int filesCount = 0;
        for (int i = 0; i < _count; i++)
        {
            if (_flushes[i].FitsJournal(bytesMax))
                continue;
            (_flushes[i], _flushes[filesCount]) = (_flushes[filesCount], _flushes[i]);
            filesCount++;
        }
        return filesCount == _count - 1 && _flushes[filesCount].SizeInBytes > SingleLogBytesMax ? _count : filesCount;
    }

    private bool TryCommitInJournal(Span<PendingFlush> flushes)
    {
        if (!_journal!.TryCommit(flushes))
            return false;
        using FollowUp answer = FollowUp.Offer();
        foreach (ref readonly PendingFlush flush in flushes)
            flush.Log.CompleteFlush(flush, isInFile: false);
        Volatile.Write(ref _journalRoundsCount, _journalRoundsCount + 1);
        Volatile.Write(ref _journaledLogsCount, _journaledLogsCount + flushes.Length);
        return true;
    }

    // All bytes are on their way to the device before the first sync flushes it, so that few flushes cover them all.
    private void SyncFiles(int count)
    {
        for (int i = 0; i < count && count > 1; i++)
            _flushes[i].Segments[^1].Appender.StartSync();
        _threads.Run(count, _syncFile);
        Volatile.Write(ref _fileRoundsCount, _fileRoundsCount + 1);
        Volatile.Write(ref _syncedLogsCount, _syncedLogsCount + count);
    }

    private void SyncFile(int number)
    {
        ref PendingFlush flush = ref _flushes[number];
        flush.Log.ExtendFlush(ref flush);
        flush.IsCommitted = flush.Log.TrySync(flush);
        flush.Log.CompleteFlush(flush, isInFile: true);
    }
}
