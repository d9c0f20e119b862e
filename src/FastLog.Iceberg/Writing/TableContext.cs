using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Writing;

/// <summary>What the parts of one table's writer work with. Only typed values have <paramref name="Schemas"/>.
/// </summary>
internal sealed record TableContext(
    TableDefinition Definition,
    Lake Lake,
    ValueSchemas? Schemas,
    MemoryShare Memory,
    TableMetrics Metrics,
    TimeProvider Time)
{
    public RowKind RowKind => Definition.Values == ValueMode.Schema ? RowKind.Typed : RowKind.Bytes;

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();
}
