using System.Buffers.Binary;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>One value as it lies in a record: a number, or bytes.</summary>
internal readonly record struct WireValue(WireType Wire, ulong Number, ReadOnlyMemory<byte> Bytes);

/// <summary>Cuts the bytes of a message into the values of its fields.</summary>
internal static class WireFields
{
    /// <summary>The known fields that are set. A message that is given in several parts is their merger.</summary>
    public static Dictionary<int, List<WireValue>> Read(
        ProtoMessage message, IEnumerable<WireValue> parts, bool mayBePartial = false)
    {
        Dictionary<int, List<WireValue>> fields = [];
        Dictionary<string, int>? chosen = null;
        foreach (var reader in parts.Select(part => new ByteReader(part.Bytes)))
        {
            while (!reader.Rest.IsEmpty)
            {
                var (number, wire) = ReadTag(reader);
                var value = ReadValue(reader, wire);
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

            for (var reader = new ByteReader(value.Bytes); !reader.Rest.IsEmpty;)
            {
                yield return ReadValue(reader, field.Wire);
            }
        }
    }

    private static (int Number, WireType Wire) ReadTag(ByteReader reader) =>
        reader.Varint() is >= 8 and <= uint.MaxValue and var tag
            ? ((int)(tag >> 3), (WireType)(tag & 7))
            : throw new SchemaException("the record is not Protobuf: a field has an impossible number");

    private static WireValue ReadValue(ByteReader reader, WireType wire, int depth = 0) => wire switch
    {
        WireType.Varint => new(wire, reader.Varint(), default),
        WireType.Fixed64 => new(wire, BinaryPrimitives.ReadUInt64LittleEndian(reader.Take(8).Span), default),
        WireType.Fixed32 => new(wire, BinaryPrimitives.ReadUInt32LittleEndian(reader.Take(4).Span), default),
        WireType.Sized => new(wire, 0, reader.Take((long)reader.Varint())),
        WireType.GroupStart => new(wire, 0, ReadGroup(reader, depth + 1)),
        _ => throw new SchemaException($"the record is not Protobuf: a field has the wire type {(int)wire}"),
    };

    private static ReadOnlyMemory<byte> ReadGroup(ByteReader reader, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the record");
        var start = reader.Rest;
        while (true)
        {
            var length = start.Length - reader.Rest.Length;
            var (_, wire) = ReadTag(reader);
            if (wire == WireType.GroupEnd)
            {
                return start[..length];
            }

            ReadValue(reader, wire, depth);
        }
    }
}
