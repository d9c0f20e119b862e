using System.Buffers.Binary;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>One value as it lies in a record: a number, or bytes.</summary>
internal readonly record struct WireValue(WireType Wire, ulong Number, ReadOnlyMemory<byte> Bytes);

/// <summary>One occurrence of a field: all its bytes with the tag, and those of its string or message.</summary>
internal readonly record struct WireEntry(int Number, ReadOnlyMemory<byte> Whole, ReadOnlyMemory<byte> Content);

/// <summary>Cuts the bytes of a message into the values of its fields.</summary>
internal static class WireFields
{
    /// <summary>The known fields that are set. A message that is given in several parts is their merger.</summary>
    public static Dictionary<int, List<WireValue>> Read(
        ProtoMessage message, IEnumerable<WireValue> parts, bool mayBePartial = false)
    {
        Dictionary<int, List<WireValue>> fields = [];
        Dictionary<string, int>? chosen = null;
        foreach (var part in parts)
        {
            for (var reader = new WireReader(part.Bytes.Span); !reader.IsAtEnd;)
            {
                var (number, wire) = ReadTag(ref reader);
                var value = ReadValue(ref reader, part.Bytes, wire);
                if (!message.Fields.TryGetValue(number, out var field))
                {
                    continue;
                }

                if (wire != field.Wire && !(wire == WireType.Sized && field is { IsRepeated: true, IsNumeric: true }))
                {
                    throw new SchemaException($"{message.FullName}.{field.Name} does not hold a {field.TypeName}");
                }

                if (field.Oneof is { } oneof && (chosen ??= []).GetValueOrDefault(oneof) is var last && last != number)
                {
                    fields.Remove(last);
                    chosen[oneof] = number;
                }

                (fields.TryGetValue(number, out var values) ? values : fields[number] = []).Add(value);
            }
        }

        return !mayBePartial && message.Required.Find(field => !fields.ContainsKey(field.Number)) is { } missing
            ? throw new SchemaException($"{message.FullName}.{missing.Name} is required, but missing")
            : fields;
    }

    /// <summary>All fields in the order of their bytes, known or not.</summary>
    public static List<WireEntry> Cut(ReadOnlyMemory<byte> bytes)
    {
        List<WireEntry> entries = [];
        for (var reader = new WireReader(bytes.Span); !reader.IsAtEnd;)
        {
            var start = reader.Position;
            var (number, wire) = ReadTag(ref reader);
            var value = ReadValue(ref reader, bytes, wire);
            entries.Add(new(number, bytes[start..reader.Position], value.Bytes));
        }

        return entries;
    }

    /// <summary>The items of a repeated field, packed or not.</summary>
    public static IEnumerable<WireValue> Items(ProtoField field, List<WireValue> values)
    {
        foreach (var value in values)
        {
            if (value.Wire == field.Wire)
            {
                yield return value;
                continue;
            }

            for (var position = 0; position < value.Bytes.Length;)
            {
                var reader = new WireReader(value.Bytes.Span, position);
                var item = ReadValue(ref reader, value.Bytes, field.Wire);
                position = reader.Position;
                yield return item;
            }
        }
    }

    private static (int Number, WireType Wire) ReadTag(ref WireReader reader) =>
        reader.Varint() is >= 8 and <= uint.MaxValue and var tag
            ? ((int)(tag >> 3), (WireType)(tag & 7))
            : throw new SchemaException("the record is not Protobuf: a field has an impossible number");

    // The reader reads the given bytes, of which a value keeps a part.
    private static WireValue ReadValue(ref WireReader reader, ReadOnlyMemory<byte> bytes, WireType wire, int depth = 0)
        => wire switch
        {
            WireType.Varint => new(wire, reader.Varint(), default),
            WireType.Fixed64 => new(wire, BinaryPrimitives.ReadUInt64LittleEndian(reader.Take(8)), default),
            WireType.Fixed32 => new(wire, BinaryPrimitives.ReadUInt32LittleEndian(reader.Take(4)), default),
            WireType.Sized => new(wire, 0, bytes[ReadSized(ref reader)]),
            WireType.GroupStart => new(wire, 0, bytes[ReadGroup(ref reader, bytes, depth + 1)]),
            _ => throw new SchemaException($"the record is not Protobuf: a field has the wire type {(int)wire}"),
        };

    private static Range ReadSized(ref WireReader reader)
    {
        var length = reader.Take((long)reader.Varint()).Length;
        return (reader.Position - length)..reader.Position;
    }

    private static Range ReadGroup(ref WireReader reader, ReadOnlyMemory<byte> bytes, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the record");
        var start = reader.Position;
        while (true)
        {
            var end = reader.Position;
            var (_, wire) = ReadTag(ref reader);
            if (wire == WireType.GroupEnd)
            {
                return start..end;
            }

            ReadValue(ref reader, bytes, wire, depth);
        }
    }
}
