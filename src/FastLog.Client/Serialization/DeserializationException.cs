namespace FastLog.Client.Serialization;

/// <summary>A deserializer failed. The consumer comes to the same record again unless it is told to skip it.</summary>
/// <param name="record">The record.</param>
/// <param name="isKey">Whether it was the key, and not the value.</param>
/// <param name="cause">What the deserializer threw.</param>
public sealed class DeserializationException(ConsumedRecord record, bool isKey, Exception cause) : Exception(
    $"{record.Topic}-{record.Partition}: the {(isKey ? "key" : "value")} at offset {record.Offset} cannot be "
        + $"deserialized: {cause.Message}",
    cause)
{
    /// <summary>The record as bytes, for a topic of dead letters for example.</summary>
    public ConsumedRecord Record => record;

    /// <summary>Whether it was the key, and not the value.</summary>
    public bool IsKey => isKey;

    /// <summary>Whether the bytes are at fault. If not, as with a schema registry that is down, a later try may read
    /// them.</summary>
    public bool IsMalformed => InnerException is FormatException;
}
