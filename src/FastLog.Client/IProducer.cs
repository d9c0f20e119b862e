namespace FastLog.Client;

/// <summary>Stores typed records. Code that takes it instead of <see cref="Producer{TKey, TValue}"/> can be tested
/// with a fake.</summary>
/// <typeparam name="TKey">The type of keys.</typeparam>
/// <typeparam name="TValue">The type of values.</typeparam>
public interface IProducer<TKey, TValue>
{
    /// <summary>Stores one record; ends when it is acknowledged. Records for one partition keep the order of the
    /// calls, awaited or not.</summary>
    /// <exception cref="KafkaException">It was not stored, or it is not known whether it was.</exception>
    /// <remarks>What a serializer throws comes through as it is, and nothing is stored.</remarks>
    Task<DeliveryResult> ProduceAsync(
        string topic, ProducerRecord<TKey, TValue> record, CancellationToken cancellationToken = default);

    /// <summary>Sends everything that was produced before, and ends when all of it was acknowledged or given up.
    /// </summary>
    Task FlushAsync(CancellationToken cancellationToken = default);
}
