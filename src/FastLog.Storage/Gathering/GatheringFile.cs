using System.Buffers;
using System.Runtime.CompilerServices;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Gathering;

/// <summary>
/// A segment's log file, whose end may still be in memory. Reads see all of it, and a sync writes it out first.
/// <para>Space is reserved before bytes are gathered, so a full disk refuses an append and never a write-out. A
/// write-out that fails all the same is as final as a failed sync.</para>
/// <para>Concurrency: one thread at a time appends or truncates. Syncs and reads may run beside it.</para>
/// </summary>
public sealed class GatheringFile(LazyFile file, DiskDevice device) : IReadableFile, IDisposable
{
    private const int BlockBytes = IFile.BlockBytes;
    private const int ReserveBytesMax = 16 * 1024 * 1024;
    private const int ReservedWritesMax = 16;
    private const int ReservedDirectWritesMax = 128;
    private const int BacklogBytesMax = 1024 * 1024;

    /// <summary>Each reservation lies elsewhere on the device, and a request that spans two counts twice.</summary>
    private const int ExtentBytes = 2 * 1024 * 1024;

    // Less is not worth a request to the device, so the page cache collects it. Only a sync that follows a direct write
    // goes on that way, because the kernel would first have to read the last block back.
    private const int DirectBytesMin = 16 * 1024;

    private readonly Lock _writing = new();
    private volatile CachedTail? _gathered;
    private volatile bool _isDirect;
    private volatile bool _isRead;
    private volatile bool _wasWrittenOut;
    private volatile bool _wasRefusedSpace;
    private long _reservedEnd;

    // A refused reservation may keep a part of the space, so this is how far any was asked for.
    private long _claimedEnd;

    // Where the zeros end that have filled the last block of a direct write.
    private long _paddedEnd;
    private long _aheadBytesMax;
    private long _expectedLength;
    private long _directEnd;
    private long _writingEnd;
    private long _cachedBytes;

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

    /// <summary>Whether the newest bytes leave for the device without a copy in the page cache.</summary>
    public bool IsDirect => _isDirect;

    /// <inheritdoc cref="CachedTail.HasLookback"/>
    public bool HasLookback => _gathered?.HasLookback == true;

    /// <summary>Written to and not synced since.</summary>
    public bool IsDirty => WrittenEnd != long.MaxValue || file.IsDirty;

    public int Read(long position, Span<byte> buffer)
    {
        var (inFileBytes, copiedBytes) = _gathered?.CopyTo(position, buffer) ?? (buffer.Length, 0);
        var readBytes = inFileBytes > 0 ? file.Read(position, buffer[..inFileBytes]) : 0;
        return readBytes < inFileBytes ? readBytes : readBytes + copiedBytes;
    }

    /// <summary>Appends in memory; false when there is no memory or no space for it.</summary>
    public bool TryGather(
        long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, TailCache cache, in TailNeeds needs)
    {
        if (_gathered is not { IsOpen: true } && !cache.HasRoomForTail)
        {
            return false;
        }

        _aheadBytesMax = needs.AheadBytesMax;
        var sizeInBytes = head.Length + payload.Length;
        if (position + sizeInBytes > Volatile.Read(ref _reservedEnd))
        {
            if (DiskAccess.IsMemoryOnly)
            {
                return false;
            }

            lock (_writing)
            {
                var backlogBytes = position - Math.Min(position, WrittenEnd);
                _expectedLength = needs.FullBytes - sizeInBytes;
                if (!TryReserve(position, sizeInBytes, AheadBytes(sizeInBytes + backlogBytes)))
                {
                    return false;
                }
            }
        }

        // An idle file may have been closed, and its name may be another's by the time of the write.
        file.EnsureOpen();

        // The zeros behind a direct write must not take the file beyond the positions of an index.
        var mayBeDirect = cache.Options.IsDirectWriteEnabled && needs.Readers < device.CachedFrom
            && position + sizeInBytes < int.MaxValue - BlockBytes;

        // A log that closes its tail between its appends would read its last block back for each direct write. That
        // pays only on a device at its limit, which cannot wait for the page cache.
        var gathered = _gathered ??= new CachedTail(cache);
        var isLargeAndAligned = position % BlockBytes == 0 && sizeInBytes >= DirectBytesMin;
        _isDirect = mayBeDirect && (gathered.IsOpen || isLargeAndAligned || device.AreRequestsScarce);
        _isRead = needs.IsRead || needs.Readers > Readers.AtTail;
        return gathered.TryAdd(position, head, payload, isLookback: _isDirect && needs.Readers != Readers.Elsewhere);
    }

    /// <summary>Lets the last chunk go like the others, if the file has all of it. No append is under way.</summary>
    public void CloseTail() => _gathered?.Close(isKept: _isRead);

    /// <summary>Ends gathering for now, unless that takes a <see cref="Truncate"/>.</summary>
    /// <param name="length">Where the records end.</param>
    /// <param name="isPreallocated">Whether the file is to keep its space.</param>
    /// <returns>False if reserved space or the zeros of a direct write lie behind the records.</returns>
    public bool TryRest(long length, bool isPreallocated)
    {
        lock (_writing)
        {
            WriteOutExactly();
            CloseTail();
            if ((_claimedEnd > WholeBlocks(length) && !isPreallocated) || _paddedEnd > length)
            {
                return false;
            }

            _wasRefusedSpace = false;
            return true;
        }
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
        Interlocked.Add(ref _cachedBytes, head.Length + payload.Length);
    }

    /// <summary>Writes out what has waited since the last call, or is much, for others to find in the file.</summary>
    /// <returns>Whether it has written to the device, and not to the page cache.</returns>
    public bool WriteBehind()
    {
        var directEnd = Volatile.Read(ref _directEnd);
        if (!_wasWrittenOut || (_gathered?.Unwritten is var (start, end) && end - start > BacklogBytesMax))
        {
            WriteOut(isForSync: false);
        }

        _wasWrittenOut = false;
        return Volatile.Read(ref _directEnd) != directEnd;
    }

    /// <summary>
    /// Starts all that is not on the device on its way there. A direct write becomes a request of the batch, and then
    /// nobody else writes to the file until this thread calls <see cref="EndWrite"/>. A failure is kept for the sync.
    /// </summary>
    /// <returns>Null when the page cache has all bytes.</returns>
    public DiskRequest? BeginWrite(DiskBatch batch)
    {
        DiskRequest? request = null;
        _writing.Enter();
        try
        {
            if (TryPrepareDirectWrite(isForSync: true, out var position, out var bytes))
            {
                var opened = file.OpenForDirectWrite();
                request = batch.Add();
                request.Write(opened, position, bytes);
            }
            else if (Volatile.Read(ref _cachedBytes) > 0)
            {
                file.StartFlush();
            }
        }
        catch (DiskException failure)
        {
            Fail(failure);
        }
        finally
        {
            if (request is null)
            {
                _writing.Exit();
            }
        }

        return request;
    }

    /// <summary>Ends a write of <see cref="BeginWrite"/>, whether it was done or not.</summary>
    public void EndWrite(DiskRequest request)
    {
        file.NoteChanged();
        if (request.IsDone)
        {
            CountDirectWrite(request.SizeInBytes);
        }
        else if (request.Failure is { } failure)
        {
            Fail(failure);
        }

        _writing.Exit();
    }

    /// <summary>Adds the sync of what was written to a batch. The same thread calls <see cref="EndSync"/>.</summary>
    /// <exception cref="DiskException">A write or a sync has failed before.</exception>
    public DiskRequest BeginSync(DiskBatch batch)
    {
        var request = batch.Add();
        CountCachedBytes();
        if (file.BeginSync() is { } opened)
        {
            request.Sync(opened);
        }

        return request;
    }

    /// <summary>Ends a sync of <see cref="BeginSync"/>, whether it was done or not.</summary>
    public void EndSync(DiskRequest request) => file.EndSync(request.IsDone, request.Failure);

    public void FlushData()
    {
        WriteOut();
        CountCachedBytes();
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
            (_claimedEnd, _paddedEnd, _wasRefusedSpace) = (0, 0, false);
        }
    }

    public void ThrowIfSyncFailed() => file.ThrowIfSyncFailed();

    public void WriteBack(long position, long sizeInBytes)
    {
        var dirtyBytes = Math.Clamp(Volatile.Read(ref _cachedBytes), 0, sizeInBytes);
        Interlocked.Add(ref _cachedBytes, -dirtyBytes);
        device.CountUnsynced(DiskAccess.IsBackground ? 0 : dirtyBytes);
        device.CountBackground(DiskAccess.IsBackground ? dirtyBytes : 0);
        file.WriteBack(position, sizeInBytes);
    }

    public void Uncache(long position, long length) => file.Uncache(position, length);

    /// <summary>Lets go of the written bytes in memory, so that reads see what the file has.</summary>
    public void Evict() => _gathered?.Evict();

    /// <summary>Closes the file and drops what is gathered. Nobody else uses it meanwhile.</summary>
    public void Dispose()
    {
        _gathered?.Clear();
        file.Dispose();
    }

    // Each reservation costs requests, so a device at its limit gets fewer of them.
    private long AheadBytes(long writeBytes)
    {
        var writesCount = _isDirect && device.CachedFrom > Readers.AtTail ? ReservedDirectWritesMax : ReservedWritesMax;
        var bytes = Math.Min(_aheadBytesMax, Math.Clamp(writesCount * writeBytes, ExtentBytes, ReserveBytesMax));

        // A first reservation shows whether the file system takes any, and leaves nothing to give back if it does not.
        return _reservedEnd == 0 ? 0 : bytes;
    }

    private static long WholeBlocks(long length) => (length + BlockBytes - 1) / BlockBytes * BlockBytes;

    private void WriteOutExactly()
    {
        _isDirect = false;
        WriteOut();
    }

    private void WriteOut(bool isForSync = true)
    {
        if (_gathered is null)
        {
            return;
        }

        lock (_writing)
        {
            try
            {
                if (TryPrepareDirectWrite(isForSync, out var position, out var bytes))
                {
                    CountDirectWrite(WriteBlocks(position, bytes));
                }
            }
            catch (DiskException failure)
            {
                throw Fail(failure);
            }
        }
    }

    // Gives the bytes for a direct write, from the border of a block on. All others go to the page cache here.
    private bool TryPrepareDirectWrite(bool isForSync, out long position, out ReadOnlySequence<byte> bytes)
    {
        (position, bytes) = (0, default);
        if (_gathered is not { Unwritten: var (start, end) } gathered || start == end)
        {
            return false;
        }

        // Here and early: an append that has to reserve waits for the write that is under way.
        if (AheadBytes(end - start) is var aheadBytes && _reservedEnd - end < aheadBytes / 2)
        {
            TryReserve(end, neededBytes: 0, aheadBytes);
        }

        file.ThrowIfSyncFailed();
        _writingEnd = end;
        if (file.ReportIfShorterThan(start))
        {
            // Memory must not hide from the repair what the file lacks.
            gathered.Evict();
            file.Write(gathered.Start, default, gathered.Slice(gathered.Start, end));
        }
        else if (_isDirect && (end - start >= DirectBytesMin || (isForSync && start == _directEnd)))
        {
            position = start - (start % BlockBytes);
            gathered.ReachBackTo(position, file);
            (bytes, _paddedEnd) = (gathered.Slice(position, end), WholeBlocks(end));
            return true;
        }
        else
        {
            file.Write(start, default, gathered.Slice(start, end));
        }

        Interlocked.Add(ref _cachedBytes, end - start);
        MarkWritten();
        return false;
    }

    // The last block is written from a copy that ends in zeros: its chunk is being appended to, and held others' bytes.
    [SkipLocalsInit]
    private unsafe long WriteBlocks(long position, in ReadOnlySequence<byte> bytes)
    {
        var space = stackalloc byte[2 * BlockBytes];
        var restBytes = (int)(bytes.Length % BlockBytes);
        var blocks = bytes.Slice(0, bytes.Length - restBytes);
        Span<byte> last = new(space + (-(nint)space & (BlockBytes - 1)), restBytes > 0 ? BlockBytes : 0);
        bytes.Slice(blocks.End).CopyTo(last);
        last[restBytes..].Clear();
        file.WriteDirect(position, blocks, last);
        return blocks.Length + last.Length;
    }

    private void CountCachedBytes() => device.CountPlanned(Interlocked.Exchange(ref _cachedBytes, 0));

    private void CountDirectWrite(long sizeInBytes)
    {
        device.CountPlanned(sizeInBytes);
        Volatile.Write(ref _directEnd, _writingEnd);
        MarkWritten();
    }

    private void MarkWritten()
    {
        _gathered!.MarkWritten(_writingEnd, _isRead);
        _wasWrittenOut = true;
    }

    // Even a lack of space is final here: the appends were accepted.
    private DiskException Fail(DiskException failure)
    {
        var final = failure.AsFinal();
        file.NoteSyncFailed(final);
        return final;
    }

    private bool TryReserve(long position, long neededBytes, long aheadBytes)
    {
        var start = Math.Max(position, _reservedEnd);

        // A roll that has blocks to give back waits for the device once more.
        var sizeInBytes = Math.Clamp(_expectedLength - position, neededBytes, neededBytes + aheadBytes);
        var end = WholeBlocks(position + sizeInBytes);
        if (end <= start)
        {
            return true;
        }

        // After a refusal there is no second try before the file is trimmed, or the log has rested.
        _claimedEnd = _wasRefusedSpace ? _claimedEnd : end;
        if (_wasRefusedSpace || !file.TryReserve(start, end - start))
        {
            _wasRefusedSpace = true;
            return false;
        }

        Volatile.Write(ref _reservedEnd, end);
        return true;
    }
}
