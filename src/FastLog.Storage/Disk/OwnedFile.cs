using System.Buffers;
using FastLog.Platform;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>A file of an <see cref="OwnedFileSystem"/>. Any thread may read what the page cache has of it.</summary>
internal sealed class OwnedFile(IFile file, DiskExecutor disk) : IFile
{
    public string Path => file.Path;

    public SafeFileHandle? Handle => file.Handle;

    public long Length => For("lseek").Length;

    public int Read(long position, Span<byte> buffer) =>
        DiskAccess.IsMemoryOnly && file.TryReadCached(position, buffer, out var readBytes)
            ? readBytes
            : For("pread").Read(position, buffer);

    public void Write(long position, ReadOnlySpan<byte> bytes) => For("pwrite").Write(position, bytes);

    public void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload) =>
        For("pwritev").Write(position, head, payload);

    public void WriteDirect(long position, in ReadOnlySequence<byte> blocks, ReadOnlySpan<byte> lastBlocks) =>
        For("pwritev").WriteDirect(position, blocks, lastBlocks);

    public void FlushData() => For("fdatasync").FlushData();

    public void StartFlush() => For("sync_file_range").StartFlush();

    public void WriteBack(long position, long sizeInBytes) => For("sync_file_range").WriteBack(position, sizeInBytes);

    public void Truncate(long length) => For("ftruncate").Truncate(length);

    public void Uncache(long position, long length) => For("fadvise").Uncache(position, length);

    public bool MayBeCached(long position, long length) => For("mincore").MayBeCached(position, length);

    public void Allocate(long length) => For("fallocate").Allocate(length);

    public bool TryReserve(long position, long sizeInBytes) => For("fallocate").TryReserve(position, sizeInBytes);

    public void Dispose() => For("close").Dispose();

    /// <summary>The file itself, for a call that may wait for the disk.</summary>
    public IFile For(string call)
    {
        DiskAccess.BeforeWait(disk, call, file.Path);
        return file;
    }
}
