using System.ComponentModel;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.ObjectPool;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Network;

/// <summary>
/// A range of bytes in a file that is part of a response, with the lease that keeps the file open.
/// </summary>
/// <remarks>
/// Pooled. Whoever holds the region calls <see cref="Dispose"/> once: an output it was written to does so when the
/// bytes were sent, or when the response was dropped or the connection died. The lease is released exactly then.
/// </remarks>
public sealed class FileRegion : IExternalRecords, IDisposable
{
    private static readonly ObjectPool<FileRegion> Free = ObjectPools.Of(() => new FileRegion(), keptMax: 1024);
    private static long _outstanding;

    private IDisposable? _lease;
    private SafeFileHandle? _handle;
    private int _isRented;
    private UnwrittenReader? _readUnwritten;

    private FileRegion()
    {
    }

    /// <summary>Reads bytes that a file's descriptor does not have yet, and says how many.</summary>
    public delegate int UnwrittenReader(IDisposable lease, long offset, Span<byte> buffer);

    /// <summary>How many regions are rented and not yet released, in the whole process.</summary>
    public static long Outstanding => Interlocked.Read(ref _outstanding);

    /// <summary>The file.</summary>
    public SafeFileHandle Handle =>
        _handle ?? throw new InvalidOperationException("the file region was released already");

    /// <summary>The file; null for a region in memory.</summary>
    internal SafeFileHandle? File => _handle;

    /// <summary>Where the range starts in the file.</summary>
    public long Offset { get; private set; }

    /// <summary>The length of the range in bytes.</summary>
    public int SizeInBytes { get; private set; }

    /// <summary>The descriptor has the bytes before this offset. The others are still in the memory of their writer.</summary>
    internal long InFileEnd { get; private set; }

    /// <summary>All of its bytes, or none.</summary>
    internal ReadOnlyMemory<byte> Memory { get; private set; }

    /// <summary>The threads that read what is not in memory; null for a file outside of the log directories.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public DiskExecutor? Disk { get; set; }

    /// <summary>Who waits for such a read.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public DiskClass DiskClass { get; set; }

    /// <summary>Whether an output owns the region: it was written, and is released with the response.</summary>
    public bool IsWritten { get; internal set; }

    /// <summary>Takes a region from the pool.</summary>
    /// <param name="handle">An open file, readable at any offset.</param>
    /// <param name="offset">Where the range starts, not negative.</param>
    /// <param name="sizeInBytes">The length, not negative.</param>
    /// <param name="lease">Disposed when the region is no longer needed; keeps the file open until then.</param>
    public static FileRegion Rent(SafeFileHandle handle, long offset, int sizeInBytes, IDisposable? lease = null)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return Take(handle, offset, sizeInBytes, lease);
    }

    /// <summary>Takes a region that is in no file: all of it is read through its lease.</summary>
    public static FileRegion OfMemory(long offset, int sizeInBytes, IDisposable lease, UnwrittenReader read) =>
        Take(handle: null, offset, sizeInBytes, lease).WithUnwritten(0, read);

    /// <summary>Takes a region that is sent from where it lies in memory, which its lease keeps.</summary>
    public static FileRegion OfMemory(ReadOnlyMemory<byte> bytes, IDisposable lease)
    {
        var region = Take(handle: null, offset: 0, bytes.Length, lease);
        region.Memory = bytes;
        return region;
    }

    private static FileRegion Take(SafeFileHandle? handle, long offset, int sizeInBytes, IDisposable? lease)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(sizeInBytes);
        FileRegion region = Free.Get();
        Invariant.Check(Interlocked.Exchange(ref region._isRented, 1) == 0, "a free file region was in use");
        region._handle = handle;
        region.Offset = offset;
        region.SizeInBytes = sizeInBytes;
        region._lease = lease;
        region.IsWritten = false;
        region.InFileEnd = long.MaxValue;
        region.DiskClass = DiskClass.Consumer;
        Interlocked.Increment(ref _outstanding);
        return region;
    }

    /// <summary>Says that the bytes from an offset on are to be read through the lease, and not from the file.</summary>
    public FileRegion WithUnwritten(long offset, UnwrittenReader read)
    {
        (InFileEnd, _readUnwritten) = (offset, read);
        return this;
    }

    /// <summary>Reads some bytes, and may wait for the disk; 0 at the end of the file.</summary>
    internal int Read(long offset, Span<byte> buffer) => offset < InFileEnd
        ? RandomAccess.Read(Handle, InFilePart(offset, buffer), offset)
        : _readUnwritten!(_lease!, offset, buffer);

    /// <summary>Reads some bytes without waiting; 0 when it takes a <see cref="Read"/>.</summary>
    internal int ReadFromMemory(long offset, Span<byte> buffer)
    {
        if (offset < InFileEnd)
        {
            return CachedBytes.Read(Handle, offset, InFilePart(offset, buffer));
        }

        try
        {
            using var access = DiskAccess.MemoryOnly();
            return _readUnwritten!(_lease!, offset, buffer);
        }
        catch (NeedsDiskException)
        {
            // The bytes have left their writer's memory since the region was made.
            return 0;
        }
    }

    private Span<byte> InFilePart(long offset, Span<byte> buffer) =>
        buffer[..(int)Math.Min(buffer.Length, InFileEnd - offset)];

    /// <summary>Releases the lease and gives the region back.</summary>
    public void Dispose()
    {
        Invariant.Check(Interlocked.Exchange(ref _isRented, 0) == 1, "a file region was released twice");
        IDisposable? lease = _lease;
        _lease = null;
        _handle = null;
        Memory = default;
        Disk = null;
        Interlocked.Decrement(ref _outstanding);
        Free.Return(this);
        lease?.Dispose();
    }
}
