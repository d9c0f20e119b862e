namespace FastLog.Client;

/// <summary>How a key chooses its partition. Names and results are those of librdkafka and Confluent.Kafka.</summary>
public enum Partitioner
{
    /// <summary>Murmur2, as in Kafka's Java client. Records without a key are spread (murmur2_random).</summary>
    Murmur2Random,

    /// <summary>Murmur2. No key counts as an empty one (murmur2).</summary>
    Murmur2,

    /// <summary>CRC-32, the default of librdkafka. Records with no key or an empty one are spread (consistent_random).
    /// </summary>
    ConsistentRandom,

    /// <summary>CRC-32. No key counts as an empty one (consistent).</summary>
    Consistent,

    /// <summary>FNV-1a, as in Sarama. Records without a key are spread (fnv1a_random).</summary>
    Fnv1ARandom,

    /// <summary>FNV-1a. No key counts as an empty one (fnv1a).</summary>
    Fnv1A,

    /// <summary>All records are spread, whatever their keys (random).</summary>
    Random,
}
