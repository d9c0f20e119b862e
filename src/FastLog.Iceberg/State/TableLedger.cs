using FastLog.Client;

namespace FastLog.Iceberg.State;

/// <summary>
/// What a cluster knows of its tables: their definitions, each writer's status, and the pointers of FastLog's own
/// catalog. It does no work between calls, and fails with <see cref="KafkaException"/>. Thread-safe.
/// </summary>
public sealed class TableLedger(ILedgerLog log, TimeProvider? time = null) : IAsyncDisposable
{
    public const string Topic = "_fastlog_tables";

    // In a longer scan, compaction may remove a record because of one after the end at which the scan stops.
    private static readonly TimeSpan ScanTimeMax = TimeSpan.FromMilliseconds(LedgerTopic.CompactionLagMs / 4);

    // After a longer pause, compaction may have removed tombstones that this reader has not seen.
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(LedgerTopic.TombstoneRetentionMs / 4);

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly SemaphoreSlim _turn = new(1);
    private Scan? _last;

    public TableLedger(ClientOptions options)
        : this(new LedgerTopic(new AdminClient(options), options), options.TimeProvider)
    {
    }

    /// <summary>Reads the ledger once, through the caller's client.</summary>
    public static async Task<LedgerState> ReadAsync(AdminClient admin, CancellationToken cancellation)
    {
        var ledger = new TableLedger(new LedgerTopic(admin, options: null));
        await using (ledger.ConfigureAwait(false))
        {
            return await ledger.ReadAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>All that was stored before this call; empty while the topic does not exist.</summary>
    public async Task<LedgerState> ReadAsync(CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            do
            {
                _last = await ScanAsync(_last, cancellation).ConfigureAwait(false);
            }
            while (_last is not null && _time.GetElapsedTime(_last.StartedAt) > ScanTimeMax);

            return _last?.State ?? LedgerState.Empty;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Creates the topic unless it exists.</summary>
    public Task CreateTopicAsync(CancellationToken cancellation) => log.CreateAsync(cancellation);

    public Task PutAsync(TableDefinition definition, CancellationToken cancellation) =>
        log.AppendAsync(LedgerRecord.Of(definition), cancellation);

    public Task PutAsync(WriterStatus status, CancellationToken cancellation) =>
        log.AppendAsync(LedgerRecord.Of(status), cancellation);

    public Task PutAsync(TableDrop drop, CancellationToken cancellation) =>
        log.AppendAsync(LedgerRecord.Of(drop), cancellation);

    public Task AddSigningKeyAsync(byte[] key, CancellationToken cancellation) =>
        log.AppendAsync(LedgerRecord.OfSigningKey(Guid.NewGuid(), key), cancellation);

    /// <summary>Deletes the keys that encrypted the tokens of release 0.7.0, and has compaction erase them.</summary>
    /// <returns>Whether this call has deleted a key.</returns>
    public async Task<bool> DestroyEncryptionKeysAsync(CancellationToken cancellation)
    {
        var state = await ReadAsync(cancellation).ConfigureAwait(false);
        var keys = state.TokenKeysOf(LedgerRecord.EncryptionKeyKind).Select(key => key.Key).ToList();
        if (keys.Count > 0)
        {
            // The deadline comes first, so that no failure leaves a deleted key without it.
            await log.SetCompactionDeadlineAsync(cancellation).ConfigureAwait(false);
            await DeleteKeysAsync(keys, cancellation).ConfigureAwait(false);
        }

        return keys.Count > 0;
    }

    public Task DeleteAsync(TableDrop drop, CancellationToken cancellation) =>
        DeleteKeysAsync([LedgerRecord.KeyOf(drop)], cancellation);

    public Task DeleteAsync(IEnumerable<TablePointer> pointers, CancellationToken cancellation) =>
        DeleteKeysAsync(pointers.Select(LedgerRecord.KeyOf), cancellation);

    /// <summary>Deletes a definition and its statuses. The table stays in its catalog.</summary>
    public async Task DeleteAsync(string table, CancellationToken cancellation)
    {
        await DeleteKeysAsync([LedgerRecord.DefinitionKey(table)], cancellation).ConfigureAwait(false);
        var state = await ReadAsync(cancellation).ConfigureAwait(false);
        var keys = state.StatusesOf(table).Select(status => LedgerRecord.StatusKey(table, status.WriterId));
        await DeleteKeysAsync(keys, cancellation).ConfigureAwait(false);
    }

    public Task DeleteStatusAsync(string table, string writer, CancellationToken cancellation) =>
        DeleteKeysAsync([LedgerRecord.StatusKey(table, writer)], cancellation);

    /// <summary>Compare-and-swap without transactions: appends a proposal, and reads whether it was the first of its
    /// version. After an exception the outcome is unknown.</summary>
    public async Task<SwapOutcome> SwapAsync(TablePointer proposal, CancellationToken cancellation)
    {
        await log.AppendAsync(LedgerRecord.Of(proposal), cancellation).ConfigureAwait(false);
        var state = await ReadAsync(cancellation).ConfigureAwait(false);
        try
        {
            await DeleteAsync(state.ObsoletePointersOf(proposal.Table), cancellation).ConfigureAwait(false);
        }
        catch (KafkaException)
        {
            // The outcome stands, and the next swap deletes them.
        }

        return proposal.OutcomeGiven(state.PointerOf(proposal.Table));
    }

    public ValueTask DisposeAsync() => log.DisposeAsync();

    private Task DeleteKeysAsync(IEnumerable<string> keys, CancellationToken cancellation) =>
        Task.WhenAll(keys.Select(key => log.AppendAsync(LedgerRecord.Tombstone(key), cancellation)));

    private async Task<Scan?> ScanAsync(Scan? last, CancellationToken cancellation)
    {
        var startedAt = _time.GetTimestamp();
        if (await log.FindEndAsync(cancellation).ConfigureAwait(false) is not { } end)
        {
            return null;
        }

        var (state, offset) = last is not null && last.LogId == end.LogId && last.NextOffset <= end.Offset
            && _time.GetElapsedTime(last.StartedAt) < PauseMax
                ? (last.State, last.NextOffset)
                : (LedgerState.Empty, 0L);
        while (offset < end.Offset)
        {
            (var records, offset) = await log.ReadAsync(offset, cancellation).ConfigureAwait(false);
            state = records.Aggregate(state, (before, record) => before.Apply(record));
        }

        return new Scan(end.LogId, startedAt, offset, state);
    }

    private sealed record Scan(Guid LogId, long StartedAt, long NextOffset, LedgerState State);
}
