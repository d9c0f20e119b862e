using System.Buffers;
using System.Numerics;

namespace FastLog.Records;

/// <summary>Lends the arrays of <see cref="PooledBufferWriter"/>, and decides which of them are kept.</summary>
internal sealed class ScratchArrays
{
    /// <summary>The runtime's pool keeps one array of each size for each thread, which is little up to here.</summary>
    public const int SmallBytesMax = 128 * 1024;

    private readonly ArrayPool<byte> _large;
    private readonly int _keptBytesMax;

    private ScratchArrays(ArrayPool<byte> large, int keptBytesMax) => (_large, _keptBytesMax) = (large, keptBytesMax);

    /// <summary>For a client, which shares the runtime's pool with its application.</summary>
    public static ScratchArrays Shared(int keptBytesMax) => new(ArrayPool<byte>.Shared, keptBytesMax);

    /// <summary>For a broker, whose many threads take turns: it keeps two arrays of each size for each CPU.</summary>
    public static ScratchArrays Bounded(int keptBytesMax, int cpusCount)
    {
        var bytes = (int)BitOperations.RoundUpToPowerOf2((uint)keptBytesMax);
        return new(ArrayPool<byte>.Create(bytes, 2 * cpusCount), bytes);
    }

    public byte[] Rent(int bytesMin) =>
        PoolOf(bytesMin)?.Rent(bytesMin) ?? GC.AllocateUninitializedArray<byte>(bytesMin);

    public void Return(byte[] array) => PoolOf(array.Length)?.Return(array);

    // A rare large array is made to measure, and is the collector's afterwards.
    private ArrayPool<byte>? PoolOf(int bytes) =>
        bytes <= SmallBytesMax ? ArrayPool<byte>.Shared : bytes <= _keptBytesMax ? _large : null;
}
