namespace FastLog.Client.Hosting;

/// <summary>Processes the records of a hosted consumer, each in a scope of services of its own: one at a time,
/// unless <see cref="ConsumerOptions.HandlerConcurrency"/> allows more.</summary>
/// <typeparam name="TKey">The type of keys.</typeparam>
/// <typeparam name="TValue">The type of values.</typeparam>
public interface IRecordHandler<TKey, TValue>
{
    /// <summary>Processes one record, which is committed only after this has ended without an exception. After a crash
    /// or a rebalance the same record may come again.</summary>
    /// <param name="record">The record.</param>
    /// <param name="cancellationToken">Cancelled when the host stops and its shutdown timeout has passed.</param>
    Task HandleAsync(ConsumedRecord<TKey, TValue> record, CancellationToken cancellationToken);

    /// <summary>Decides on a record that <see cref="HandleAsync"/> failed on, or whose bytes are malformed.</summary>
    /// <param name="failed">The record and its failure.</param>
    /// <param name="cancellationToken">As in <see cref="HandleAsync"/>.</param>
    /// <returns>True to commit it as it is. False, the default, to try it again after a pause, while other partitions
    /// go on. An exception stops the host.</returns>
    Task<bool> TrySkipAsync(FailedRecord failed, CancellationToken cancellationToken) => Task.FromResult(false);
}

/// <summary>A record that could not be processed.</summary>
/// <param name="Record">The record as bytes, for a topic of dead letters for example.</param>
/// <param name="Exception">What the handler threw, or a <see cref="Serialization.DeserializationException"/>.</param>
/// <param name="Attempts">How often this consumer has tried it, from 1 on.</param>
public sealed record FailedRecord(ConsumedRecord Record, Exception Exception, int Attempts);
