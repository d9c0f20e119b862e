using System.Buffers.Binary;
using System.Text;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>
/// Turns one Avro record into JSON. A union shows the value of its branch, without the branch's name.
/// </summary>
internal ref struct AvroDecoder(ReadOnlySpan<byte> bytes)
{
    private readonly StringBuilder _json = new();
    private readonly int _charsMax = SchemaLimits.ConvertedSizeOf(bytes.Length);
    private WireReader _reader = new(bytes);

    /// <summary>Whether times and UUIDs are written as people read them, and not as they are stored.</summary>
    public bool IsForPeople { get; init; }

    /// <summary>How many bytes were decoded.</summary>
    public readonly int Position => _reader.Position;

    /// <summary>One value, which others may follow.</summary>
    public string DecodeNext(AvroType type) => Decode(type, 0).ToString();

    public string Decode(AvroType type)
    {
        Decode(type, 0);
        return _reader.Rest.IsEmpty
            ? _json.ToString()
            : throw new SchemaException($"the record has {_reader.Rest.Length} more bytes than its schema describes");
    }

    private StringBuilder Decode(AvroType type, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the record");
        SchemaLimits.CheckConverted(_json.Length, _charsMax);
        return type.Kind switch
        {
            "null" => _json.Append("null"),
            "boolean" => _json.Append(Within(_reader.Take(1)[0], 0, 1, type) == 1 ? "true" : "false"),
            "int" => DecodeInteger(type, Within(_reader.Zigzag(), int.MinValue, int.MaxValue, type)),
            "long" => DecodeInteger(type, _reader.Zigzag()),
            "float" => _json.AppendNumber(BinaryPrimitives.ReadSingleLittleEndian(_reader.Take(4))),
            "double" => _json.AppendNumber(BinaryPrimitives.ReadDoubleLittleEndian(_reader.Take(8))),
            "string" => _json.AppendQuoted(ReadString()),
            "bytes" => DecodeBytes(type, _reader.Take(_reader.Zigzag())),
            "fixed" when IsForPeople && type is { Logical: "uuid", Size: 16 } =>
                _json.AppendQuoted(new Guid(_reader.Take(type.Size), bigEndian: true).ToString()),
            "fixed" => DecodeBytes(type, _reader.Take(type.Size)),
            "enum" => _json.AppendQuoted(type.Symbols.GetAt(ReadIndex(type.Symbols.Count, type)).Key),
            "union" => Decode(type.Branches[ReadIndex(type.Branches.Count, type)], depth),
            "record" => DecodeFields(type, depth + 1),
            _ => DecodeBlocks(type, depth + 1),
        };
    }

    private static int Within(long value, int least, int most, AvroType type) => value >= least && value <= most
        ? (int)value
        : throw new SchemaException($"the record has {value}, which is out of range for {type}");

    private int ReadIndex(int count, AvroType type) => Within(_reader.Zigzag(), 0, count - 1, type);

    private string ReadString() => WireReader.Text(_reader.Take(_reader.Zigzag()));

    private StringBuilder DecodeInteger(AvroType type, long value) =>
        IsForPeople && AvroTimes.ToText(value, type) is { } time ? _json.AppendQuoted(time) : _json.AppendNumber(value);

    private StringBuilder DecodeBytes(AvroType type, ReadOnlySpan<byte> bytes) =>
        AvroDecimal.ToText(bytes, type) is { } number
            ? _json.Append(number)
            : _json.AppendQuoted(Encoding.Latin1.GetString(bytes), plainMax: '~');

    private StringBuilder DecodeFields(AvroType record, int depth)
    {
        _json.Append('{');
        foreach (var (name, field) in record.Fields)
        {
            _json.AppendKey(name);
            Decode(field.Type, depth);
        }

        return _json.Append('}');
    }

    private StringBuilder DecodeBlocks(AvroType type, int depth)
    {
        var isMap = type.Kind == "map";
        _json.Append(isMap ? '{' : '[');
        for (var count = _reader.Zigzag(); count != 0; count = _reader.Zigzag())
        {
            if (count < 0)
            {
                // The block's size in bytes follows, for readers that skip it.
                _reader.Zigzag();
            }

            for (; count != 0; count -= Math.Sign(count))
            {
                _ = isMap ? _json.AppendKey(ReadString()) : _json.AppendComma();
                Decode(type.Element!, depth);
            }
        }

        return _json.Append(isMap ? '}' : ']');
    }
}
