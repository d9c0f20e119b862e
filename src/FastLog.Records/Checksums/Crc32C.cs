using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using ArmCrc32 = System.Runtime.Intrinsics.Arm.Crc32;

namespace FastLog.Records;

/// <summary>
/// CRC-32C (Castagnoli, reflected, initial value and final xor all ones), the checksum of record
/// batches and snapshots. All values taken and given are finalised ones: <c>Append(0, x)</c> is
/// <c>Compute(x)</c> and <c>Append(Compute(x), y)</c> is the checksum of x followed by y.
/// </summary>
public static class Crc32C
{
    /// <summary>Spans from this size on are worth three lanes.</summary>
    internal const int LanesSizeMinBytes = 3 * ShortLaneBytes;

    // Measured on an AMD EPYC (Zen 4) core, GB/s of the simple loop against lanes, best of seven runs:
    //   256 B 9.4 / -     504 B 9.6 / 18.9    1 KiB 9.7 / 18.2    2 KiB 9.7 / 25.4
    //   8 KiB 9.7 / 25.5  64 KiB 9.7 / 24.9   1 MiB 9.7 / 24.1
    // Short lanes of 64 or 88 bytes start earlier but gain only to 12: the joins eat the rest.
    private const int ShortLaneBytes = 168;
    private const int LongLaneBytes = 680;

    private static bool IsHardwareAccelerated => Sse42.X64.IsSupported || ArmCrc32.Arm64.IsSupported;

    /// <summary>The checksum of <paramref name="bytes"/>.</summary>
    public static uint Compute(ReadOnlySpan<byte> bytes) => Append(0, bytes);

    /// <summary>The checksum of <paramref name="bytes"/>.</summary>
    public static uint Compute(in ReadOnlySequence<byte> bytes) => Append(0, bytes);

    /// <summary>The checksum of what <paramref name="crc"/> covers, followed by <paramref name="bytes"/>.</summary>
    public static uint Append(uint crc, in ReadOnlySequence<byte> bytes)
    {
        if (bytes.IsSingleSegment)
        {
            return Append(crc, bytes.FirstSpan);
        }

        foreach (ReadOnlyMemory<byte> segment in bytes)
        {
            crc = Append(crc, segment.Span);
        }

        return crc;
    }

    /// <summary>The checksum of what <paramref name="crc"/> covers, followed by <paramref name="bytes"/>.</summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> bytes)
    {
        if (!IsHardwareAccelerated)
        {
            return ~Crc32CTables.Step(~crc, bytes);
        }

        uint state = ~crc;
        if (bytes.Length >= LanesSizeMinBytes)
        {
            state = StepLanes(state, ref bytes);
        }

        return ~StepSimple(state, bytes);
    }

    /// <summary>The one-stream loop alone, for tests and measurements.</summary>
    internal static uint AppendSimple(uint crc, ReadOnlySpan<byte> bytes) => ~StepSimple(~crc, bytes);

    private static uint StepSimple(uint state, ReadOnlySpan<byte> bytes)
    {
        ref byte start = ref MemoryMarshal.GetReference(bytes);
        int i = 0;
        for (; i <= bytes.Length - sizeof(ulong); i += sizeof(ulong))
        {
            state = BitOperations.Crc32C(state, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref start, i)));
        }

        for (; i < bytes.Length; i++)
        {
            state = BitOperations.Crc32C(state, bytes[i]);
        }

        return state;
    }

    /// <summary>
    /// The CRC instruction takes three cycles but can start every cycle, so three independent streams
    /// over neighbouring lanes keep it busy; the lanes' states are then joined by "appending" a lane's
    /// worth of zero bytes to the earlier ones, which is a table lookup. Consumes whole triples of
    /// lanes from the front of <paramref name="bytes"/> and leaves the rest.
    /// </summary>
    // The runtime would profile this loop first, which makes it many times slower on a node that has just started.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static uint StepLanes(uint state, ref ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= 3 * LongLaneBytes)
        {
            state = StepTriple(state, bytes, LongLaneBytes, Crc32CTables.LongLane);
            bytes = bytes[(3 * LongLaneBytes)..];
        }

        while (bytes.Length >= 3 * ShortLaneBytes)
        {
            state = StepTriple(state, bytes, ShortLaneBytes, Crc32CTables.ShortLane);
            bytes = bytes[(3 * ShortLaneBytes)..];
        }

        return state;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint StepTriple(uint state, ReadOnlySpan<byte> bytes, int laneBytes, uint[] zeros)
    {
        ref byte lane = ref MemoryMarshal.GetReference(bytes[..(3 * laneBytes)]);
        uint first = state;
        uint second = 0;
        uint third = 0;
        for (int i = 0; i < laneBytes; i += sizeof(ulong))
        {
            ref byte at = ref Unsafe.Add(ref lane, i);
            first = BitOperations.Crc32C(first, Unsafe.ReadUnaligned<ulong>(ref at));
            second = BitOperations.Crc32C(second, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, laneBytes)));
            third = BitOperations.Crc32C(third, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, 2 * laneBytes)));
        }

        return Crc32CTables.AppendZeros(Crc32CTables.AppendZeros(first, zeros) ^ second, zeros) ^ third;
    }

    /// <summary>Lane sizes, for the tables' initialisation.</summary>
    internal static (int ShortBytes, int LongBytes) LaneSizes => (ShortLaneBytes, LongLaneBytes);
}
