namespace FastLog.Storage.Flushing;

/// <summary>Commits logs by syncs of their own files, side by side.</summary>
internal sealed class FileRound(ILogHome home, SyncThreads threads) : CommitRound
{
    private Action<int>? _sync;

    protected override bool TryBegin(PartitionLog log, int logsCount, out PendingFlush flush) =>
        log.TryBeginFlush(home, out flush);

    // All bytes are on their way to the device before the first sync flushes it, so that few flushes cover them all.
    protected override bool TryCommit()
    {
        for (var i = 0; i < Flushes.Length && Flushes.Length > 1; i++)
        {
            Flushes[i].Segments[^1].Appender.StartSync();
        }

        threads.Run(Flushes.Length, _sync ??= Sync);
        return true;
    }

    private void Sync(int number)
    {
        ref var flush = ref Flushes[number];
        flush.Log.ExtendFlush(ref flush);
        flush.IsCommitted = flush.Log.TrySync(flush);
        flush.Log.CompleteFlush(flush, isInFile: true);
    }
}
