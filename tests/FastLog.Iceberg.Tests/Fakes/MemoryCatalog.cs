using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Tests.Fakes;

/// <summary>FastLog's own catalog in memory, with commits that a test can delay or fail.</summary>
internal sealed class MemoryCatalog(MemoryFiles files, TimeProvider? time = null) : ICatalog
{
    public const string Folder = "s3://lake/fastlog";

    public OwnCatalog Own { get; } =
        new(new TableLedger(new MemoryLedgerLog()), files, Folder, time ?? TimeProvider.System);

    /// <summary>Gets the table's name. An exception from it stands for a lost request.</summary>
    public Func<string, Task>? BeforeCommit { get; set; }

    /// <summary>Gets the table's name. An exception from it stands for a lost answer.</summary>
    public Func<string, Task>? AfterCommit { get; set; }

    public Task<TableMetadata?> LoadAsync(string name, CancellationToken cancellation) =>
        Own.LoadAsync(name, cancellation);

    public Task<TableMetadata> CreateAsync(string name, NewTable table, CancellationToken cancellation) =>
        Own.CreateAsync(name, table, cancellation);

    public async Task<TableMetadata> CommitAsync(string name, TableChange change, CancellationToken cancellation)
    {
        await (BeforeCommit?.Invoke(name) ?? Task.CompletedTask);
        var table = await Own.CommitAsync(name, change, cancellation);
        await (AfterCommit?.Invoke(name) ?? Task.CompletedTask);
        return table;
    }
}
