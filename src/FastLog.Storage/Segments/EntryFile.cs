using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// A file of fixed-size entries in rising order, the ground of both indexes. The newest entries wait in a small buffer
/// until the writer stores them, so an append costs no system call and the tail is looked up in memory; older ones are
/// read through the directory's <see cref="IndexCache"/>. Safe for one writer and many readers. Appends and reads from
/// memory take only the buffer's lock, which is never held across a call to the disk.
/// </summary>
public abstract class EntryFile
{
    private const int BufferBytes = 4096;
    private const int EntrySizeBytesMax = 16;

    private readonly Lock _fileLock = new();
    private readonly Lock _bufferLock = new();
    private readonly IFile _file;
    private readonly IndexCache _cache;
    private readonly int _entrySize;
    private long _cacheKey;
    private byte[]? _buffer;
    private int _stored = -1;
    private int _buffered;

    protected EntryFile(IFile file, IndexCache cache, int entrySize)
    {
        Invariant.Check(entrySize <= EntrySizeBytesMax, "index entries are small");
        _file = file;
        _cache = cache;
        _cacheKey = cache.NewKey();
        _entrySize = entrySize;
    }

    /// <summary>Decides on which side of a search an entry lies.</summary>
    protected interface IProbe
    {
        /// <summary>Whether the entry is at or below what is looked for. Monotonic over the file.</summary>
        bool IsAtOrBelow(ReadOnlySpan<byte> entry);
    }

    public int Count
    {
        get
        {
            lock (ReadLock)
                return CountLocked();
        }
    }

    /// <summary>Whether there is a buffer to be stored or released; does not touch the file.</summary>
    public bool HasBuffer
    {
        get
        {
            lock (_bufferLock)
                return _buffer is not null;
        }
    }

    /// <summary>Whether the buffer is worth a write.</summary>
    public bool HasManyBuffered => _buffered * _entrySize >= BufferBytes / 2;

    // The number of stored entries changes under both locks, so either one keeps it.
    private Lock ReadLock => DiskAccess.IsMemoryOnly ? _bufferLock : _fileLock;

    /// <summary>The file was just made, so nobody need open it to count its entries.</summary>
    public void NoteEmpty() => _stored = 0;

    /// <summary>For the writer, who asks with each append. It takes no lock once the entries are counted.</summary>
    public bool IsFull(int sizeBytesMax) =>
        ((_stored < 0 ? Count : _stored + _buffered) + 1L) * _entrySize > sizeBytesMax;

    protected void Append(ReadOnlySpan<byte> entry)
    {
        lock (_bufferLock)
        {
            _buffer ??= new byte[BufferBytes / _entrySize * _entrySize];
            if ((_buffered + 1) * _entrySize > _buffer.Length)
            {
                Array.Resize(ref _buffer, 2 * _buffer.Length);
            }

            entry.CopyTo(_buffer.AsSpan(_buffered * _entrySize, _entrySize));
            _buffered++;
        }
    }

    /// <summary>Reads one entry.</summary>
    protected void Read(int index, Span<byte> entry)
    {
        lock (ReadLock)
            ReadLocked(index, entry);
    }

    /// <summary>The last entry at or below, by binary search; -1 when there is none.</summary>
    protected int Floor<TProbe>(in TProbe probe, Span<byte> entry) where TProbe : struct, IProbe, allows ref struct
    {
        lock (ReadLock)
        {
            int low = 0;
            int high = CountLocked() - 1;
            while (low <= high)
            {
                int middle = low + (high - low) / 2;
                ReadLocked(middle, entry);
                if (probe.IsAtOrBelow(entry))
                    low = middle + 1;
                else
                    high = middle - 1;
            }
            if (high >= 0)
                ReadLocked(high, entry);
            return high;
        }
    }

    /// <summary>Keeps the entries at or below only.</summary>
    protected void TruncateAbove<TProbe>(in TProbe probe) where TProbe : struct, IProbe =>
        Truncate(Floor(probe, stackalloc byte[_entrySize]) + 1);

    /// <summary>Drops the zeros that preallocation left behind the last entry: no entry but the first can be zero.</summary>
    public void DropZeroTail() => TruncateAbove(new ByNotZero());

    public void Clear() => Truncate(0);

    /// <summary>Keeps the first entries only.</summary>
    public virtual void Truncate(int count)
    {
        lock (_fileLock)
        {
            _ = CountLocked();
            lock (_bufferLock)
            {
                _buffered = Math.Clamp(count - _stored, 0, _buffered);
                if (count < _stored)
                {
                    ForgetPages();
                    (_stored, _cacheKey) = (count, _cache.NewKey());
                }
            }
            if (_file.Length != (long)_stored * _entrySize)
                _file.Truncate((long)_stored * _entrySize);
        }
    }

    /// <summary>Hands the buffered entries to the file; with <paramref name="releaseBuffer"/> none will follow soon.</summary>
    public void Store(bool releaseBuffer)
    {
        lock (_fileLock)
        {
            // The buffer is emptied only after the write: a full disk leaves both as they were.
            if (_buffered > 0)
                _file.Write((long)(CountLocked() - _buffered) * _entrySize, _buffer.AsSpan(0, _buffered * _entrySize));
            lock (_bufferLock)
                (_stored, _buffered, _buffer) = (_stored + _buffered, 0, releaseBuffer ? null : _buffer);
        }
    }

    /// <summary>Hands the buffered entries to the file if they are many. For the writer.</summary>
    public void StoreIfMany()
    {
        if (HasManyBuffered)
        {
            Store(releaseBuffer: false);
        }
    }

    /// <summary>Makes stored entries survive a crash.</summary>
    public void FlushData() => _file.FlushData();

    /// <summary>Frees its pages in the cache. It needs no lock: a reader would only read them again.</summary>
    public void ForgetPages() => _cache.Forget(_cacheKey, (long)_stored * _entrySize);

    private void ReadLocked(int index, Span<byte> entry)
    {
        Invariant.Check(index >= 0 && index < CountLocked(), "an index entry is read that exists");
        if (index >= _stored)
        {
            lock (_bufferLock)
                _buffer.AsSpan((index - _stored) * _entrySize, _entrySize).CopyTo(entry);
            return;
        }
        _cache.Read(_file, _cacheKey, (long)_stored * _entrySize, (long)index * _entrySize, entry[.._entrySize]);
    }

    // The file is opened no sooner than somebody asks.
    private int CountLocked()
    {
        if (_stored < 0)
            _stored = checked((int)(_file.Length / _entrySize));
        return _stored + _buffered;
    }

    private readonly struct ByNotZero : IProbe
    {
        public bool IsAtOrBelow(ReadOnlySpan<byte> entry) => entry.ContainsAnyExcept((byte)0);
    }
}
