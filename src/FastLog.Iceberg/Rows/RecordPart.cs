using System.Text;
using FastLog.Iceberg.Format;
using FastLog.Records;
using FastLog.Schemas;

namespace FastLog.Iceberg.Rows;

/// <summary>A record's key or its value. The value's columns are the table's own, and the key's are a struct.</summary>
internal sealed class RecordPart
{
    public const string KeyFieldsName = "kafka_key_fields";

    public static readonly RecordPart Key = new(WireFormat.KeyHeader), Value = new(WireFormat.ValueHeader);

    private readonly byte[] _idHeaderKey;

    private RecordPart(string idHeaderKey) => _idHeaderKey = Encoding.UTF8.GetBytes(idHeaderKey);

    public bool IsKey => this == Key;

    public bool IsNullIn(in RecordView record) => IsKey ? record.KeyIsNull : record.ValueIsNull;

    public ReadOnlySpan<byte> BytesOf(scoped in RecordView record) => IsKey ? record.Key : record.Value;

    public ReadOnlySpan<byte> IdHeaderOf(scoped in RecordView record)
    {
        ReadOnlySpan<byte> last = default;
        foreach (var header in record.Headers)
        {
            if (header.Key.SequenceEqual(_idHeaderKey))
            {
                last = header.Value;
            }
        }

        return last;
    }

    /// <exception cref="InvalidDataException">A user has changed the table.</exception>
    public StructType ColumnsIn(TableSchema table) => !IsKey ? table.Root
        : table.Find(KeyFieldsName)?.Type as StructType
            ?? throw new InvalidDataException($"the table has no struct {KeyFieldsName}");

    /// <summary>What a table needs to have these columns for this part.</summary>
    public StructType AsTable(StructType columns) =>
        IsKey ? new StructType([new Field(0, KeyFieldsName, columns, false)]) : columns;

    /// <summary>All columns of a table, with these in place of <see cref="ColumnsIn"/>.</summary>
    public StructType ReplaceIn(TableSchema table, StructType columns) => !IsKey ? columns
        : new([.. table.Fields.Select(one => one.Name == KeyFieldsName ? one with { Type = columns } : one)]);

    /// <summary>Decoders call whatever they read a value.</summary>
    public string? Blame(string? reason) => IsKey && reason is not null
        ? $"its key does not fit: {reason.Replace("the value ", "it ", StringComparison.Ordinal)}"
        : reason;
}
