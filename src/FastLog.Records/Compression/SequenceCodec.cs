using System.Buffers;

namespace FastLog.Records;

/// <summary>
/// What gzip and zstd have in common: a decoder of the runtime takes the input piece by piece, and several frames in a
/// row are read as one. So no size in the input is taken on its word.
/// </summary>
/// <param name="frameName">Begins the messages, such as "A zstd frame".</param>
internal abstract class SequenceCodec<TDecoder>(string frameName) : ICompressionCodec
    where TDecoder : class, IDisposable
{
    // Their memory lies outside of the heap. Two are kept for each CPU, and further threads keep none.
    private readonly IdleSlots<TDecoder> _decoders = new(2 * Environment.ProcessorCount);

    public abstract CompressionType Type { get; }

    public abstract void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null);

    public void Decompress(in ReadOnlySequence<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes)
    {
        var output = new BoundedOutput(destination, sizeMaxBytes);
        var decoder = _decoders.Take() ?? NewDecoder();
        var (status, isSound) = (OperationStatus.NeedMoreData, false);
        try
        {
            foreach (var segment in source)
            {
                status = DecodeAll(decoder, segment.Span, ref output, status);
            }

            isSound = status == OperationStatus.Done;
        }
        finally
        {
            // A decoder has touched as much of its window as it has written, and that of zstd may have 128 MiB.
            if (!isSound || sizeMaxBytes - output.LeftBytes > Unpacking.KeptBytesMax || !_decoders.TryKeep(decoder))
            {
                decoder.Dispose();
            }
        }

        if (!isSound)
        {
            throw new RecordFormatException($"{frameName} is truncated.");
        }
    }

    public unsafe void Decompress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes)
    {
        fixed (byte* start = source)
        {
            PinnedSpanMemory memory = PinnedSpanMemory.Borrow(start, source.Length);
            try
            {
                Decompress(memory.Sequence, destination, sizeMaxBytes);
            }
            finally
            {
                memory.Return();
            }
        }
    }

    protected abstract TDecoder NewDecoder();

    protected abstract OperationStatus Decode(
        TDecoder decoder, ReadOnlySpan<byte> input, Span<byte> output, out int consumed, out int written);

    protected abstract void Reset(TDecoder decoder);

    private OperationStatus DecodeAll(
        TDecoder decoder, ReadOnlySpan<byte> input, ref BoundedOutput output, OperationStatus status)
    {
        while (!input.IsEmpty || status == OperationStatus.DestinationTooSmall)
        {
            status = Decode(decoder, input, output.GetSpan(), out var consumed, out var written);
            if (status == OperationStatus.InvalidData)
            {
                throw new RecordFormatException($"{frameName} is corrupt.");
            }

            if (status == OperationStatus.Done)
            {
                // Another frame may follow.
                Reset(decoder);
            }

            input = input[consumed..];
            output.Advance(written);
        }

        return status;
    }
}
