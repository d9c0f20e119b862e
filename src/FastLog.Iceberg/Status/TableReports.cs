using FastLog.Client;
using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Status;

/// <summary>Reports on all tables, by name, from the ledger and the topics' offsets. It needs no writer.</summary>
public static class TableReports
{
    public static async Task<IReadOnlyList<TableReport>> ReadAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        var ledger = await TableLedger.ReadAsync(admin, cancellationToken);
        var nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        return await Task.WhenAll(ledger.Definitions.Values.Select(async table =>
        {
            var statuses = ledger.StatusesOf(table.Name);
            var backlog = TableReport.Newest(statuses)?.Progress is { } progress
                ? await Backlog.ReadAsync(admin, progress, partitions: null, previous: null, nowMs, cancellationToken)
                : null;
            return TableReport.Of(table, statuses, backlog, nowMs);
        }));
    }
}
