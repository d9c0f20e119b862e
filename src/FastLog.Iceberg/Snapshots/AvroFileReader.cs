using System.Buffers;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Snapshots;

/// <summary>Reads any engine's Avro container file by the schema in its header.</summary>
internal sealed class AvroFileReader
{
    private const int SyncMarkerBytes = 16;
    private const int SnappyChecksumBytes = 4;
    private const int BlockBytesMax = 64 * 1024 * 1024;

    private ReadOnlyMemory<byte> _unread;

    private AvroFileReader(ReadOnlyMemory<byte> bytes) => _unread = bytes;

    private delegate object? ReadValue(AvroFileReader input);

    /// <summary>The records, decoded one at a time. Damage is an <see cref="InvalidDataException"/>.</summary>
    public static IEnumerable<AvroRecord> Read(ReadOnlyMemory<byte> bytes)
    {
        var file = new AvroFileReader(bytes);
        var (readRecord, codec) = file.ReadHeader();
        var syncMarker = file.Take(SyncMarkerBytes);
        while (!file._unread.IsEmpty)
        {
            var count = file.ReadLong();
            var block = new AvroFileReader(Decompress(codec, file.ReadBytes()));
            Check(file.Take(SyncMarkerBytes).Span.SequenceEqual(syncMarker.Span), "a wrong sync marker");
            block.CheckFits(count);
            for (var i = 0; i < count; i++)
            {
                yield return readRecord(block) as AvroRecord ?? throw Invalid("a value that is no record");
            }

            Check(block._unread.IsEmpty, "bytes after the last record of a block");
        }
    }

    private static ReadValue Compile(JsonNode? schema, Dictionary<string, ReadValue> named) => schema switch
    {
        JsonArray union => CompileUnion([.. union.Select(branch => Compile(branch, named))]),
        JsonObject type => type.Required<string>("type") switch
        {
            "record" => named[ShortName(type.Required<string>("name"))] = CompileRecord(type, named),
            "fixed" => named[ShortName(type.Required<string>("name"))] = CompileFixed(type.Required<int>("size")),
            "array" => CompileArray(Compile(type["items"], named)),
            var name => CompileName(name, named),
        },
        _ => CompileName($"{schema}", named),
    };

    private static ReadValue CompileName(string name, Dictionary<string, ReadValue> named) => name switch
    {
        "null" => _ => null,
        "boolean" => input => input.Take(1).Span[0] != 0,
        "int" or "long" => input => input.ReadLong(),
        "float" => CompileFixed(sizeof(float)),
        "double" => CompileFixed(sizeof(double)),
        "bytes" => input => input.ReadBytes(),
        "string" => input => input.ReadString(),
        _ => named.GetValueOrDefault(ShortName(name)) ?? throw Invalid($"the unknown type '{name}'"),
    };

    private static ReadValue CompileFixed(int sizeBytes) => input => input.Take(sizeBytes).ToArray();

    private static ReadValue CompileArray(ReadValue readItem) => input => input.ReadItems(() => readItem(input));

    private static ReadValue CompileUnion(ReadValue[] branches) => input =>
    {
        var index = input.ReadLong();
        Check(index >= 0 && index < branches.Length, "an unknown branch of a union");
        return branches[index](input);
    };

    private static ReadValue CompileRecord(JsonNode schema, Dictionary<string, ReadValue> named)
    {
        var fields = Array.ConvertAll(
            schema.Items("fields"), field => (field.Required<int>("field-id"), Compile(field.Member("type"), named)));
        return input =>
        {
            var record = new AvroRecord();
            foreach (var (id, read) in fields)
            {
                record[id] = read(input);
            }

            return record;
        };
    }

    private static string ShortName(string name) => name[(name.LastIndexOf('.') + 1)..];

    private static ReadOnlyMemory<byte> Decompress(string codec, byte[] block) => codec switch
    {
        "null" => block,
        "deflate" => Inflate(block),
        "zstandard" => Decompress(CompressionType.Zstd, block),
        "snappy" when block.Length > SnappyChecksumBytes =>
            Decompress(CompressionType.Snappy, block.AsSpan(..^SnappyChecksumBytes)),
        _ => throw Invalid($"an unreadable block of the codec '{codec}'"),
    };

    private static ReadOnlyMemory<byte> Decompress(CompressionType codec, ReadOnlySpan<byte> block)
    {
        try
        {
            var output = new ArrayBufferWriter<byte>();
            CompressionCodecs.For(codec).Decompress(block, output, BlockBytesMax);
            return output.WrittenMemory;
        }
        catch (RecordFormatException e)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    private static ReadOnlyMemory<byte> Inflate(byte[] block)
    {
        using var deflate = new DeflateStream(new MemoryStream(block), CompressionMode.Decompress);
        var output = new ArrayBufferWriter<byte>();
        while (deflate.Read(output.GetSpan(block.Length)) is > 0 and var count)
        {
            output.Advance(count);
            Check(output.WrittenCount <= BlockBytesMax, "a block that is too large");
        }

        return output.WrittenMemory;
    }

    private static void Check(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw Invalid(otherwise);
        }
    }

    private static InvalidDataException Invalid(string finding) => new($"The Avro file has {finding}.");

    private (ReadValue ReadRecord, string Codec) ReadHeader()
    {
        Check(Take(AvroFileWriter.Magic.Length).Span.SequenceEqual(AvroFileWriter.Magic), "no header");
        var metadata = ReadItems(() => (Key: ReadString(), Value: ReadString()));
        var schema = metadata.Find(entry => entry.Key == "avro.schema").Value ?? throw Invalid("no schema");
        var codec = metadata.Find(entry => entry.Key == "avro.codec").Value ?? "null";
        return (Compile(JsonMembers.Parse(Encoding.UTF8.GetBytes(schema)), []), codec);
    }

    private List<T> ReadItems<T>(Func<T> readItem)
    {
        var items = new List<T>();
        for (var count = ReadLong(); count != 0; count = ReadLong())
        {
            if (count < 0)
            {
                // The size of these items follows, for readers that skip them.
                count = -count;
                ReadLong();
            }

            CheckFits(count);
            for (var i = 0; i < count; i++)
            {
                items.Add(readItem());
            }
        }

        return items;
    }

    private string ReadString() => Encoding.UTF8.GetString(Take(ReadLong()).Span);

    private byte[] ReadBytes() => Take(ReadLong()).ToArray();

    private long ReadLong()
    {
        Check(Varint.TryReadLong(_unread.Span, out var value, out var sizeBytes), "an incomplete number");
        _unread = _unread[sizeBytes..];
        return value;
    }

    private ReadOnlyMemory<byte> Take(long sizeBytes)
    {
        CheckFits(sizeBytes);
        var taken = _unread[..(int)sizeBytes];
        _unread = _unread[taken.Length..];
        return taken;
    }

    private void CheckFits(long count) => Check(count >= 0 && count <= _unread.Length, "a length beyond its end");
}
