using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>
/// One file of a segment, opened when it is first touched and closed when <see cref="OpenSegmentFiles"/> asks for it.
/// Whoever touches it holds a reference to its <see cref="SegmentFile"/>, which keeps it open meanwhile.
/// </summary>
public sealed class LazyFile(SegmentFile owner, string suffix) : IFile
{
    private readonly Lock _syncing = new();
    private IFile? _file;
    private DiskException? _syncFailure;
    private int _syncsCount;
    private bool _isDirty;
    private bool _hasWrittenDirectly;

    public string Path => owner.PathOf(suffix);

    public SafeFileHandle? Handle => Opened.Handle;

    public long Length => Opened.Length;

    /// <summary>It was open before, so what was read of it then still counts.</summary>
    public bool WasOpened { get; private set; }

    public bool IsOpen => Volatile.Read(ref _file) is not null;

    /// <summary>Written to and not synced since.</summary>
    public bool IsDirty => Volatile.Read(ref _isDirty);

    private IFile Opened => Volatile.Read(ref _file) ?? Open() ?? throw new DiskException("open", Path, DiskException.NoSuchFile);

    public int Read(long position, Span<byte> buffer) => Opened.Read(position, buffer);

    public void Write(long position, ReadOnlySpan<byte> bytes)
    {
        IFile file = Opened;
        try
        {
            file.Write(position, bytes);
        }
        finally
        {
            NoteChanged();
        }
    }

    public void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        IFile file = Opened;
        try
        {
            file.Write(position, head, payload);
        }
        finally
        {
            NoteChanged();
        }
    }

    public void WriteDirect(long position, in ReadOnlySequence<byte> blocks, ReadOnlySpan<byte> lastBlocks)
    {
        IFile file = OpenForDirectWrite();
        try
        {
            file.WriteDirect(position, blocks, lastBlocks);
        }
        finally
        {
            NoteChanged();
        }
    }

    /// <summary>The open file, for a direct write after which the caller calls <see cref="NoteChanged"/>.</summary>
    public IFile OpenForDirectWrite()
    {
        IFile file = Opened;
        if (!_hasWrittenDirectly)
        {
            // Direct writes have a descriptor of their own.
            _hasWrittenDirectly = true;
            owner.NoteOpened();
        }
        return file;
    }

    /// <summary>
    /// Does nothing when the file was not touched, or was taken away: then nothing is left to sync. One at a time, and
    /// never again after one failed: the kernel tells of a failure once, and whoever asks next would hear that all is well.
    /// </summary>
    public void FlushData()
    {
        IFile? file = BeginSync();
        DiskException? failure = null;
        bool isDone = false;
        try
        {
            file?.FlushData();
            isDone = true;
        }
        catch (DiskException failed)
        {
            failure = failed;
            throw;
        }
        finally
        {
            EndSync(isDone, failure);
        }
    }

    /// <summary>Keeps other syncs out until this thread calls <see cref="EndSync"/>.</summary>
    /// <returns>The file that the caller is to sync; null when nothing is left to sync.</returns>
    /// <exception cref="DiskException">A sync has failed before.</exception>
    public IFile? BeginSync()
    {
        IFile? file = Volatile.Read(ref _file);
        if (file is null && IsDirty)
            file = Open();
        Interlocked.Increment(ref _syncsCount);
        _syncing.Enter();
        if (Volatile.Read(ref _syncFailure) is not null)
        {
            EndSync(isDone: false, failure: null);
            ThrowIfSyncFailed();
        }
        // Before the sync: what is written while it runs may not be covered by it.
        Volatile.Write(ref _isDirty, false);
        return file;
    }

    /// <summary>Ends a sync that has succeeded, has failed, or was not tried because another file had failed.</summary>
    public void EndSync(bool isDone, DiskException? failure)
    {
        if (failure is not null)
            NoteSyncFailed(failure);
        else if (!isDone)
            NoteChanged();
        _syncing.Exit();
        Interlocked.Decrement(ref _syncsCount);
    }

    /// <summary>Never throws: a failure is kept for the next sync. Does nothing while a sync runs, which could miss it.</summary>
    public void StartFlush()
    {
        if (!_syncing.TryEnter())
            return;
        try
        {
            Volatile.Read(ref _file)?.StartFlush();
        }
        catch (DiskException failed)
        {
            NoteSyncFailed(failed);
        }
        finally
        {
            _syncing.Exit();
        }
    }

    /// <summary>
    /// Never beside a sync: the kernel would tell only one of the two of a failure. Does nothing while one runs or waits.
    /// </summary>
    public void WriteBack(long position, long sizeInBytes)
    {
        if (Volatile.Read(ref _syncsCount) > 0)
            return;
        lock (_syncing)
        {
            try
            {
                Volatile.Read(ref _file)?.WriteBack(position, sizeInBytes);
            }
            catch (DiskException failed)
            {
                NoteSyncFailed(failed);
                throw;
            }
        }
    }

    /// <summary>Bytes that were accepted did not reach the disk: no sync of this file succeeds any more.</summary>
    public void NoteSyncFailed(DiskException failure)
    {
        Volatile.Write(ref _syncFailure, failure);
        NoteChanged();
    }

    /// <summary>What is read of a file whose sync failed may not be what was written: the kernel may have dropped it.</summary>
    /// <exception cref="DiskException">A sync failed, now or earlier.</exception>
    public void ThrowIfSyncFailed()
    {
        if (Volatile.Read(ref _syncFailure) is { } failure)
            throw new DiskException(failure.Operation, failure.Path, failure.ErrorNumber, failure);
    }

    public void Truncate(long length)
    {
        IFile file = Opened;
        try
        {
            file.Truncate(length);
        }
        finally
        {
            NoteChanged();
        }
    }

    public void Uncache(long position, long length) => Volatile.Read(ref _file)?.Uncache(position, length);

    public void Allocate(long length) => Opened.Allocate(length);

    public bool TryReserve(long position, long sizeInBytes) => Opened.TryReserve(position, sizeInBytes);

    /// <summary>
    /// To be called before the file is extended. If another program has truncated it, the kernel fills the gap with zeros,
    /// and the length no longer shows the loss.
    /// </summary>
    public bool ReportIfShorterThan(long expectedBytes)
    {
        long foundBytes = Length;
        if (foundBytes < expectedBytes)
            owner.ReportTruncated((int)foundBytes);
        return foundBytes < expectedBytes;
    }

    /// <summary>Makes sure that the file is open, as long as the caller's reference lasts.</summary>
    public void EnsureOpen() => _ = Opened;

    /// <summary>For a file just made, which is open already.</summary>
    public void Adopt(IFile file)
    {
        Volatile.Write(ref _file, file);
        owner.NoteOpened();
    }

    /// <summary>Closes it; the next touch opens it again.</summary>
    public void Dispose()
    {
        Interlocked.Exchange(ref _file, null)?.Dispose();
        _hasWrittenDirectly = false;
    }

    // After the change: a sync that began before the change was made does not cover it, but would take the mark away.
    // Whoever makes it keeps the file open meanwhile.
    public void NoteChanged() => Volatile.Write(ref _isDirty, true);

    private IFile? Open()
    {
        owner.BeforeLock();
        lock (owner.OpenLock)
        {
            if (_file is not null || owner.IsRetired)
                return _file;
            Volatile.Write(ref _file, owner.OpenFile(this));
            WasOpened = true;
        }
        owner.NoteOpened();
        return _file;
    }
}
