using System.Buffers;

namespace FastLog.Client.Serialization;

/// <summary>Turns the keys or the values of records into bytes.</summary>
/// <typeparam name="T">What it takes.</typeparam>
/// <remarks>Several threads may call it at once.</remarks>
public interface ISerializer<in T>
{
    /// <summary>Writes one key or value. It may wait, for a schema registry for example.</summary>
    /// <param name="value">Never null: the producer stores null as null, and asks no serializer.</param>
    /// <param name="output">Takes the bytes. It is lent until the returned task ends.</param>
    /// <param name="context">The record's topic and headers. Headers that are added are stored with it.</param>
    /// <param name="cancellationToken">Gives up.</param>
    ValueTask SerializeAsync(
        T value, IBufferWriter<byte> output, SerializationContext context, CancellationToken cancellationToken);
}
