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
    private const int ShortLaneBytes = 5 * StepBytes;
    private const int LongLaneBytes = 21 * StepBytes;
    private const int StepBytes = 32;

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
        ulong first = state;
        ulong second = 0;
        ulong third = 0;
        for (int left = laneBytes; left > 0; left -= StepBytes, lane = ref Unsafe.Add(ref lane, StepBytes))
        {
            first = Step(first, ref lane);
            second = Step(second, ref Unsafe.Add(ref lane, laneBytes));
            third = Step(third, ref Unsafe.Add(ref lane, 2 * laneBytes));
        }

        state = Crc32CTables.AppendZeros((uint)first, zeros) ^ (uint)second;
        return Crc32CTables.AppendZeros(state, zeros) ^ (uint)third;
    }

    // With one word for each step, the loop would take more instructions than the checksum.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Step(ulong state, ref byte at) =>
        Word(Word(Word(Word(state, ref at, 0), ref at, 8), ref at, 16), ref at, 24);

    // On x64 the portable method narrows the state after each word, which takes an instruction.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Word(ulong state, ref byte at, int offset) => Sse42.X64.IsSupported
        ? Sse42.X64.Crc32(state, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, offset)))
        : BitOperations.Crc32C((uint)state, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, offset)));

    /// <summary>Lane sizes, for the tables' initialisation.</summary>
    internal static (int ShortBytes, int LongBytes) LaneSizes => (ShortLaneBytes, LongLaneBytes);
}
