using System.Buffers;

namespace FastLog.Storage;

/// <summary>
/// One open file. Positions are absolute, so reads and one writer may run side by side. Every failure is a
/// <see cref="DiskException"/>; after one in a write, any part of the bytes may be in the file.
/// </summary>
public interface IFile : IReadableFile, IDisposable
{
    /// <summary>What <see cref="WriteDirect"/> needs position, length and address to be multiples of.</summary>
    const int BlockBytes = 4096;

    /// <summary>Length in bytes now.</summary>
    long Length { get; }

    /// <summary>Writes all the bytes at a position.</summary>
    void Write(long position, ReadOnlySpan<byte> bytes);

    /// <summary>Writes the head and then the payload's segments as they lie, gathered, at a position.</summary>
    void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload);

    /// <summary>
    /// Writes bytes that will not be read soon and then the last ones, past the page cache where they are whole blocks and
    /// the disk allows it. They need <see cref="FlushData"/> like all others. Nobody else may write meanwhile.
    /// </summary>
    void WriteDirect(long position, in ReadOnlySequence<byte> blocks, ReadOnlySpan<byte> lastBlocks)
    {
        if (!blocks.IsEmpty)
            Write(position, default, blocks);
        Write(position + blocks.Length, lastBlocks);
    }

    /// <summary>Makes the written bytes and the length survive a crash (fdatasync). Never call it again after it failed.</summary>
    void FlushData();

    /// <summary>Begins what <see cref="FlushData"/> finishes. It promises nothing, and its failure is as final as that of a sync.</summary>
    void StartFlush()
    {
    }

    /// <summary>Like <see cref="StartFlush"/> for a range, but waits for the writes that it has started.</summary>
    void WriteBack(long position, long sizeInBytes)
    {
    }

    /// <summary>Cuts or extends (with zeros) the file.</summary>
    void Truncate(long length);

    /// <summary>Drops synced bytes from the page cache; a length of 0 means all up to the end.</summary>
    void Uncache(long position, long length)
    {
    }

    /// <summary>Whether the page cache may hold some of a range. A file that cannot drop pages says no.</summary>
    bool MayBeCached(long position, long length) => false;

    /// <summary>Reserves space up to a length without changing the length; does nothing where the disk cannot.</summary>
    void Allocate(long length);

    /// <summary>
    /// Reserves a range without changing the length, so that no write to it fails for lack of space; false when the disk
    /// is full or cannot promise that. <see cref="Truncate"/> gives back what lies behind the length.
    /// </summary>
    bool TryReserve(long position, long sizeInBytes) => false;

    /// <summary>Reads without waiting for the disk; false when the page cache lacks some of the bytes. A file that
    /// cannot tell just reads.</summary>
    bool TryReadCached(long position, Span<byte> buffer, out int read)
    {
        read = Read(position, buffer);
        return true;
    }
}
