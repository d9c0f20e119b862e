using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace FastLog.Fuzz;

/// <summary>Makes a new input of known ones. The first byte names the target, and stays.</summary>
internal sealed class Mutator(Random random)
{
    private const int BytesMax = 8 * 1024;
    private const int RunBytesMax = 128;

    private static readonly long[] Edges =
    [
        0, 1, -1, -2, 2, 12, 49, 61, sbyte.MaxValue, 128, byte.MaxValue, short.MaxValue, short.MinValue,
        ushort.MaxValue, int.MaxValue, int.MaxValue - 1, int.MinValue, 1L << 31, uint.MaxValue, 1L << 32,
        long.MaxValue, long.MaxValue - 1, long.MaxValue - int.MaxValue, long.MinValue,
    ];

    private static readonly byte[][] Varints =
    [
        [0xFF, 0xFF, 0xFF, 0xFF, 0x07], [0xFE, 0xFF, 0xFF, 0xFF, 0x0F], [0xFF, 0xFF, 0xFF, 0xFF, 0x0F],
        [0xFF, 0xFF, 0x7F], [0xFE, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01],
    ];

    public byte[] Mutate(List<byte[]> corpus)
    {
        var parent = corpus[random.Next(corpus.Count)];
        List<byte> bytes = [.. parent.AsSpan(1)];
        for (var steps = 1 << random.Next(4); steps > 0; steps--)
        {
            Change(bytes, corpus[random.Next(corpus.Count)]);
        }

        return [parent[0], .. bytes.Take(BytesMax)];
    }

    private void Change(List<byte> bytes, byte[] other)
    {
        var at = random.Next(bytes.Count);
        var rest = CollectionsMarshal.AsSpan(bytes)[at..];
        var borrowed = other.AsSpan(random.Next(other.Length));
        borrowed = borrowed[..random.Next(Math.Min(borrowed.Length, RunBytesMax) + 1)];
        switch (rest.IsEmpty ? 0 : random.Next(12))
        {
            case 0:
                bytes.InsertRange(at, borrowed);
                break;
            case 1:
                Overwrite(rest, borrowed);
                break;
            case 2:
                bytes.RemoveRange(at, random.Next(Math.Min(rest.Length, RunBytesMax) + 1));
                break;
            case 3:
                Overwrite(rest, Varints[random.Next(Varints.Length)]);
                break;
            case 4:
                bytes.AddRange(other.AsSpan(1));
                break;
            case 5 or 6:
                rest[0] ^= (byte)(1 << random.Next(8));
                break;
            case 7:
                rest[0] += (byte)random.Next(-8, 9);
                break;
            case 8:
                rest[0] = (byte)random.Next(256);
                break;
            default:
                Span<byte> number = stackalloc byte[sizeof(long)];
                BinaryPrimitives.WriteInt64BigEndian(number, Edges[random.Next(Edges.Length)]);
                Overwrite(rest, number[^(1 << random.Next(4))..]);
                break;
        }
    }

    private static void Overwrite(Span<byte> place, ReadOnlySpan<byte> news) =>
        news[..Math.Min(news.Length, place.Length)].CopyTo(place);
}
