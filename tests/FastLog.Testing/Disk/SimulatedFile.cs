using System.Buffers;
using FastLog.Storage;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Testing.Disk;

/// <summary>An open file of the simulation; useless after a crash, as a dead process's are.</summary>
internal sealed class SimulatedFile(SimulatedFileSystem files, SimulatedInode inode, string path) : IFile
{
    private readonly int _boot = files.Boot;
    private int _reportedFailuresCount = inode.FailedSyncsCount;
    private bool _isClosed;

    public string Path => path;

    public SafeFileHandle? Handle => null;

    public long Length
    {
        get
        {
            files.OnCall?.Invoke("stat", path);
            lock (files.Gate)
            {
                CheckOpen();
                return inode.Length;
            }
        }
    }

    public int Read(long position, Span<byte> buffer)
    {
        files.OnCall?.Invoke("pread", path);
        var read = Copy(position, buffer);
        files.OnRead?.Invoke(path, position, read);
        return read;
    }

    bool IFile.TryReadCached(long position, Span<byte> buffer, out int read)
    {
        var isCached = files.MissesCache?.Invoke(path) != true;
        read = isCached ? Copy(position, buffer) : 0;
        return isCached;
    }

    public void Write(long position, ReadOnlySpan<byte> bytes) => Write(position, bytes, ReadOnlySequence<byte>.Empty);

    public void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        files.OnCall?.Invoke("pwrite", path);
        var bytes = new byte[head.Length + payload.Length];
        head.CopyTo(bytes);
        payload.CopyTo(bytes.AsSpan(head.Length));
        lock (files.Gate)
        {
            CheckOpen();
            var growthBytes = position + bytes.Length - inode.UsedBytes;
            var written = files.StepWrite(path, position, bytes.Length, growthBytes, out var failure);
            if (written < bytes.Length
                && position + bytes.Length <= inode.Length
                && path.EndsWith(".log", StringComparison.Ordinal))
            {
                written = Math.Min(written, bytes.Length - files.CutOverZerosBytesMin);
            }

            if (written > 0)
            {
                inode.Write(position, bytes.AsSpan(0, written));
                files.WrittenBytes += written;
            }

            if (failure is not null)
            {
                throw failure;
            }

            files.OnWritten?.Invoke(path, bytes);
        }
    }

    public void Uncache(long position, long length)
    {
        files.OnCall?.Invoke("fadvise", path);
        files.OnUncache?.Invoke(position, length);
        lock (files.Gate)
        {
            if (length == 0 || !files.HasHugeFolios)
            {
                inode.Uncache(position, length == 0 ? long.MaxValue : position + length);
            }
        }
    }

    public bool MayBeCached(long position, long length) => files.HasHugeFolios;

    // A hint is no step of the machine. One that fails is not repeated by the next sync, as in the kernel.
    public void StartFlush()
    {
        files.OnCall?.Invoke("sync_file_range", path);
        if (files.StartFault?.Invoke(path) is { } error and not 0)
        {
            throw new DiskException("sync_file_range", path, error);
        }
    }

    // Nothing becomes durable by it, and a crash keeps any of the unsynced sectors anyway.
    public void WriteBack(long position, long sizeInBytes)
    {
        files.OnWriteBack?.Invoke(position, sizeInBytes);
        StartFlush();
    }

    public void FlushData()
    {
        files.OnCall?.Invoke("fdatasync", path);
        files.OnSyncing?.Invoke(path);
        lock (files.Gate)
        {
            CheckOpen();
            try
            {
                files.Step("fdatasync", path);
            }
            catch (DiskException)
            {
                inode.FailSync();
                _reportedFailuresCount = inode.FailedSyncsCount;
                throw;
            }

            // As in Linux, each descriptor that was open hears once of a failed sync.
            if (_reportedFailuresCount != inode.FailedSyncsCount)
            {
                _reportedFailuresCount = inode.FailedSyncsCount;
                throw new DiskException("fdatasync", path, DiskException.InputOutputError);
            }

            if (!files.SkipsSync)
            {
                inode.Sync();
            }
        }

        files.OnSynced?.Invoke();
    }

    public void Truncate(long length)
    {
        files.OnCall?.Invoke("ftruncate", path);
        lock (files.Gate)
        {
            CheckOpen();
            if (length == inode.Length && length >= inode.ReservedBytes)
            {
                return;
            }

            files.Step("ftruncate", path);
            inode.Truncate(length);
        }
    }

    public void Allocate(long length)
    {
        files.OnCall?.Invoke("fallocate", path);
        lock (files.Gate)
        {
            CheckOpen();
            if (length <= inode.UsedBytes)
            {
                return;
            }

            files.StepAllocate(path, length - inode.UsedBytes);
            inode.ReservedBytes = length;
        }
    }

    public bool TryReserve(long position, long sizeInBytes)
    {
        try
        {
            Allocate(position + sizeInBytes);
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        files.OnCall?.Invoke("close", path);
        lock (files.Gate)
        {
            if (!_isClosed && _boot == files.Boot)
            {
                files.OpenFilesCount--;
            }

            _isClosed = true;
        }
    }

    private int Copy(long position, Span<byte> buffer)
    {
        lock (files.Gate)
        {
            CheckOpen();
            files.Step("pread", path);
            return inode.UnreadablePosition >= position && inode.UnreadablePosition < position + buffer.Length
                ? throw new DiskException("pread", path, DiskException.InputOutputError)
                : inode.Read(position, buffer);
        }
    }

    private void CheckOpen()
    {
        if (_boot != files.Boot)
        {
            throw new SimulatedCrashException();
        }

        ObjectDisposedException.ThrowIf(_isClosed, this);
    }
}
