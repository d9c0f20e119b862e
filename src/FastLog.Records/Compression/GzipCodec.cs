using System.Buffers;
using System.IO.Compression;

namespace FastLog.Records;

/// <summary>RFC 1952 streams, by the runtime's own zlib. Written: one member, at level 6 unless another is asked for.
/// </summary>
internal sealed class GzipCodec() : SequenceCodec<GZipDecoder>("A gzip stream")
{
    private const int DefaultLevel = 6;

    public override CompressionType Type => CompressionType.Gzip;

    public override void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var output = destination.GetSpan(checked((int)GZipEncoder.GetMaxCompressedLength(source.Length)));
        var quality = level is >= 1 and <= 9 ? level.Value : DefaultLevel;
        var isPacked = GZipEncoder.TryCompress(source, output, out var written, quality);
        Invariant.Check(isPacked, "gzip packs anything into a buffer of the bound's size.");
        destination.Advance(written);
    }

    protected override GZipDecoder NewDecoder() => new();

    protected override OperationStatus Decode(
        GZipDecoder decoder, ReadOnlySpan<byte> input, Span<byte> output, out int consumed, out int written) =>
        decoder.Decompress(input, output, out consumed, out written);

    protected override void Reset(GZipDecoder decoder) => decoder.Reset();
}
