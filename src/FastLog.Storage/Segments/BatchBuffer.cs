using System.Buffers;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// The walk of those who need the records too: bytes are read ahead into a pooled buffer, and whole batches are taken
/// from its front. A field of its reader, which must not copy it.
/// </summary>
internal struct BatchBuffer : IDisposable
{
    private byte[]? _bytes;

    /// <summary>What was read and not taken yet.</summary>
    public ReadOnlyMemory<byte> Ahead { get; set; }

    /// <summary>The batch that was taken last, valid until room is made.</summary>
    public ReadOnlyMemory<byte> Batch { get; private set; }

    /// <summary>Gives the whole buffer, grown if need be, with what is ahead at its front.</summary>
    public Memory<byte> MakeRoom(int bytesMin)
    {
        var (bytes, ahead) = (_bytes?.Length >= bytesMin ? _bytes : ArrayPool<byte>.Shared.Rent(bytesMin), Ahead);
        ahead.CopyTo(bytes);
        if (bytes != _bytes)
        {
            Dispose();
        }

        (_bytes, Ahead) = (bytes, bytes.AsMemory(0, ahead.Length));
        return bytes;
    }

    /// <summary>False unless a whole batch with a valid CRC is ahead.</summary>
    public bool TryTake(out RecordBatchHeader header)
    {
        var bytes = Ahead.Span;
        if (!BatchScanner.TryReadHeader(bytes, bytes.Length, out header) || !new RecordBatchView(bytes).IsCrcValid)
        {
            return false;
        }

        Batch = Ahead[..(int)header.TotalSizeInBytes];
        Ahead = Ahead[Batch.Length..];
        return true;
    }

    public void Dispose()
    {
        if (_bytes is not null)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        this = default;
    }
}
