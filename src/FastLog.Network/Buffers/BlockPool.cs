using System.Buffers;

namespace FastLog.Network;

/// <summary>
/// Blocks of memory in a few sizes, kept for reuse up to a bound.
/// </summary>
/// <remarks>
/// A block is handed out with one owner and may get more (<see cref="PooledBlock.Retain"/>); it returns to the pool
/// with its last owner. Any thread may rent and release. Blocks above <see cref="LargestPooledBytes"/> are made to
/// measure and not kept. The arrays are not pinned: when the sizes in use change, the collector must be able to close
/// the gaps between them, or a small heap fills up with gaps.
/// </remarks>
public sealed class BlockPool : MemoryPool<byte>
{
    /// <summary>What a connection holds while it waits for a request.</summary>
    public const int SmallBytes = 4 * 1024;

    /// <summary>What a connection with traffic works with.</summary>
    public const int MediumBytes = 64 * 1024;

    /// <summary>The largest block that is kept.</summary>
    public const int LargestPooledBytes = 1024 * 1024;

    /// <summary>What a connection sends records from.</summary>
    internal const int LargeBytes = 256 * 1024;

    private static readonly int[] ClassBytes =
        [1024, SmallBytes, 16 * 1024, MediumBytes, LargeBytes, LargestPooledBytes];

    // A little less than the time between the sweeps of a listener.
    private static readonly TimeSpan UnusedTimeMin = TimeSpan.FromSeconds(9);

    private readonly BlockStack[] _classes;
    private readonly long _cacheBytesMax;
    private long _cachedBytes;
    private long _lookedAt;
    private long _outstanding;
    private long _outstandingBytes;
    private volatile bool _disposed;

    /// <summary>Makes a pool.</summary>
    /// <param name="cacheBytesMax">How many bytes of released blocks are kept for reuse, at most.</param>
    public BlockPool(long cacheBytesMax = 64L * 1024 * 1024)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(cacheBytesMax);
        _cacheBytesMax = cacheBytesMax;
        _classes = Array.ConvertAll(ClassBytes, _ => new BlockStack());
    }

    /// <inheritdoc/>
    public override int MaxBufferSize => Array.MaxLength;

    /// <summary>How many blocks are rented and not yet released.</summary>
    public long Outstanding => Interlocked.Read(ref _outstanding);

    /// <summary>How many bytes the rented blocks hold.</summary>
    public long OutstandingBytes => Interlocked.Read(ref _outstandingBytes);

    /// <summary>How many bytes of released blocks wait for reuse.</summary>
    public long CachedBytes => Volatile.Read(ref _cachedBytes);

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
        RentBlock(minBufferSize < 0 ? SmallBytes : minBufferSize);

    /// <summary>A block of at least <paramref name="minBytes"/> bytes, with one owner.</summary>
    public PooledBlock RentBlock(int minBytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(minBytes);
        int index = ClassOf(minBytes);
        PooledBlock? block = null;
        if (index < ClassBytes.Length && _classes[index].TryPop(out block))
        {
            Interlocked.Add(ref _cachedBytes, -block.Capacity);
        }

        block ??= new PooledBlock(this, index, index < ClassBytes.Length ? ClassBytes[index] : minBytes);
        block.TakeFirstOwner();
        Interlocked.Increment(ref _outstanding);
        Interlocked.Add(ref _outstandingBytes, block.Capacity);
        return block;
    }

    /// <summary>The pooled size that holds <paramref name="minBytes"/>; the largest one for anything beyond.</summary>
    internal static int RoundUp(int minBytes) => ClassBytes[Math.Min(ClassOf(minBytes), ClassBytes.Length - 1)];

    internal void Return(PooledBlock block)
    {
        Interlocked.Decrement(ref _outstanding);
        Interlocked.Add(ref _outstandingBytes, -block.Capacity);
        if (block.ClassIndex >= ClassBytes.Length || _disposed)
        {
            return;
        }

        if (Interlocked.Add(ref _cachedBytes, block.Capacity) > _cacheBytesMax)
        {
            Interlocked.Add(ref _cachedBytes, -block.Capacity);
            return;
        }

        block.IsUnused = false;
        _classes[block.ClassIndex].Push(block);
    }

    /// <summary>Leaves the blocks to the collector that nobody has rented since the look before. Any number of
    /// listeners may call it, as often as they like.</summary>
    internal void DropUnused(TimeProvider time)
    {
        var lookedAt = Interlocked.Read(ref _lookedAt);
        if (time.GetElapsedTime(lookedAt) < UnusedTimeMin
            || Interlocked.CompareExchange(ref _lookedAt, time.GetTimestamp(), lookedAt) != lookedAt)
        {
            return;
        }

        foreach (var stack in _classes)
        {
            Interlocked.Add(ref _cachedBytes, -stack.DropUnused());
        }
    }

    /// <summary>Leaves free blocks to the collector until at most so many bytes are kept. Small ones go first, because
    /// making large ones again causes full collections.</summary>
    internal void ShrinkTo(long bytesMax)
    {
        for (var index = 0; index < _classes.Length && CachedBytes > bytesMax; index++)
        {
            while (CachedBytes > bytesMax && _classes[index].TryPop(out var block))
            {
                Interlocked.Add(ref _cachedBytes, -block.Capacity);
            }
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        _disposed = true;
        ShrinkTo(0);
    }

    private static int ClassOf(int minBytes)
    {
        int index = 0;
        while (index < ClassBytes.Length && ClassBytes[index] < minBytes)
        {
            index++;
        }

        return index;
    }
}
