namespace FastLog.Storage.Logs;

/// <summary>One append on its way through a log. Each step gets it by reference, and leaves its result here.</summary>
internal struct Attempt(AppendOrigin origin, int leaderEpoch, LogConfig config, long nowMs)
{
    public readonly AppendOrigin Origin = origin;
    public readonly int LeaderEpoch = leaderEpoch;
    public LogConfig Config = config;
    public long NowMs = nowMs;

    /// <summary>Whether the log's memory lock is held for the whole append.</summary>
    public bool HoldsMemory;

    /// <summary>The log's count of elections when the append was judged.</summary>
    public int ElectionsCount;

    /// <summary>The time that the log has stamped on the batch; -1 for none.</summary>
    public long AppendTimeMs = -1;
    public AppendResult Result;
    public bool IsWritten;

    /// <summary>Who is told of the append once the locks are free.</summary>
    public ILogEvents? Listener;

    /// <summary>Whether the batches come from another log, with their offsets.</summary>
    public readonly bool KeepsOffsets => Origin is AppendOrigin.Replication or AppendOrigin.Mirror;

    /// <returns>Always true: the append is decided.</returns>
    public bool Accept(long baseOffset, long lastOffset, long logStartOffset, bool isDuplicate = false)
    {
        Result = new()
        {
            BaseOffset = baseOffset,
            LastOffset = lastOffset,
            LogAppendTimeMs = AppendTimeMs,
            LogStartOffset = logStartOffset,
            IsDuplicate = isDuplicate,
        };
        return true;
    }

    /// <inheritdoc cref="Accept" path="/returns"/>
    public bool Refuse(AppendError error, string message, IReadOnlyList<AppendRecordError>? recordErrors = null)
    {
        Result = AppendResult.Failed(error, message, recordErrors);
        return true;
    }

    /// <inheritdoc cref="Accept" path="/returns"/>
    public bool RefuseAsUnusable() =>
        Refuse(AppendError.StorageError, "The log is closed or its directory is offline.");
}
