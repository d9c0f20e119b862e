using FastLog.Client.Serialization;

namespace FastLog.Client;

/// <summary>Reads typed records, one at a time. Code that takes it instead of <see cref="Consumer{TKey, TValue}"/> can
/// be tested with a fake.</summary>
/// <typeparam name="TKey">The type of keys.</typeparam>
/// <typeparam name="TValue">The type of values.</typeparam>
/// <remarks>A record counts as processed when the application asks for the next one, commits, or calls
/// <see cref="CloseAsync"/>. Disposing alone does not commit the last record, so an exception loses none.</remarks>
public interface IConsumer<TKey, TValue> : IAsyncDisposable
{
    /// <inheritdoc cref="Consumer.Subscribe(IEnumerable{string}, IRebalanceListener?)"/>
    void Subscribe(IEnumerable<string> topics, IRebalanceListener? listener = null);

    /// <summary>Waits for the next record.</summary>
    /// <exception cref="DeserializationException">The next call tries the same record again, unless
    /// <see cref="Skip"/> comes first.</exception>
    /// <exception cref="KafkaException">Reading a partition failed for good; reading the others can go on.</exception>
    ValueTask<ConsumedRecord<TKey, TValue>> ConsumeAsync(CancellationToken cancellationToken = default);

    /// <summary>Says that the last record was not processed: it is not committed, and is read again.</summary>
    /// <exception cref="InvalidOperationException">The last call of <see cref="ConsumeAsync"/> gave no record.
    /// </exception>
    void PutBack();

    /// <summary>Passes over the record that could not be deserialized, as if it was processed.</summary>
    /// <exception cref="InvalidOperationException">The last call of <see cref="ConsumeAsync"/> met no such record.
    /// </exception>
    void Skip();

    /// <summary>Commits all records that were read, the last one included.</summary>
    /// <exception cref="KafkaException">They are not committed; another member may have the partitions.</exception>
    Task CommitAsync(CancellationToken cancellationToken = default);

    /// <summary>Commits all records that were read if commits are automatic, leaves the group, and disposes.</summary>
    /// <param name="cancellationToken">Closes without a commit.</param>
    Task CloseAsync(CancellationToken cancellationToken = default);
}
