using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using FastLog.Platform;
using FastLog.Storage.Disk;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>A file of the kernel. Thread-safe as the kernel is: positions are given, nothing is shared.</summary>
internal sealed unsafe class PosixFile(string path, SafeFileHandle handle) : IFile
{
    private const long SpareBytesMin = 128 * 1024 * 1024;

    // The handles of one gathered write are pinned for its duration; one array a thread, never shared.
    [ThreadStatic]
    private static MemoryHandle[]? _pins;

    // A second descriptor of the file, made for the first direct write; invalid where there are none.
    private SafeFileHandle? _direct;

    private ReadAheadWindow _window;

    public string Path => path;

    public SafeFileHandle? Handle => handle;

    /// <summary>The descriptor for direct writes; invalid where there are none. For the one who writes.</summary>
    public SafeFileHandle DirectHandle => _direct ??= OpenDirect();

    // Not fstat: once the times of a file were asked for, Linux writes its inode again with the next append.
    public long Length => Libc.Seek(handle, 0, Libc.FromEnd) is >= 0 and var length
        ? length
        : throw new DiskException("lseek", path, Marshal.GetLastPInvokeError());

    public int Read(long position, Span<byte> buffer)
    {
        var (end, isBesideCommits) = (position + buffer.Length, DiskAccess.IsBesideCommits);
        var ahead = _window.Next(position, end, isBesideCommits);
        if (ahead.Start < ahead.End && (!isBesideCommits || Lacks(position, end)))
            FilePages.Request(handle, ahead.Start, ahead.End);
        return ReadRange(position, buffer);
    }

    private bool Lacks(long start, long end) =>
        FilePages.ArePresent(handle, start, end) != true && MissingPages.FindFirst(handle, start, end) < end;

    private int ReadRange(long position, Span<byte> buffer)
    {
        int total = 0;
        while (total < buffer.Length)
        {
            nint read;
            fixed (byte* start = buffer[total..])
            {
                read = Libc.Read(handle, start, (nuint)(buffer.Length - total), position + total);
            }
            if (read == 0)
                break;
            if (read > 0)
                total += (int)read;
            else
                ThrowUnlessInterrupted("pread");
        }
        return total;
    }

    bool IFile.TryReadCached(long position, Span<byte> buffer, out int read)
    {
        read = FilePages.ReadCached(handle, position, buffer);

        // tmpfs and some others cannot tell. Callers ask only for bytes that they expect in memory.
        if (read == FilePages.Unsupported)
        {
            read = ReadRange(position, buffer);
        }

        return read == buffer.Length;
    }

    public void Write(long position, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            nint written;
            fixed (byte* start = bytes)
            {
                written = Libc.Write(handle, start, (nuint)bytes.Length, position);
            }
            if (written < 0)
            {
                ThrowUnlessInterrupted("pwrite");
                continue;
            }
            position += written;
            bytes = bytes[(int)written..];
        }
    }

    public void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload) =>
        WriteAll(handle, position, head, payload, default);

    private void WriteAll(
        SafeFileHandle file, long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, ReadOnlySpan<byte> tail)
    {
        _pins ??= new MemoryHandle[16];
        SequencePosition next = payload.Start;
        fixed (byte* headStart = head, tailStart = tail)
        {
            Libc.IoVector first = new() { Base = headStart, Length = (nuint)head.Length };
            Libc.IoVector last = new() { Base = tailStart, Length = (nuint)tail.Length };
            for (bool more = true; more; first = default)
                position += WriteOnce(file, position, first, payload, last, ref next, out more);
        }
    }

    /// <summary>Pins and writes as many segments as one system call takes; moves <paramref name="next"/> past them.</summary>
    [SkipLocalsInit]
    private long WriteOnce(
        SafeFileHandle file,
        long position,
        Libc.IoVector head,
        in ReadOnlySequence<byte> payload,
        Libc.IoVector tail,
        ref SequencePosition next,
        out bool more)
    {
        Libc.IoVector* vectors = stackalloc Libc.IoVector[Libc.IovMax];
        int count = 0;
        int pinned = 0;
        long total = (long)head.Length;
        if (head.Length > 0)
            vectors[count++] = head;
        try
        {
            more = true;
            while (count < Libc.IovMax && (more = payload.TryGet(ref next, out ReadOnlyMemory<byte> segment)))
            {
                if (segment.IsEmpty)
                    continue;
                if (pinned == _pins!.Length)
                    Array.Resize(ref _pins, 4 * pinned);
                _pins[pinned] = segment.Pin();
                vectors[count++] = new Libc.IoVector { Base = _pins[pinned++].Pointer, Length = (nuint)segment.Length };
                total += segment.Length;
            }
            if (!more && tail.Length > 0)
            {
                vectors[count++] = tail;
                total += (long)tail.Length;
            }
            WriteVectors(file, position, vectors, count, total);
            return total;
        }
        finally
        {
            for (int i = 0; i < pinned; i++)
            {
                _pins![i].Dispose();
                _pins[i] = default;
            }
        }
    }

    private void WriteVectors(SafeFileHandle file, long position, Libc.IoVector* vectors, int count, long total)
    {
        while (total > 0)
        {
            nint written = Libc.WriteGathered(file, vectors, count, position);
            if (written < 0)
            {
                ThrowUnlessInterrupted("pwritev");
                continue;
            }
            position += written;
            total -= written;
            GatheredWrite.Advance(ref vectors, ref count, (nuint)written);
        }
    }

    public void WriteDirect(long position, in ReadOnlySequence<byte> blocks, ReadOnlySpan<byte> lastBlocks)
    {
        _direct ??= OpenDirect();
        try
        {
            WriteAll(_direct.IsInvalid ? handle : _direct, position, default, blocks, lastBlocks);
        }
        catch (DiskException refusal) when (refusal.ErrorNumber == Libc.InvalidArgument && !_direct.IsInvalid)
        {
            // These are no whole blocks of this disk, and later ones will not be either.
            _direct.Dispose();
            _direct = new SafeFileHandle(-1, ownsHandle: false);
            WriteAll(handle, position, default, blocks, lastBlocks);
        }
    }

    /// <summary>
    /// Sets the length ahead of an asynchronous write, because ext4 waits for a write that makes its file longer. It
    /// goes no further than that write, so other programs find zeros there only for a moment. Recovery cuts them off.
    /// </summary>
    public bool TryExtendTo(long length) =>
        Libc.Seek(handle, 0, Libc.FromEnd) is >= 0 and var found
        && (found >= length || Libc.Truncate(handle, length) == 0);

    public void FlushData()
    {
        // EINTR before anything was started is the one outcome of fdatasync that is not final.
        while (Libc.SyncData(handle) != 0)
            ThrowUnlessInterrupted("fdatasync");
    }

    public void StartFlush() => TryStartWriting(position: 0, sizeInBytes: 0);

    // The wait has a call of its own: it takes a failure away from the next sync, so none of its errors may be ignored.
    public void WriteBack(long position, long sizeInBytes)
    {
        if (TryStartWriting(position, sizeInBytes) && Libc.SyncRange(handle, position, sizeInBytes, Libc.WaitForWrites) != 0)
            throw new DiskException("sync_file_range", path, Marshal.GetLastPInvokeError());
    }

    // A file system that cannot begin the writes may drop the pages and tell only here. A kernel or a sandbox that lacks
    // the call has done nothing.
    private bool TryStartWriting(long position, long sizeInBytes)
    {
        if (Libc.SyncRange(handle, position, sizeInBytes, Libc.StartWriting) == 0)
            return true;
        if (Marshal.GetLastPInvokeError()
            is not (Libc.NoSuchCall or Libc.NotPermitted or Libc.InvalidArgument or Libc.OperationNotSupported))
        {
            ThrowUnlessInterrupted("sync_file_range");
        }
        return false;
    }

    public void Truncate(long length)
    {
        while (Libc.Truncate(handle, length) != 0)
            ThrowUnlessInterrupted("ftruncate");
    }

    public void Allocate(long length)
    {
        while (Libc.Allocate(handle, Libc.KeepSize, 0, length) != 0)
        {
            if (Marshal.GetLastPInvokeError() == Libc.OperationNotSupported)
                return;
            ThrowUnlessInterrupted("fallocate");
        }
    }

    // File systems that copy on write (btrfs, ZFS) accept fallocate and may still run out of space in the range. And the
    // last free bytes of a disk are for records, not for reservations.
    public bool TryReserve(long position, long sizeInBytes) =>
        Environment.Is64BitProcess
        && Libc.DescribeFileSystem(handle, out Libc.FileSystemFacts facts) == 0
        && facts.Kind is Libc.Ext4 or Libc.Xfs or Libc.Tmpfs
        && facts.AvailableBlocks * facts.BlockBytes - sizeInBytes >= SpareBytesMin
        && Libc.Allocate(handle, Libc.KeepSize, position, sizeInBytes) == 0;

    // A hint: whatever it answers, nothing has changed for whoever reads.
    public void Uncache(long position, long length) => _ = Libc.Advise(handle, position, length, Libc.NotNeeded);

    public bool MayBeCached(long position, long length) =>
        length > 0 && !MissingPages.AreAll(handle, position, position + length);

    public void Dispose()
    {
        _direct?.Dispose();
        handle.Dispose();
    }

    // By its descriptor, since the name may be another file's by now.
    private SafeFileHandle OpenDirect() => new(
        Libc.DirectWriteFlags is { } flags && !handle.IsClosed
            ? Libc.Open($"/proc/self/fd/{handle.DangerousGetHandle()}", flags, 0)
            : -1,
        ownsHandle: true);

    private void ThrowUnlessInterrupted(string operation)
    {
        int error = Marshal.GetLastPInvokeError();
        if (error != Libc.Interrupted)
            throw new DiskException(operation, path, error);
    }
}
