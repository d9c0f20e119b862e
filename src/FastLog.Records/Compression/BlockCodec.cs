using System.Buffers;

namespace FastLog.Records;

/// <summary>
/// What codecs of whole blocks have in common: blocks refer to bytes anywhere within them, so input in several segments
/// is first copied into one, which costs less than decoding over borders.
/// </summary>
internal abstract class BlockCodec : ICompressionCodec
{
    public abstract CompressionType Type { get; }

    public abstract void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null);

    public void Decompress(in ReadOnlySequence<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes) =>
        Decompress(source, destination, sizeMaxBytes, isProduced: false);

    public void DecompressProduced(
        in ReadOnlySequence<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes) =>
        Decompress(source, destination, sizeMaxBytes, isProduced: true);

    public void Decompress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes)
    {
        BoundedOutput output = new(destination, sizeMaxBytes);
        Decompress(source, ref output, isProduced: false);
    }

    /// <summary>Unpacks all blocks; of what a producer sent only what Kafka's own reader takes.</summary>
    protected abstract void Decompress(ReadOnlySpan<byte> source, ref BoundedOutput output, bool isProduced);

    private void Decompress(
        in ReadOnlySequence<byte> source, IBufferWriter<byte> destination, int sizeMaxBytes, bool isProduced)
    {
        BoundedOutput output = new(destination, sizeMaxBytes);
        if (source.IsSingleSegment)
        {
            Decompress(source.FirstSpan, ref output, isProduced);
            return;
        }

        var length = checked((int)source.Length);
        using var scratch = ScratchBuffer.Borrow();
        using var large = length > Unpacking.CommonBytesMax ? NativeBufferWriter.Rent(length) : null;
        var joined = (large is null ? scratch.Writer.GetSpan(length) : large.GetSpan(length))[..length];
        source.CopyTo(joined);
        Decompress(joined, ref output, isProduced);
    }
}
