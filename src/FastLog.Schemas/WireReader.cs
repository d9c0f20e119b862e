using System.Text;
using System.Text.Unicode;

namespace FastLog.Schemas;

/// <summary>Reads the primitives that Avro and Protobuf share. It trusts no length before it has the bytes.</summary>
public ref struct WireReader(ReadOnlySpan<byte> bytes, int start = 0)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public int Position { get; private set; } = start;

    public readonly bool IsAtEnd => Position == _bytes.Length;

    public readonly ReadOnlySpan<byte> Rest => _bytes[Position..];

    public static string Text(ReadOnlySpan<byte> utf8) => Utf8.IsValid(utf8)
        ? Encoding.UTF8.GetString(utf8)
        : throw new SchemaException("the record has a string that is not UTF-8");

    public static long Unzigzag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    public ReadOnlySpan<byte> Take(long count)
    {
        if ((ulong)count > (ulong)(_bytes.Length - Position))
        {
            throw EndsEarly(count);
        }

        var taken = _bytes.Slice(Position, (int)count);
        Position += taken.Length;
        return taken;
    }

    public ulong Varint()
    {
        var value = 0UL;
        for (var shift = 0; ; shift += 7)
        {
            var next = IsAtEnd ? throw EndsEarly(1) : _bytes[Position++];
            if (shift == 63 && next > 1)
            {
                throw new SchemaException("the record has a number of more than 64 bits");
            }

            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }
    }

    public long Zigzag() => Unzigzag(Varint());

    private readonly SchemaException EndsEarly(long count) =>
        new($"the record ends too early: {count} bytes are expected, {Rest.Length} are left");
}
