using System.Buffers.Binary;
using FastLog.Schemas;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>A field as it lies in a message: a number's bits, or where its bytes are. The default is zero.</summary>
internal readonly record struct ProtobufField(int Number, WireType Wire, ulong Bits, int Start, int End)
{
    public static ProtobufField Read(ref WireReader reader)
    {
        var (number, wire) = ReadTag(ref reader);
        return ReadValue(ref reader, number, wire);
    }

    public static ProtobufField ReadValue(ref WireReader reader, int number, WireType wire, int depth = 0)
    {
        if (wire == WireType.GroupStart)
        {
            return ReadGroup(ref reader, number, depth + 1);
        }

        var bits = wire switch
        {
            WireType.Varint or WireType.Sized => reader.Varint(),
            WireType.Fixed64 => BinaryPrimitives.ReadUInt64LittleEndian(reader.Take(sizeof(ulong))),
            WireType.Fixed32 => BinaryPrimitives.ReadUInt32LittleEndian(reader.Take(sizeof(uint))),
            _ => throw new InvalidDataException("the value is not Protobuf: a field has an impossible wire type"),
        };
        var start = reader.Position;
        reader.Take(wire == WireType.Sized ? (long)bits : 0);
        return new(number, wire, bits, start, reader.Position);
    }

    public ReadOnlySpan<byte> BytesIn(ReadOnlySpan<byte> message) => message[Start..End];

    /// <summary>A reader of its bytes, whose positions still count from the start of the message.</summary>
    public WireReader OpenIn(ReadOnlySpan<byte> message) => new(message[..End], Start);

    private static (int Number, WireType Wire) ReadTag(ref WireReader reader) =>
        reader.Varint() is >= 8 and <= uint.MaxValue and var tag
            ? ((int)(tag >> 3), (WireType)(tag & 7))
            : throw new InvalidDataException("the value is not Protobuf: a field has an impossible number");

    private static ProtobufField ReadGroup(ref WireReader reader, int number, int depth)
    {
        ValueDecoder.CheckDepth(depth);
        var start = reader.Position;
        while (true)
        {
            var end = reader.Position;
            var tag = ReadTag(ref reader);
            if (tag == (number, WireType.GroupEnd))
            {
                return new(number, WireType.GroupStart, 0, start, end);
            }

            ReadValue(ref reader, tag.Number, tag.Wire, depth);
        }
    }
}
