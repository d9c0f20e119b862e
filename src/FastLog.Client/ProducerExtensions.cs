namespace FastLog.Client;

/// <summary>Short forms for every <see cref="IProducer{TKey, TValue}"/>, which a fake need not implement.</summary>
public static class ProducerExtensions
{
    /// <summary>Stores a record of a key and a value, either of which may be null; ends when it is acknowledged.
    /// </summary>
    /// <exception cref="KafkaException">It was not stored, or it is not known whether it was.</exception>
    public static Task<DeliveryResult> ProduceAsync<TKey, TValue>(
        this IProducer<TKey, TValue> producer,
        string topic,
        TKey? key,
        TValue? value,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        return producer.ProduceAsync(topic, new ProducerRecord<TKey, TValue>(key, value), cancellationToken);
    }
}
