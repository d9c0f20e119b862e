using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Disk.Portable;

/// <summary>A file that gives up its handle while it is renamed, and opens the new name at the next call. One call runs
/// at a time.</summary>
internal sealed class PortableFile(
    PortableFileSystem files, string path, string location, FileAccess access, SafeFileHandle first) : IFile
{
    private readonly Lock _lock = new();
    private SafeFileHandle? _handle = first;
    private bool _isClosed;

    public string Path => path;

    /// <summary>None: whoever kept it would keep Windows from renaming the file's directory.</summary>
    public SafeFileHandle? Handle => null;

    /// <summary>Where the file lies now.</summary>
    public string Location { get; private set; } = location;

    public long Length => Run("stat", 0, static (handle, _) => RandomAccess.GetLength(handle));

    public int Read(long position, Span<byte> buffer) => Run("pread", buffer, (handle, bytes) =>
    {
        var total = 0;
        while (total < bytes.Length && RandomAccess.Read(handle, bytes[total..], position + total) is > 0 and var read)
        {
            total += read;
        }

        return total;
    });

    public void Write(long position, ReadOnlySpan<byte> bytes) => Run("pwrite", bytes, (handle, written) =>
    {
        RandomAccess.Write(handle, written, position);
        return true;
    });

    public void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        Write(position, head);
        position += head.Length;
        foreach (var segment in payload)
        {
            Write(position, segment.Span);
            position += segment.Length;
        }
    }

    public void FlushData() => Run("fsync", files.SkipsSyncs, static (handle, skips) =>
    {
        if (!skips)
        {
            RandomAccess.FlushToDisk(handle);
        }

        return true;
    });

    public void Truncate(long length) => Run("ftruncate", length, static (handle, newLength) =>
    {
        RandomAccess.SetLength(handle, newLength);
        return true;
    });

    // .NET reserves space only for a file that it makes.
    public void Allocate(long length)
    {
    }

    /// <summary>Closes the handle, and has calls wait until the same thread calls <see cref="Resume"/>.</summary>
    public void Pause()
    {
        _lock.Enter();
        CloseHandle();
    }

    /// <summary>Lets calls go on, with the file that lies there.</summary>
    public void Resume(string newLocation)
    {
        Location = newLocation;
        _lock.Exit();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            CloseHandle();
        }

        files.Forget(this);
    }

    private void CloseHandle()
    {
        _handle?.Dispose();
        _handle = null;
    }

    private TResult Run<TState, TResult>(string operation, TState state, Func<SafeFileHandle, TState, TResult> call)
        where TState : allows ref struct
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            try
            {
                return call(_handle ??= files.OpenHandle(Location, FileMode.Open, access), state);
            }
            catch (Exception failure) when (HostErrors.Includes(failure))
            {
                throw HostErrors.Of(operation, path, failure);
            }
        }
    }
}
