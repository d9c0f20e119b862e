namespace FastLog.Client.Serialization;

/// <summary>Turns the bytes of records' keys or values into objects.</summary>
/// <typeparam name="T">What it gives.</typeparam>
/// <remarks>Several consumers may call it at once.</remarks>
public interface IDeserializer<T>
{
    /// <summary>Reads one key or value. It may wait, for a schema registry for example.</summary>
    /// <param name="bytes">The bytes, which it may keep. For null the consumer asks no deserializer.</param>
    /// <param name="context">The record's topic and headers.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <remarks>
    /// Throw <see cref="FormatException"/> when the bytes are at fault, so that no later try can read them. Only
    /// such a record may be skipped. Any other exception, such as that of a registry that is down, leaves the record
    /// to be read again.
    /// </remarks>
    ValueTask<T> DeserializeAsync(
        ReadOnlyMemory<byte> bytes, SerializationContext context, CancellationToken cancellationToken);
}
