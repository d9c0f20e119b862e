using System.Buffers;

namespace FastLog.Protocol.Tests.Model;

/// <summary>Sequences of several segments, as a socket's blocks form them.</summary>
internal static class SplitSequence
{
    /// <summary>The bytes cut at random places, some segments empty.</summary>
    public static ReadOnlySequence<byte> Random(ReadOnlyMemory<byte> bytes, Random random) =>
        Segments.Cut(bytes, Segments.RandomCuts(bytes.Length, random, random.Next(1, 12)));

    /// <summary>The bytes with every one in a segment of its own.</summary>
    public static ReadOnlySequence<byte> Bytewise(ReadOnlyMemory<byte> bytes) =>
        Segments.Cut(bytes, Enumerable.Range(1, Math.Max(0, bytes.Length - 1)));
}
