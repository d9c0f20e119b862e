using System.Buffers.Binary;

namespace FastLog.Client;

/// <summary>Where a record with a key goes: by default, to the partition that Kafka's Java client picks.</summary>
public static class KeyPartitioner
{
    private const uint Multiplier = 0x5bd1e995;
    private const uint Seed = 0x9747b28c;
    private const int Shift = 24;

    private static readonly uint[] CrcTable = [.. Enumerable.Range(0, 256).Select(CrcOfByte)];

    /// <summary>The partition of <paramref name="key"/> among <paramref name="partitionsCount"/>.</summary>
    public static int PartitionFor(ReadOnlySpan<byte> key, int partitionsCount) =>
        PartitionFor(Partitioner.Murmur2, key, partitionsCount);

    /// <summary>MurmurHash2, 32 bits, with Kafka's seed, over little-endian words.</summary>
    public static int Murmur2(ReadOnlySpan<byte> data)
    {
        unchecked
        {
            uint hash = Seed ^ (uint)data.Length;
            while (data.Length >= sizeof(uint))
            {
                uint word = BinaryPrimitives.ReadUInt32LittleEndian(data) * Multiplier;
                word = (word ^ (word >> Shift)) * Multiplier;
                hash = (hash * Multiplier) ^ word;
                data = data[sizeof(uint)..];
            }

            for (int i = data.Length - 1; i >= 0; i--)
            {
                hash ^= (uint)data[i] << (8 * i);
            }

            if (!data.IsEmpty)
            {
                hash *= Multiplier;
            }

            hash = (hash ^ (hash >> 13)) * Multiplier;
            return (int)(hash ^ (hash >> 15));
        }
    }

    /// <summary>Whether a record may go to any partition.</summary>
    internal static bool Spreads(Partitioner partitioner, ReadOnlySpan<byte> key, bool keyIsNull) => partitioner switch
    {
        Partitioner.Murmur2Random or Partitioner.Fnv1ARandom => keyIsNull,
        Partitioner.ConsistentRandom => keyIsNull || key.IsEmpty,
        _ => partitioner == Partitioner.Random,
    };

    /// <summary>The partition of a record that is not spread.</summary>
    internal static int PartitionFor(Partitioner partitioner, ReadOnlySpan<byte> key, int partitionsCount)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(partitionsCount);
        var hash = partitioner switch
        {
            Partitioner.Consistent or Partitioner.ConsistentRandom => Crc32(key),
            Partitioner.Fnv1A or Partitioner.Fnv1ARandom => (uint)Math.Abs((long)Fnv1A(key)),
            _ => (uint)(Murmur2(key) & int.MaxValue),
        };
        return (int)(hash % (uint)partitionsCount);
    }

    // The CRC of zlib, not the CRC-32C of batches.
    private static uint Crc32(ReadOnlySpan<byte> data)
    {
        var crc = uint.MaxValue;
        foreach (var next in data)
        {
            crc = CrcTable[(crc ^ next) & 0xFF] ^ (crc >> 8);
        }

        return ~crc;
    }

    private static uint CrcOfByte(int value) =>
        Enumerable.Range(0, 8).Aggregate((uint)value, (crc, _) => (crc >> 1) ^ ((crc & 1) * 0xEDB88320));

    private static int Fnv1A(ReadOnlySpan<byte> data)
    {
        var hash = 2166136261;
        foreach (var next in data)
        {
            hash = unchecked((hash ^ next) * 16777619);
        }

        return unchecked((int)hash);
    }
}
