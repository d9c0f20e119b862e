using System.Buffers;
using System.IO.Compression;

namespace FastLog.Records;

/// <summary>RFC 1952 streams, by the runtime's own zlib. Written: one member, at level 6 unless another is asked for.
/// </summary>
internal sealed class GzipCodec() : SequenceCodec<GZipDecoder>("A gzip stream")
{
    private const int DefaultLevel = 6;
    private const int PieceBytesMin = 4096;

    public override CompressionType Type => CompressionType.Gzip;

    public override void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null)
    {
        ArgumentNullException.ThrowIfNull(destination);
        using var encoder = new GZipEncoder(level is >= 1 and <= 9 ? level.Value : DefaultLevel);

        // Piece by piece, because a producer's batch keeps the room that it has once asked for.
        OperationStatus status;
        do
        {
            var output = destination.GetSpan(PieceBytesMin);
            status = encoder.Compress(source, output, out var consumed, out var written, isFinalBlock: true);
            source = source[consumed..];
            destination.Advance(written);
        }
        while (status == OperationStatus.DestinationTooSmall);

        Invariant.Check(status == OperationStatus.Done, "gzip packs any bytes.");
    }

    protected override GZipDecoder NewDecoder() => new();

    protected override OperationStatus Decode(
        GZipDecoder decoder, ReadOnlySpan<byte> input, Span<byte> output, out int consumed, out int written) =>
        decoder.Decompress(input, output, out consumed, out written);

    protected override void Reset(GZipDecoder decoder) => decoder.Reset();
}
