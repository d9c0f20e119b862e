using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Tests.Fakes;

/// <summary>A log that any number of ledgers can share.</summary>
internal sealed class MemoryLedgerLog : ILedgerLog
{
    private readonly Lock _lock = new();

    // By offset; null where compaction has removed a record.
    private readonly List<LedgerRecord?> _records = [];

    public Func<LedgerRecord, Task>? BeforeAppend { get; set; }

    public Func<LedgerRecord, Task>? AfterAppend { get; set; }

    public Func<Task>? BeforeRead { get; set; }

    public Func<Task>? BeforeDeadline { get; set; }

    public Task CreateAsync(CancellationToken cancellation) => Task.CompletedTask;

    public Task<(Guid LogId, long Offset)?> FindEndAsync(CancellationToken cancellation)
    {
        lock (_lock)
        {
            return Task.FromResult<(Guid, long)?>((Guid.Empty, _records.Count));
        }
    }

    public async Task<(IReadOnlyList<LedgerRecord> Records, long NextOffset)> ReadAsync(
        long offset, CancellationToken cancellation)
    {
        await (BeforeRead?.Invoke() ?? Task.CompletedTask);
        lock (_lock)
        {
            return (_records[(int)offset] is { } record ? [record] : [], offset + 1);
        }
    }

    public async Task AppendAsync(LedgerRecord record, CancellationToken cancellation)
    {
        await (BeforeAppend?.Invoke(record) ?? Task.CompletedTask);
        Add(record);
        await (AfterAppend?.Invoke(record) ?? Task.CompletedTask);
    }

    public Task SetCompactionDeadlineAsync(CancellationToken cancellation) =>
        BeforeDeadline?.Invoke() ?? Task.CompletedTask;

    public void Add(LedgerRecord record)
    {
        lock (_lock)
        {
            _records.Add(record);
        }
    }

    /// <summary>Keeps the last record of each key unless it is a tombstone, and returns how many are left.</summary>
    public int Compact()
    {
        lock (_lock)
        {
            var seen = new HashSet<string>();
            for (var offset = _records.Count - 1; offset >= 0; offset--)
            {
                if (_records[offset] is { } record && (!seen.Add(record.Key) || record.Value is null))
                {
                    _records[offset] = null;
                }
            }

            return _records.Count(record => record is not null);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
