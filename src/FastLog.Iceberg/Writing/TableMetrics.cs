using System.Diagnostics.Metrics;

namespace FastLog.Iceberg.Writing;

/// <summary>The instruments of a worker, each by table.</summary>
internal sealed class TableMetrics
{
    private readonly Counter<long> _rows, _rejected, _read, _commits, _conflicts, _errors;

    public TableMetrics(Meter meter, Func<IEnumerable<WriterCondition>> writers)
    {
        _rows = meter.CreateCounter<long>("fastlog.table.rows", null, "Rows that this worker has committed.");
        _rejected = meter.CreateCounter<long>("fastlog.table.rejected", null, "Records that did not fit their table.");
        _read = meter.CreateCounter<long>("fastlog.table.read", "By", "Size of the committed records in the log.");
        _commits = meter.CreateCounter<long>("fastlog.table.commits", null, "Commits of records.");
        _conflicts = meter.CreateCounter<long>("fastlog.table.conflicts", null, "Commits that another came before.");
        _errors = meter.CreateCounter<long>("fastlog.table.errors", null, "Failures, each of which is retried.");
        Observe(
            "fastlog.table.lag",
            "Offsets of this worker's partitions that are not in the table.",
            writer => writer.Backlog?.Lag);
        Observe("fastlog.table.gaps", "Gaps that were found in the last seven days.", writer => writer.GapsCount);
        Observe("fastlog.table.failing", "1 while the writer has an error.", writer => writer.Error is null ? 0 : 1);
        Observe(
            "fastlog.table.retention.warning",
            "1 while retention is about to overtake the table.",
            writer => writer.Backlog?.RetentionWarning is null ? 0 : 1);

        void Observe(string name, string description, Func<WriterCondition, long?> read) => meter.CreateObservableGauge(
            name,
            () => from writer in writers()
                  let value = read(writer)
                  where value is not null
                  select new Measurement<long>(value.GetValueOrDefault(), Tag(writer.Table)),
            description: description);
    }

    /// <summary>Shows the counters at zero, so that an alert sees their first increase.</summary>
    public void Announce(string table) =>
        Array.ForEach([_rows, _rejected, _read, _commits, _conflicts, _errors], counter => counter.Add(0, Tag(table)));

    public void CountCommit(string table, Advance advance)
    {
        _commits.Add(1, Tag(table));
        _rows.Add(advance.Rows, Tag(table));
        _rejected.Add(advance.Rejected, Tag(table));
        _read.Add(advance.ReadBytes, Tag(table));
    }

    public void CountConflict(string table) => _conflicts.Add(1, Tag(table));

    public void CountError(string table) => _errors.Add(1, Tag(table));

    private static KeyValuePair<string, object?> Tag(string table) => new("table", table);
}
