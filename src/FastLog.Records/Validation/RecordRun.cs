using System.Runtime.CompilerServices;

namespace FastLog.Records;

/// <summary>
/// Sound records in a row that are numbered without gaps, have the same timestamp, and all have a key or none. A busy
/// producer sends long runs, and a run is checked in registers and then tallied once.
/// <para>A run ends before anything unusual, such as a varint of more than three bytes or the end of the bytes at hand.
/// So <see cref="RecordWalker"/> alone decides what is wrong.</para>
/// </summary>
/// <param name="First">What the first record says.</param>
/// <param name="Count">The number of records; 0 when the first one needs a closer look.</param>
/// <param name="SizeInBytes">Their size, with their length fields.</param>
internal readonly record struct RecordRun(WalkedRecord First, int Count, int SizeInBytes)
{
    /// <summary>The length, the attributes, two deltas and the key's length. So many bytes must follow each record,
    /// because then these fields, and any varint that begins within a record, need no bounds check.</summary>
    private const int HeadBytesMax = 3 + 1 + 3 + 3 + 3;

    // Varints stay in their zigzag form here, in which odd numbers are negative.
    private const uint Null = 1;
    private const uint TooLong = uint.MaxValue;

    /// <summary>Reads the run that some bytes begin with.</summary>
    /// <param name="bytes">The records.</param>
    /// <param name="offsetDelta">The offset delta that the first record must have; not negative.</param>
    /// <param name="countMax">The most records to take.</param>
    // The runtime would profile this loop first, which makes it many times slower on a node that has just started.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static unsafe RecordRun Read(ReadOnlySpan<byte> bytes, int offsetDelta, int countMax)
    {
        if (bytes.Length < HeadBytesMax || countMax <= 0)
        {
            return default;
        }

        fixed (byte* start = bytes)
        {
            var at = start;
            ReadVarint(ref at);
            at++;
            var timestamp = ReadVarint(ref at);
            ReadVarint(ref at);
            var keyIsNull = ReadVarint(ref at) == Null;
            if (timestamp == TooLong)
            {
                return default;
            }

            var record = start;
            var endMax = start + bytes.Length - HeadBytesMax;
            var offset = 2 * (uint)offsetDelta;
            for (var endOffset = offset + (2 * (uint)countMax); offset != endOffset; offset += 2)
            {
                at = record;
                var length = ReadVarint(ref at);

                // The attributes are passed over, because none of their bits is assigned.
                var end = at++ + (length >> 1);
                if ((length & 1) != 0 || end > endMax || ReadVarint(ref at) != timestamp || ReadVarint(ref at) != offset
                    || !(keyIsNull ? *at++ == Null && at < end : TrySkip(ReadVarint(ref at), ref at, end))
                    || !TrySkipNullable(ref at, end)
                    || !(*at == 0 ? at + 1 == end : AreHeaders(at, end)))
                {
                    break;
                }

                record = end;
            }

            return new RecordRun(
                new() { TimestampDelta = Varint.UnZigZag(timestamp), OffsetDelta = offsetDelta, KeyIsNull = keyIsNull },
                (int)(offset / 2) - offsetDelta,
                (int)(record - start));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe bool AreHeaders(byte* at, byte* end)
    {
        var count = ReadVarint(ref at);
        while (count >= 2 && TrySkip(ReadVarint(ref at), ref at, end) && TrySkipNullable(ref at, end))
        {
            count -= 2;
        }

        return count == 0 && at == end;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe bool TrySkipNullable(ref byte* at, byte* end)
    {
        var length = ReadVarint(ref at);
        at += length >> 1;
        return at <= end && ((length & 1) == 0 || length == Null);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe bool TrySkip(uint length, ref byte* at, byte* end)
    {
        at += length >> 1;
        return at <= end && (length & 1) == 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe uint ReadVarint(ref byte* at)
    {
        uint value = *at;
        at++;
        if (value >= 1 << 7)
        {
            // One less takes away the bit that said that this byte follows.
            value += (uint)(*at - 1) << 7;
            at++;
            if (value >= 1 << 14)
            {
                value = *at < 0x80 ? value + ((uint)(*at - 1) << 14) : TooLong;
                at++;
            }
        }

        return value;
    }
}
