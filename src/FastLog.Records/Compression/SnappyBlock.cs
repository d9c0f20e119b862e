using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace FastLog.Records;

/// <summary>
/// Snappy's raw block format: the plain length as an unsigned varint, then literals and copies from
/// what was put out before. Decoding writes straight into the output and allocates nothing.
/// </summary>
/// <remarks>
/// Snappier packs, but does not unpack for us: it takes blocks that end within a tag, which other consumers cannot
/// read. With a walk over the tags before it, it needs 1.4 times as long as this code.
/// </remarks>
internal static class SnappyBlock
{
    /// <summary>A copy of three bytes yields at most 64: no block unpacks to more than 22 times its size.</summary>
    private const int ExpansionMax = 22;

    private const int LiteralTag = 0;
    private const int CopyNearTag = 1;
    private const int CopyFarTag = 2;

    private const int MatchSizeMinBytes = 4;
    private const int StrideBytes = 16;

    /// <summary>Unpacks one block; <see cref="RecordFormatException"/> when it is not one.</summary>
    public static void Decompress(ReadOnlySpan<byte> source, ref BoundedOutput destination)
    {
        if (!Varint.TryReadUnsigned(source, out var plainLength, out var position))
        {
            ThrowCorrupt();
        }

        // The declared length is believed only as far as the bytes there could bear it out.
        if (plainLength > (ulong)source.Length * ExpansionMax)
        {
            ThrowCorrupt();
        }

        var output = destination.GetSpan((int)plainLength);
        var written = 0;
        while (position < source.Length)
        {
            int tag = source[position++];
            if ((tag & 3) == LiteralTag)
            {
                var length = ReadLiteralLength(source, tag, ref position);
                if (length > source.Length - position || length > output.Length - written)
                {
                    ThrowCorrupt();
                }

                CopyLiteral(source, position, output, written, length);
                position += length;
                written += length;
            }
            else
            {
                var length = ReadCopy(source, tag, ref position, out var distance);
                if (distance <= 0 || distance > written || length > output.Length - written)
                {
                    ThrowCorrupt();
                }

                CopyWithin(output, written, distance, length);
                written += length;
            }
        }

        if (written != output.Length)
        {
            ThrowCorrupt();
        }

        destination.Advance(written);
    }

    // Up to 60 bytes the tag holds the length less one; above, it says in how many bytes the length follows.
    private static int ReadLiteralLength(ReadOnlySpan<byte> source, int tag, ref int position)
    {
        var code = tag >> 2;
        if (code < 60)
        {
            return code + 1;
        }

        var sizeBytes = code - 59;
        if (sizeBytes > source.Length - position)
        {
            ThrowCorrupt();
        }

        uint lengthLessOne = 0;
        for (var i = 0; i < sizeBytes; i++)
        {
            lengthLessOne |= (uint)source[position + i] << (8 * i);
        }

        position += sizeBytes;
        if (lengthLessOne >= int.MaxValue)
        {
            ThrowCorrupt();
        }

        return (int)lengthLessOne + 1;
    }

    private static int ReadCopy(ReadOnlySpan<byte> source, int tag, ref int position, out int distance)
    {
        var kind = tag & 3;
        var distanceBytes = kind == CopyNearTag ? 1 : kind == CopyFarTag ? 2 : 4;
        if (distanceBytes > source.Length - position)
        {
            ThrowCorrupt();
        }

        var at = source[position..];
        position += distanceBytes;
        switch (kind)
        {
            case CopyNearTag:
                distance = ((tag & 0xe0) << 3) | at[0];
                return MatchSizeMinBytes + ((tag >> 2) & 7);
            case CopyFarTag:
                distance = BinaryPrimitives.ReadUInt16LittleEndian(at);
                return 1 + (tag >> 2);
            default:
                // As a signed number, a distance beyond any block turns negative and is refused like 0.
                distance = BinaryPrimitives.ReadInt32LittleEndian(at);
                return 1 + (tag >> 2);
        }
    }

    /// <summary>
    /// Copies of <see cref="StrideBytes"/> at a time may write past the length asked for, but never past the
    /// output's end, and what they write there is written again: a block fills its output exactly or is refused.
    /// </summary>
    private static void CopyLiteral(ReadOnlySpan<byte> source, int position, Span<byte> output, int written, int length)
    {
        if (length <= StrideBytes && source.Length - position >= StrideBytes && output.Length - written >= StrideBytes)
        {
            Vector128.Create(source[position..]).CopyTo(output[written..]);
            return;
        }

        source.Slice(position, length).CopyTo(output[written..]);
    }

    // An overlapping copy repeats the last bytes: strides must not be longer than the distance they reach back.
    private static void CopyWithin(Span<byte> output, int written, int distance, int length)
    {
        var to = output[written..];
        ReadOnlySpan<byte> from = output[(written - distance)..];
        if (distance >= StrideBytes && to.Length >= length + StrideBytes)
        {
            for (var i = 0; i < length; i += StrideBytes)
            {
                Vector128.Create(from[i..]).CopyTo(to[i..]);
            }
        }
        else if (distance >= sizeof(ulong) && to.Length >= length + sizeof(ulong))
        {
            for (var i = 0; i < length; i += sizeof(ulong))
            {
                MemoryMarshal.Write(to[i..], MemoryMarshal.Read<ulong>(from[i..]));
            }
        }
        else if (distance == 1)
        {
            to[..length].Fill(from[0]);
        }
        else
        {
            for (var i = 0; i < length; i++)
            {
                to[i] = from[i];
            }
        }
    }

    [DoesNotReturn]
    private static void ThrowCorrupt() => throw new RecordFormatException("A snappy block is corrupt or truncated.");
}
