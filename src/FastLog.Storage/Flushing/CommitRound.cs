using System.Runtime.InteropServices;

namespace FastLog.Storage;

/// <summary>
/// One way to commit a group of logs. Used by one thread at a time; allocates nothing once its lists have grown.
/// </summary>
internal abstract class CommitRound
{
    private readonly List<PendingFlush> _flushes = [];
    private long _roundsCount;
    private long _logsCount;

    /// <summary>Rounds that have committed something.</summary>
    public long RoundsCount => Volatile.Read(ref _roundsCount);

    /// <summary>Logs that were committed, over all rounds.</summary>
    public long LogsCount => Volatile.Read(ref _logsCount);

    /// <summary>Bytes that the last round made durable.</summary>
    public long LastRoundBytes { get; private set; }

    /// <summary>The logs that the last round has left to a sync of their own files.</summary>
    public HashSet<PartitionLog> Declined { get; } = [];

    protected Span<PendingFlush> Flushes => CollectionsMarshal.AsSpan(_flushes);

    /// <param name="logs">Each is listed once, and is in no other round of its directory.</param>
    /// <returns>How many of them were committed.</returns>
    /// <exception cref="DiskException">A sync failed; the directory must go offline.</exception>
    public int Commit(List<PartitionLog> logs)
    {
        Declined.Clear();
        try
        {
            foreach (var log in logs)
            {
                if (TryBegin(log, logs.Count, out var flush))
                {
                    _flushes.Add(flush);
                }
            }

            return _flushes.Count > 0 && TryCommit() ? Count() : 0;
        }
        finally
        {
            _flushes.Clear();
        }
    }

    protected abstract bool TryBegin(PartitionLog log, int logsCount, out PendingFlush flush);

    /// <summary>Makes <see cref="Flushes"/> durable and completes them.</summary>
    protected abstract bool TryCommit();

    private int Count()
    {
        LastRoundBytes = 0;
        foreach (ref readonly var flush in Flushes)
        {
            LastRoundBytes += flush.SizeInBytes;
        }

        Volatile.Write(ref _logsCount, _logsCount + _flushes.Count);
        Volatile.Write(ref _roundsCount, _roundsCount + 1);
        return _flushes.Count;
    }
}
