using System.Buffers;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Snapshots;

/// <summary>
/// Writes Avro container files with the types that manifests need. Apache.Avro cannot do it, because it drops the
/// logical type of Iceberg's maps from the schema. Records are named as Iceberg's Java library names them, since some
/// engines read nothing else.
/// </summary>
internal sealed class AvroFileWriter
{
    private const int RecordsPerBlock = 128;

    private readonly ArrayBufferWriter<byte> _output = new();

    private AvroFileWriter()
    {
    }

    public static ReadOnlySpan<byte> Magic => "Obj\u0001"u8;

    public static ReadOnlyMemory<byte> Write(
        string name, StructType type, IReadOnlyDictionary<string, string> metadata, IEnumerable<AvroRecord> records)
    {
        var file = new AvroFileWriter();
        var syncMarker = Guid.NewGuid().ToByteArray();
        file._output.Write(Magic);
        file.WriteMetadata(new Dictionary<string, string>(metadata)
        {
            ["avro.schema"] = DescribeRecord(name, type).ToJsonString(),
            ["avro.codec"] = "deflate",
        });
        file._output.Write(syncMarker);
        foreach (var block in records.Chunk(RecordsPerBlock))
        {
            file.WriteLong(block.Length);
            file.WriteBytes(Compress(type, block));
            file._output.Write(syncMarker);
        }

        return file._output.WrittenMemory;
    }

    private static JsonObject DescribeRecord(string name, IcebergType type) =>
        new() { ["type"] = "record", ["name"] = name, ["fields"] = type.Children.ToJsonArray(DescribeField) };

    private static JsonObject DescribeField(Field field) => field.IsRequired
        ? new() { ["name"] = field.Name, ["type"] = DescribeType(field), ["field-id"] = field.Id }
        : new()
        {
            ["name"] = field.Name,
            ["type"] = new JsonArray("null", DescribeType(field)),
            ["default"] = null,
            ["field-id"] = field.Id,
        };

    private static JsonNode DescribeType(Field field) => field.Type switch
    {
        StructType => DescribeRecord($"r{field.Id}", field.Type),
        ListType(var element) =>
            new JsonObject { ["type"] = "array", ["items"] = DescribeType(element), ["element-id"] = element.Id },
        MapType(var key, var value) => new JsonObject
        {
            ["type"] = "array",
            ["items"] = DescribeRecord($"k{key.Id}_v{value.Id}", field.Type),
            ["logicalType"] = "map",
        },
        PrimitiveType { Kind: PrimitiveKind.Date } => new JsonObject { ["type"] = "int", ["logicalType"] = "date" },
        PrimitiveType { Kind: PrimitiveKind.Binary } => JsonValue.Create("bytes"),
        _ => JsonValue.Create(field.Type.ToString()),
    };

    private static byte[] Compress(StructType type, AvroRecord[] records)
    {
        var block = new AvroFileWriter();
        Array.ForEach(records, record => block.WriteRecord(type, record));
        using var compressed = new MemoryStream();
        using (var deflate = new DeflateStream(compressed, CompressionLevel.Optimal))
        {
            deflate.Write(block._output.WrittenSpan);
        }

        return compressed.ToArray();
    }

    private void WriteMetadata(Dictionary<string, string> metadata)
    {
        WriteLong(metadata.Count);
        foreach (var (key, value) in metadata)
        {
            WriteBytes(Encoding.UTF8.GetBytes(key));
            WriteBytes(Encoding.UTF8.GetBytes(value));
        }

        WriteLong(0);
    }

    private void WriteRecord(IcebergType type, AvroRecord record)
    {
        foreach (var field in type.Children)
        {
            WriteField(field, record[field.Id]);
        }
    }

    private void WriteField(Field field, object? value)
    {
        if (!field.IsRequired)
        {
            WriteLong(value is null ? 0 : 1);
        }

        switch (value)
        {
            case null when !field.IsRequired:
                break;
            case bool flag:
                _output.Write([flag ? (byte)1 : (byte)0]);
                break;
            case int number:
                WriteLong(number);
                break;
            case long number:
                WriteLong(number);
                break;
            case string text:
                WriteBytes(Encoding.UTF8.GetBytes(text));
                break;
            case byte[] bytes:
                WriteBytes(bytes);
                break;
            case AvroRecord record:
                WriteRecord(field.Type, record);
                break;
            case List<AvroRecord> items:
                WriteArray(field.Type is ListType list ? list.Element.Type : field.Type, items);
                break;
            default:
                throw new ArgumentException($"The field {field.Name} cannot hold '{value}'.", nameof(value));
        }
    }

    private void WriteArray(IcebergType itemType, List<AvroRecord> items)
    {
        if (items.Count > 0)
        {
            WriteLong(items.Count);
            items.ForEach(item => WriteRecord(itemType, item));
        }

        WriteLong(0);
    }

    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        WriteLong(bytes.Length);
        _output.Write(bytes);
    }

    private void WriteLong(long value) =>
        _output.Advance(Varint.WriteLong(_output.GetSpan(Varint.SizeMaxBytesOfLong), value));
}
