using FastLog.Testing.Programs;

namespace FastLog.Records.Tests;

/// <summary>
/// Every codec, and of those with a native library both versions: whichever a machine uses, it does the same. Needs
/// liblz4.
/// </summary>
internal static class TestCodecs
{
    private static readonly Dictionary<string, ICompressionCodec> ByName = new()
    {
        ["none"] = CompressionCodecs.For(CompressionType.None),
        ["gzip"] = CompressionCodecs.For(CompressionType.Gzip),
        ["snappy"] = CompressionCodecs.For(CompressionType.Snappy),
        ["native lz4"] = new Lz4Codec<Lz4Native>(),
        ["managed lz4"] = new Lz4Codec<Lz4Managed>(),
        ["zstd"] = CompressionCodecs.For(CompressionType.Zstd),
    };

    public static IEnumerable<string> Names => ByName.Keys;

    public static IEnumerable<ICompressionCodec> All => ByName.Values;

    public static ICompressionCodec Named(string name) => ByName[name];

    /// <summary>Call it outside of a property, which would report the skip as a failure.</summary>
    public static void NeedLibraries() => Needs.Library("liblz4.so.1", "liblz4-1");

    public static byte[] Pack(this ICompressionCodec codec, ReadOnlySpan<byte> plain, int? level = null)
    {
        using PooledBufferWriter packed = new();
        codec.Compress(plain, packed, level);
        return packed.WrittenSpan.ToArray();
    }

    public static byte[] Unpack(this ICompressionCodec codec, ReadOnlySpan<byte> packed, int sizeMaxBytes = 64 << 20)
    {
        using PooledBufferWriter plain = new();
        codec.Decompress(packed, plain, sizeMaxBytes);
        return plain.WrittenSpan.ToArray();
    }
}
