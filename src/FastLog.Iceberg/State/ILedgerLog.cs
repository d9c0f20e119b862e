namespace FastLog.Iceberg.State;

/// <summary>The compacted log under a <see cref="TableLedger"/>. Thread-safe.</summary>
public interface ILedgerLog : IAsyncDisposable
{
    /// <summary>Creates the log unless it exists.</summary>
    Task CreateAsync(CancellationToken cancellation);

    /// <summary>Null while there is no log. One that is created again has another id.</summary>
    Task<(Guid LogId, long Offset)?> FindEndAsync(CancellationToken cancellation);

    /// <summary>Some records from an offset before the end, and a higher offset at which to go on.</summary>
    Task<(IReadOnlyList<LedgerRecord> Records, long NextOffset)> ReadAsync(long offset, CancellationToken cancellation);

    /// <summary>Stores a record durably. After a failure it may be stored, or may still be later.</summary>
    Task AppendAsync(LedgerRecord record, CancellationToken cancellation);

    /// <summary>Has deleted records erased within an hour, also if nothing more is appended.</summary>
    Task SetCompactionDeadlineAsync(CancellationToken cancellation);
}
