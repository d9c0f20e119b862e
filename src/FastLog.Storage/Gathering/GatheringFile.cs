using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Gathering;

/// <summary>
/// A segment's log file, whose end may still be in memory. Reads see all of it, and a sync writes it out first.
/// <para>Space is reserved before bytes are gathered, so a full disk refuses an append and never a write-out. A
/// write-out that fails all the same is as final as a failed sync.</para>
/// <para>Concurrency: one thread at a time appends or truncates. Syncs and reads may run beside it.</para>
/// </summary>
internal sealed class GatheringFile(LazyFile file) : IReadableFile, IDisposable
{
    private const int BlockBytes = IFile.BlockBytes;
    private const int ReserveBytesMin = 256 * 1024;
    private const int ReserveBytesMax = 16 * 1024 * 1024;
    private const int ReservedWritesMin = 3;
    private const int ReservedWritesMax = 16;
    private const int BacklogBytesMax = 1024 * 1024;
    private const int TrickleBytesMax = 16 * 1024;

    private readonly Lock _writing = new();
    private volatile CachedTail? _gathered;
    private volatile bool _isDirect;
    private volatile bool _isRead;
    private volatile bool _isTrickling;
    private volatile bool _wasWrittenOut;
    private volatile bool _wasRefusedSpace;
    private long _reservedEnd;
    private long _expectedLength;
    private long _directEnd;

    public string Path => file.Path;

    /// <summary>Good for the bytes before <see cref="WrittenEnd"/>.</summary>
    public SafeFileHandle? Handle => file.Handle;

    /// <summary>Where the bytes begin that are only in memory; the largest number when there are none.</summary>
    public long WrittenEnd => _gathered?.Unwritten is var (start, end) && start < end ? start : long.MaxValue;

    /// <summary>Where the bytes begin that are in memory, written or not; the largest number for none.</summary>
    public long CachedFrom => _gathered?.Start ?? long.MaxValue;

    /// <summary>Where the bytes end that have left the tail cache.</summary>
    public long EvictedEnd => _gathered?.EvictedEnd ?? 0;

    /// <summary>Where the bytes end that the page cache did not get either.</summary>
    public long UncachedEnd => Math.Min(EvictedEnd, Volatile.Read(ref _directEnd));

    /// <summary>Written to and not synced since.</summary>
    public bool IsDirty => WrittenEnd != long.MaxValue || file.IsDirty;

    /// <summary>Behind the records lies reserved space, and perhaps the zeros of a direct write.</summary>
    public bool HasSlack => Volatile.Read(ref _reservedEnd) > 0 || _wasRefusedSpace;

    public int Read(long position, Span<byte> buffer)
    {
        var (inFileBytes, copiedBytes) = _gathered?.CopyTo(position, buffer) ?? (buffer.Length, 0);
        var readBytes = inFileBytes > 0 ? file.Read(position, buffer[..inFileBytes]) : 0;
        return readBytes < inFileBytes ? readBytes : readBytes + copiedBytes;
    }

    /// <summary>Appends in memory; false when there is no memory or no space for it.</summary>
    public bool TryGather(
        long position,
        ReadOnlySpan<byte> head,
        in ReadOnlySequence<byte> payload,
        TailCache cache,
        Readers readers,
        long segmentBytes)
    {
        var sizeInBytes = head.Length + payload.Length;
        if (position + sizeInBytes > Volatile.Read(ref _reservedEnd))
        {
            lock (_writing)
            {
                var backlogBytes = position - Math.Min(position, WrittenEnd);
                _expectedLength = segmentBytes - sizeInBytes;
                if (!TryReserve(position, sizeInBytes, AheadBytes(position, sizeInBytes + backlogBytes)))
                {
                    return false;
                }
            }
        }

        // An idle file may have been closed, and its name may be another's by the time of the write.
        file.EnsureOpen();

        // The zeros behind a direct write must not take the file beyond the positions of an index.
        _isDirect = cache.Options.IsDirectWriteEnabled
            && readers != Readers.Behind
            && position + sizeInBytes < int.MaxValue - BlockBytes;
        _isRead = readers != Readers.None;
        return (_gathered ??= new CachedTail(cache)).TryAdd(position, head, payload);
    }

    /// <summary>Appends to the file itself, behind all that was gathered.</summary>
    public void Write(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        if (_gathered is { } gathered)
        {
            lock (_writing)
            {
                WriteOutExactly();
                gathered.Clear();
            }
        }

        file.ReportIfShorterThan(position);
        file.Write(position, head, payload);
    }

    /// <summary>Writes out what has waited since the last call, or is much, for others to find in the file.</summary>
    public void WriteBehind()
    {
        if (!_wasWrittenOut || (_gathered?.Unwritten is var (start, end) && end - start > BacklogBytesMax))
        {
            WriteOut(hasWaited: true);
        }

        _wasWrittenOut = false;
    }

    /// <summary>Never throws: a failure is kept for the next sync.</summary>
    public void StartFlush()
    {
        // A direct write waits for the disk, so the thread that syncs does it.
        if (_isDirect && !_isTrickling)
        {
            return;
        }

        try
        {
            WriteOut();
            file.StartFlush();
        }
        catch (DiskException)
        {
        }
    }

    public void FlushData()
    {
        WriteOut();
        file.FlushData();
    }

    /// <summary>Cuts the file, and gives back the space that was reserved.</summary>
    public void Truncate(long length)
    {
        lock (_writing)
        {
            WriteOutExactly();
            if (!file.ReportIfShorterThan(length) && _gathered?.Unwritten.End == length)
            {
                _gathered.MarkWritten(length, _isRead, hasEnded: true);
            }
            else
            {
                _gathered?.Clear(length);
            }

            file.Truncate(length);
            Volatile.Write(ref _directEnd, Math.Min(_directEnd, length));
            Volatile.Write(ref _reservedEnd, 0);
            _wasRefusedSpace = false;
        }
    }

    public void ThrowIfSyncFailed() => file.ThrowIfSyncFailed();

    public void WriteBack(long position, long sizeInBytes) => file.WriteBack(position, sizeInBytes);

    public void Uncache(long position, long length) => file.Uncache(position, length);

    /// <summary>Lets go of the written bytes in memory, so that reads see what the file has.</summary>
    public void Evict() => _gathered?.Evict();

    /// <summary>Closes the file and drops what is gathered. Nobody else uses it meanwhile.</summary>
    public void Dispose()
    {
        _gathered?.Clear();
        file.Dispose();
    }

    // In proportion to the file, or many small logs would reserve far more than they hold.
    private static long AheadBytes(long position, long writeBytes) => Math.Clamp(
        Math.Clamp(position / 4, ReservedWritesMin * writeBytes, ReservedWritesMax * writeBytes),
        ReserveBytesMin,
        ReserveBytesMax);

    private void WriteOutExactly()
    {
        _isDirect = false;
        WriteOut();
    }

    private void WriteOut(bool hasWaited = false)
    {
        if (_gathered is not { } gathered)
        {
            return;
        }

        lock (_writing)
        {
            var (start, end) = gathered.Unwritten;
            if (start == end)
            {
                return;
            }

            // Here and early: an append that has to reserve waits for the write that is under way.
            if (AheadBytes(end, end - start) is var aheadBytes && _reservedEnd - end < aheadBytes / 2)
            {
                TryReserve(end, neededBytes: 0, aheadBytes);
            }

            // So little is not worth a request to the device. Syncs keep to the page cache too: after a direct write
            // the kernel would have to read the last block back.
            _isTrickling = (hasWaited || _isTrickling) && end - start < TrickleBytesMax;
            file.ThrowIfSyncFailed();
            try
            {
                if (file.ReportIfShorterThan(start))
                {
                    // Memory must not hide from the repair what the file lacks.
                    gathered.Evict();
                    file.Write(gathered.Start, default, gathered.Slice(gathered.Start, end));
                }
                else if (_isDirect && !_isTrickling)
                {
                    WriteBlocks(gathered, start - (start % BlockBytes), end);
                    Volatile.Write(ref _directEnd, end);
                }
                else
                {
                    file.Write(start, default, gathered.Slice(start, end));
                }
            }
            catch (DiskException failure)
            {
                // Even a lack of space is final here: the appends were accepted.
                DiskException final = new(failure.Operation, failure.Path, DiskException.InputOutputError, failure);
                file.NoteSyncFailed(final);
                throw final;
            }

            gathered.MarkWritten(end, _isRead);
            _wasWrittenOut = true;
        }
    }

    // The last block is written from a copy that ends in zeros: its chunk is being appended to, and held others' bytes.
    [SkipLocalsInit]
    private unsafe void WriteBlocks(CachedTail gathered, long start, long end)
    {
        var space = stackalloc byte[2 * BlockBytes];
        var restBytes = (int)(end % BlockBytes);
        Span<byte> last = new(space + (-(nint)space & (BlockBytes - 1)), restBytes > 0 ? BlockBytes : 0);
        gathered.ReachBackTo(start, file);
        gathered.Slice(end - restBytes, end).CopyTo(last);
        last[restBytes..].Clear();
        file.WriteDirect(start, gathered.Slice(start, end - restBytes), last);
    }

    private bool TryReserve(long position, long neededBytes, long aheadBytes)
    {
        var start = Math.Max(position, _reservedEnd);

        // A roll that has blocks to give back waits for the device once more.
        var sizeInBytes = Math.Clamp(_expectedLength - position, neededBytes, neededBytes + aheadBytes);
        var end = (position + sizeInBytes + BlockBytes - 1) / BlockBytes * BlockBytes;
        if (end <= start)
        {
            return true;
        }

        // A refused reservation may keep a part of the space, so there is no second one before the file is trimmed.
        if (_wasRefusedSpace || !file.TryReserve(start, end - start))
        {
            _wasRefusedSpace = true;
            return false;
        }

        Volatile.Write(ref _reservedEnd, end);
        return true;
    }
}
