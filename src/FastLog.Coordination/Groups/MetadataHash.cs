using System.Buffers.Binary;
using System.IO.Hashing;

namespace FastLog.Coordination.Groups;

/// <summary>
/// The hash of a group's topics that Kafka 4.1 and later keep with the group's epoch. Kafka raises the epoch when the
/// stored hash is not the one that it computes, so the bytes here are Kafka's: XXH3 over little-endian numbers.
/// </summary>
public static class MetadataHash
{
    /// <summary>The hash of no topics, and what a record without a hash reads as.</summary>
    public const long None = 0;

    private const byte FormatVersion = 0;

    /// <summary>The hash of those of the named topics that exist.</summary>
    public static long OfGroup(IEnumerable<string> names, IGroupTopics topics)
    {
        var found = names.Distinct().Order(StringComparer.Ordinal).Select(topics.Find).OfType<GroupTopic>().ToList();
        var hash = new XxHash3();
        found.ForEach(topic => Add(hash, topics.HashOf(topic), sizeof(long)));
        return found.Count == 0 ? None : (long)hash.GetCurrentHashAsUInt64();
    }

    /// <param name="topic">The topic.</param>
    /// <param name="racksOf">The racks of a partition's replicas.</param>
    public static long OfTopic(GroupTopic topic, Func<int, IEnumerable<string>> racksOf)
    {
        var hash = new XxHash3();
        var id = topic.Id.ToByteArray(bigEndian: true);
        Add(hash, FormatVersion, sizeof(byte));
        Add(hash, BinaryPrimitives.ReadInt64BigEndian(id), sizeof(long));
        Add(hash, BinaryPrimitives.ReadInt64BigEndian(id.AsSpan(sizeof(long))), sizeof(long));
        Add(hash, topic.Name);
        Add(hash, topic.PartitionsCount, sizeof(int));
        for (var partition = 0; partition < topic.PartitionsCount; partition++)
        {
            Add(hash, partition, sizeof(int));
            foreach (var rack in racksOf(partition).Order(StringComparer.Ordinal))
            {
                Add(hash, rack.Length, sizeof(int));
                Add(hash, rack);
            }
        }

        return (long)hash.GetCurrentHashAsUInt64();
    }

    // Java's characters, and then their number.
    private static void Add(XxHash3 hash, string text)
    {
        foreach (var character in text)
        {
            Add(hash, character, sizeof(char));
        }

        Add(hash, text.Length, sizeof(int));
    }

    private static void Add(XxHash3 hash, long number, int sizeInBytes)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        hash.Append(bytes[..sizeInBytes]);
    }
}
