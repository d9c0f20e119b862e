using System.Text;
using System.Text.Unicode;

namespace FastLog.Schemas;

/// <summary>Reads the primitives that Avro and Protobuf share. It believes no length before it has the bytes.</summary>
internal sealed class ByteReader(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public static string Text(ReadOnlyMemory<byte> utf8) => Utf8.IsValid(utf8.Span)
        ? Encoding.UTF8.GetString(utf8.Span)
        : throw new SchemaException("the record has a string that is not UTF-8");

    public static long Unzigzag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    public ReadOnlyMemory<byte> Take(long count)
    {
        if (count < 0 || count > Rest.Length)
        {
            throw new SchemaException($"the record ends too early: {count} bytes are expected, {Rest.Length} are left");
        }

        var taken = Rest[..(int)count];
        Rest = Rest[(int)count..];
        return taken;
    }

    public ulong Varint()
    {
        var value = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var next = Take(1).Span[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new SchemaException("the record has a number of more than 10 bytes");
    }

    public long Zigzag() => Unzigzag(Varint());
}
