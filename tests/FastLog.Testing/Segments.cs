using System.Buffers;

namespace FastLog.Testing;

/// <summary>Cuts bytes into sequences of many segments, empty ones among them.</summary>
public static class Segments
{
    public static ReadOnlySequence<byte> Cut(ReadOnlyMemory<byte> bytes, params IEnumerable<int> cuts)
    {
        int[] ends = [.. cuts, bytes.Length];
        var first = new Segment(bytes[..ends[0]], 0);
        var last = first;
        foreach (var (from, to) in ends.Zip(ends[1..]))
        {
            last = last.Append(bytes[from..to]);
        }

        return new ReadOnlySequence<byte>(first, 0, last, last.Memory.Length);
    }

    public static ReadOnlySequence<byte> CutAtRandom(ReadOnlyMemory<byte> bytes, Random random, int cutsMax) =>
        Cut(bytes, [0, .. RandomCuts(bytes.Length, random, random.Next(cutsMax + 1))]);

    public static IEnumerable<int> RandomCuts(int length, Random random, int count) =>
        Enumerable.Range(0, count).Select(_ => random.Next(length + 1)).Order();

    public static ReadOnlySequence<byte> CutEverywhere(ReadOnlyMemory<byte> bytes) =>
        Cut(bytes, Enumerable.Range(0, Math.Max(1, bytes.Length)));

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(ReadOnlyMemory<byte> memory, long runningIndex)
        {
            Memory = memory;
            RunningIndex = runningIndex;
        }

        public Segment Append(ReadOnlyMemory<byte> memory)
        {
            Segment next = new(memory, RunningIndex + Memory.Length);
            Next = next;
            return next;
        }
    }
}
