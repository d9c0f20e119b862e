namespace FastLog.Schemas;

/// <summary>Writes the primitives that Avro and Protobuf share.</summary>
internal static class ByteWriter
{
    public static void AddVarint(this List<byte> bytes, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            bytes.Add((byte)(value | 0x80));
        }

        bytes.Add((byte)value);
    }

    public static void AddZigzag(this List<byte> bytes, long value) =>
        bytes.AddVarint((ulong)((value << 1) ^ (value >> 63)));

    /// <summary>Bytes behind their length, as Avro writes them.</summary>
    public static byte[] Sized(ReadOnlySpan<byte> content)
    {
        List<byte> length = [];
        length.AddZigzag(content.Length);
        return [.. length, .. content];
    }

    public static void AddLittleEndian(this List<byte> bytes, ulong value, int size)
    {
        for (var i = 0; i < size; i++)
        {
            bytes.Add((byte)(value >> (8 * i)));
        }
    }
}
