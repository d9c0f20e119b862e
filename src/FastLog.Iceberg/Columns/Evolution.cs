using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>What a table needs before it can take the records of a schema.</summary>
internal abstract record Evolution
{
    public sealed record Same : Evolution;

    /// <summary>All columns of the table's next schema, with their ids.</summary>
    public sealed record Changed(StructType Columns, int LastColumnId) : Evolution;

    public sealed record Refused(string Reason) : Evolution;
}
