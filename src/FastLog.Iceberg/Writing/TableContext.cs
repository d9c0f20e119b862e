using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.State;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Writing;

/// <summary>What the parts of one table's writer work with.</summary>
internal sealed record TableContext(
    TableDefinition Definition,
    Lake Lake,
    SchemaRegistryClient? Registry,
    WorkerMemory Memory,
    TableMetrics Metrics,
    TimeProvider Time)
{
    public RowKind RowKind => RowKind.Of(Definition);

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();
}
