using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Tests.Columns;
using FastLog.Iceberg.Values;
using FastLog.Schemas;

namespace FastLog.Iceberg.Tests.Values;

/// <summary>A table that has evolved through some schemas, and takes the values of the last.</summary>
internal sealed class DecodedTable
{
    public DecodedTable(params ParsedSchema[] versions)
    {
        var table = new TableSchema(0, new StructType([]));
        foreach (var shape in versions.Select(version => ValueShape.Of(version)))
        {
            Assert.Null(shape.Reason);
            var evolution = SchemaEvolution.Evolve(table, table.HighestFieldId, shape.Columns);
            Assert.IsNotType<Evolution.Refused>(evolution);
            table = evolution is Evolution.Changed changed ? new(table.Id + 1, changed.Columns) : table;
        }

        Schema = versions[^1];
        Decoder = ValueShape.Of(Schema).Bind(table.Root);
        Rows = new(table);
    }

    public ParsedSchema Schema { get; }

    public ValueDecoder Decoder { get; }

    public RowBuffer Rows { get; }

    // The tests write ' for ", in schemas, values and rows.
    public static ParsedSchema Avro(string text) => Parse(SchemaType.Avro, text);

    public static ParsedSchema Json(string text) => Parse(SchemaType.Json, text);

    public static ParsedSchema Proto(string fields, string header = "syntax = 'proto3';") =>
        Parse(SchemaType.Protobuf, $"{header} message M {{ {fields} }}");

    public static string Quoted(string text) => text.Replace('\'', '"');

    public static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", ""));

    public byte[] Encode(string json) => WireFormat.Frame(1, Schema.FromJson(Quoted(json)));

    /// <summary>Null, or why the value was rejected.</summary>
    public string? Add(byte[] value, byte[]? idHeader = null)
    {
        Rows.BeginRow();
        var reason = Decoder.Write(value, idHeader, Rows.Root);
        if (reason is null)
        {
            Rows.EndRow();
        }
        else
        {
            Rows.RollbackRow();
        }

        return reason;
    }

    /// <summary>The value's row, or why it was rejected.</summary>
    public string Decode(byte[] body) => Add(WireFormat.Frame(1, body)) ?? ShowRows()[^1];

    public string DecodeJson(string json) => Add(Encode(json)) ?? ShowRows()[^1];

    public List<string> ShowRows() => ParquetRows.Of(Rows).ConvertAll(row => ParquetRows.Show(row).Replace('"', '\''));

    private static ParsedSchema Parse(SchemaType type, string text) => ParsedSchema.Parse(new(type, Quoted(text)));
}
