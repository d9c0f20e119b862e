using System.Buffers;
using System.IO.Compression;

namespace FastLog.Records;

/// <summary>
/// Zstandard frames. Written: one frame at level 3, zstd's and Kafka's default. A window is allocated by zstd, but
/// touched only as output fills it.
/// </summary>
internal sealed class ZstdCodec() : SequenceCodec<ZstandardDecoder>("A zstd frame")
{
    private const int DefaultLevel = 3;

    // Kafka reads windows of up to 128 MiB.
    private const int WindowLogMax = 27;

    // Their memory lies outside of the heap. Two are kept for each CPU, and further threads keep none.
    private readonly IdleSlots<Encoder> _encoders = new(2 * Environment.ProcessorCount);

    public override CompressionType Type => CompressionType.Zstd;

    public override void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var output = destination.GetSpan(checked((int)ZstandardEncoder.GetMaxCompressedLength(source.Length)));
        var encoder = TakeEncoder(level ?? DefaultLevel);
        var status = encoder.Zstd.Compress(source, output, out _, out var written, isFinalBlock: true);
        encoder.Zstd.Reset();
        if (!_encoders.TryKeep(encoder))
        {
            encoder.Zstd.Dispose();
        }

        Invariant.Check(status == OperationStatus.Done, "zstd packs anything into a buffer of the bound's size.");
        destination.Advance(written);
    }

    protected override ZstandardDecoder NewDecoder() => new(WindowLogMax);

    protected override OperationStatus Decode(
        ZstandardDecoder decoder, ReadOnlySpan<byte> input, Span<byte> output, out int consumed, out int written)
    {
        try
        {
            return decoder.Decompress(input, output, out consumed, out written);
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            throw new RecordFormatException("A zstd frame needs a dictionary, or a window above 128 MiB.");
        }
    }

    protected override void Reset(ZstandardDecoder decoder) => decoder.Reset();

    private Encoder TakeEncoder(int level)
    {
        var idle = _encoders.Take();
        if (idle?.Level == level)
        {
            return idle;
        }

        idle?.Zstd.Dispose();
        return new(level, new ZstandardEncoder(level));
    }

    private sealed record Encoder(int Level, ZstandardEncoder Zstd);
}
