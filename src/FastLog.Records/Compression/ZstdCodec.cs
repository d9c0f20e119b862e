using System.Buffers;
using System.IO.Compression;

namespace FastLog.Records;

/// <summary>
/// Zstandard frames. Written: one frame at level 3, zstd's and Kafka's default. Read by
/// streaming, so that neither a content size nor a window size in the input is taken on its word:
/// windows are allocated by zstd but touched only as output fills them.
/// </summary>
internal sealed class ZstdCodec : SequenceCodec
{
    private const int DefaultLevel = 3;

    // Kafka reads windows of up to 128 MiB.
    private const int WindowLogMax = 27;

    // Their memory lies outside of the heap. Two of each are kept for each CPU, and further threads keep none.
    private readonly IdleSlots<Encoder> _encoders = new(2 * Environment.ProcessorCount);
    private readonly IdleSlots<ZstandardDecoder> _decoders = new(2 * Environment.ProcessorCount);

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

    public override void Decompress(in ReadOnlySequence<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes)
    {
        var output = new BoundedOutput(destination, sizeMaxBytes);
        var decoder = _decoders.Take() ?? new ZstandardDecoder(WindowLogMax);
        var (status, isSound) = (OperationStatus.NeedMoreData, false);
        try
        {
            foreach (var segment in source)
            {
                status = Decompress(decoder, segment.Span, ref output, status);
            }

            isSound = status == OperationStatus.Done;
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            throw new RecordFormatException("A zstd frame needs a dictionary, or a window above 128 MiB.");
        }
        finally
        {
            // A decoder has touched as much of its window as it has written.
            if (!isSound || sizeMaxBytes - output.LeftBytes > Unpacking.KeptBytesMax || !_decoders.TryKeep(decoder))
            {
                decoder.Dispose();
            }
        }

        if (!isSound)
        {
            throw new RecordFormatException("A zstd frame is truncated.");
        }
    }

    private static OperationStatus Decompress(
        ZstandardDecoder decoder, ReadOnlySpan<byte> input, ref BoundedOutput output, OperationStatus status)
    {
        while (!input.IsEmpty || status == OperationStatus.DestinationTooSmall)
        {
            status = decoder.Decompress(input, output.GetSpan(), out var consumed, out var written);
            if (status == OperationStatus.InvalidData)
            {
                throw new RecordFormatException("A zstd frame is corrupt.");
            }

            if (status == OperationStatus.Done)
            {
                // Another frame may follow.
                decoder.Reset();
            }

            input = input[consumed..];
            output.Advance(written);
        }

        return status;
    }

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
