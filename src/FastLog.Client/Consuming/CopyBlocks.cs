namespace FastLog.Client.Consuming;

/// <summary>Copies small keys and values into arrays that they share, which is cheaper than an array for each. A block
/// is never used again, and is small because a record that is kept holds all of it.</summary>
internal sealed class CopyBlocks
{
    private const int BlockBytes = 4096;
    private const int SharedBytesMax = BlockBytes / 8;

    private byte[] _block = [];
    private int _usedBytes;

    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > SharedBytesMax)
        {
            return bytes.ToArray();
        }

        if (bytes.Length > _block.Length - _usedBytes)
        {
            (_block, _usedBytes) = (new byte[BlockBytes], 0);
        }

        var copy = _block.AsMemory(_usedBytes, bytes.Length);
        bytes.CopyTo(copy.Span);
        _usedBytes += bytes.Length;
        return copy;
    }
}
