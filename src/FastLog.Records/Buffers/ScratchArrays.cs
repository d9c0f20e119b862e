using System.Buffers;
using System.Numerics;

namespace FastLog.Records;

/// <summary>Lends the arrays of <see cref="PooledBufferWriter"/>, and decides which of them are kept.</summary>
internal sealed class ScratchArrays
{
    /// <summary>The runtime's pool keeps one array of each size for each thread, which is little up to here.</summary>
    public const int SmallBytesMax = 128 * 1024;

    // By the power of two of their length; null where the runtime's pool keeps large arrays too.
    private readonly IdleSlots<byte[]>[]? _large;
    private readonly int _keptBytesMax;
    private volatile bool _wasUsed;

    private ScratchArrays(IdleSlots<byte[]>[]? large, int keptBytesMax) =>
        (_large, _keptBytesMax) = (large, keptBytesMax);

    /// <summary>For a process without a memory limit, and for a client: the runtime's pool keeps them.</summary>
    public static ScratchArrays Shared(int keptBytesMax) => new(null, keptBytesMax);

    /// <summary>For a broker under a memory limit, whose many threads take turns. It keeps two arrays of each common
    /// size for each CPU, and one of each larger size, since such batches are unpacked one at a time.</summary>
    public static ScratchArrays Bounded(int commonBytesMax, int keptBytesMax, int cpusCount)
    {
        var large = Enumerable.Range(0, PowerOf(keptBytesMax) + 1)
            .Select(power => new IdleSlots<byte[]>(power <= PowerOf(commonBytesMax) ? 2 * cpusCount : 1));
        return new([.. large], 1 << PowerOf(keptBytesMax));
    }

    public byte[] Rent(int bytesMin)
    {
        if (bytesMin > _keptBytesMax && bytesMin > SmallBytesMax)
        {
            // A rare large array is made to measure, and is the collector's afterwards.
            return GC.AllocateUninitializedArray<byte>(bytesMin);
        }

        if (_large is null || bytesMin <= SmallBytesMax)
        {
            return ArrayPool<byte>.Shared.Rent(bytesMin);
        }

        // Written seldom, because all CPUs read it.
        if (!_wasUsed)
        {
            _wasUsed = true;
        }

        var power = PowerOf(bytesMin);
        return _large[power].Take() ?? GC.AllocateUninitializedArray<byte>(1 << power);
    }

    public void Return(byte[] array)
    {
        if (array.Length <= SmallBytesMax || (_large is null && array.Length <= _keptBytesMax))
        {
            ArrayPool<byte>.Shared.Return(array);
        }
        else if (array.Length <= _keptBytesMax)
        {
            _large![BitOperations.Log2((uint)array.Length)].TryKeep(array);
        }
    }

    /// <summary>Lets go of the large arrays if none was asked for since the last call.</summary>
    public void DropUnused()
    {
        if (!_wasUsed && _large is not null)
        {
            Array.ForEach(_large, slots => slots.Clear());
        }

        _wasUsed = false;
    }

    private static int PowerOf(int bytes) => BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)bytes));
}
