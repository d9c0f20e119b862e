namespace FastLog.Storage;

/// <summary>The memory in which a log directory keeps its lookback.</summary>
public interface IPageSource
{
    /// <summary>A piece of the memory. Each is asked for once.</summary>
    Memory<byte> PieceAt(long position, int sizeInBytes);

    /// <summary>Drops what a piece holds, and has the kernel provide all of its memory now.</summary>
    void Renew(Memory<byte> piece);

    /// <summary>Lets the kernel take pages, which then read as zeros. Writing to a page takes the offer back.</summary>
    void Offer(Memory<byte> piece);
}
