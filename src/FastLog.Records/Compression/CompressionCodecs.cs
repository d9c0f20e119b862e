using System.Diagnostics.CodeAnalysis;

namespace FastLog.Records;

/// <summary>All codecs, by type. They work on every machine, and lz4 faster where its native library is.</summary>
public static class CompressionCodecs
{
    // A library is looked for at the first batch in need of it: each takes memory and start-up time.
    private static readonly Lazy<ICompressionCodec>[] ByType =
    [
        new(new NoneCodec()),
        new(new GzipCodec()),
        new(new SnappyCodec()),
        new(() => Lz4Native.IsFound ? new Lz4Codec<Lz4Native>() : new Lz4Codec<Lz4Managed>()),
        new(new ZstdCodec()),
    ];

    /// <summary>Every codec, in the order of their types.</summary>
    public static IReadOnlyList<ICompressionCodec> All => Array.ConvertAll(ByType, codec => codec.Value);

    /// <summary>The codec of <paramref name="type"/>; <see cref="ArgumentOutOfRangeException"/> for a type that is not assigned.</summary>
    public static ICompressionCodec For(CompressionType type) =>
        TryGet(type, out ICompressionCodec? codec)
            ? codec
            : throw new ArgumentOutOfRangeException(nameof(type), type, "This compression type is unknown.");

    /// <summary>The codec of <paramref name="type"/>; false for a type that is not assigned.</summary>
    public static bool TryGet(CompressionType type, [NotNullWhen(true)] out ICompressionCodec? codec)
    {
        int index = (int)type;
        codec = index < ByType.Length ? ByType[index].Value : null;
        return codec is not null;
    }
}
