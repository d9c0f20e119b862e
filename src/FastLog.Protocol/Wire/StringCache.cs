using System.Text;

namespace FastLog.Protocol;

/// <summary>
/// Remembers strings by their UTF-8 bytes, so that a topic name that arrives with every request is one string and not
/// one per request. Bounded: a new string takes the place of another when the slots that it may lie in are all taken.
/// Several threads may share a cache; at worst they decode a string twice.
/// </summary>
public sealed class StringCache
{
    /// <summary>Longest string that is remembered, in UTF-8 bytes; a topic name has at most 249.</summary>
    public const int StringBytesMax = 256;

    // With one slot each, two names with the same hash would push each other out in every request.
    private const int SlotsPerString = 8;

    private readonly Entry?[] _entries;

    /// <summary>A cache of at most <paramref name="entriesMax"/> strings, rounded up to a power of two.</summary>
    public StringCache(int entriesMax = 1024)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(entriesMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(entriesMax, 1 << 20);
        _entries = new Entry?[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)entriesMax)];
    }

    /// <summary>The string these bytes are; malformed UTF-8 is read as U+FFFD, as Kafka does.</summary>
    public string Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > StringBytesMax)
        {
            return Encoding.UTF8.GetString(utf8);
        }

        var hash = default(HashCode);
        hash.AddBytes(utf8);
        var first = hash.ToHashCode();
        for (var step = 0; step < SlotsPerString; step++)
        {
            ref var slot = ref Slot(first + step);
            var entry = slot ??= new Entry(utf8);
            if (utf8.SequenceEqual(entry.Utf8))
            {
                return entry.Text;
            }
        }

        // Chance picks the string that goes, so that two in use do not keep picking each other.
        return (Slot(first + Random.Shared.Next(SlotsPerString)) = new Entry(utf8)).Text;
    }

    private ref Entry? Slot(int index) => ref _entries[index & (_entries.Length - 1)];

    private sealed class Entry(ReadOnlySpan<byte> utf8)
    {
        public byte[] Utf8 { get; } = utf8.ToArray();

        public string Text { get; } = Encoding.UTF8.GetString(utf8);
    }
}
