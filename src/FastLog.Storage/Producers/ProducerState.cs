namespace FastLog.Storage;

/// <summary>What a log knows of one producer.</summary>
public sealed class ProducerState(long producerId)
{
    public const long NoTransaction = -1;

    // Not readonly: the ring changes in place.
    private ProducerBatches _batches;

    public long ProducerId { get; } = producerId;

    public short Epoch { get; set; } = -1;

    public int CoordinatorEpoch { get; set; } = -1;

    /// <summary>First offset of the open transaction, or <see cref="NoTransaction"/>.</summary>
    public long TransactionFirstOffset { get; set; } = NoTransaction;

    /// <summary>
    /// Whether the epoch began with the marker of the transaction before: then its producer takes a new one from every
    /// end.
    /// </summary>
    public bool HasEpochOfMarker { get; set; }

    /// <summary>
    /// Whether the open transaction ends with a marker of a later epoch. Known only while this process has seen it
    /// begin.
    /// </summary>
    public bool EndsInLaterEpoch { get; set; }

    /// <summary>Timestamp of the newest batch, markers included.</summary>
    public long LastTimestampMs { get; set; } = -1;

    /// <summary>Whether it comes from a snapshot, and nobody has looked for its earlier batches in the log yet.</summary>
    public bool LacksEarlierBatches { get; set; }

    public ref ProducerBatches Batches => ref _batches;
}

/// <summary>A producer that is known to a log, as DescribeProducers shows it.</summary>
/// <param name="ProducerId">The producer's id.</param>
/// <param name="ProducerEpoch">Its newest epoch.</param>
/// <param name="LastSequence">Sequence of its newest record, -1 for none.</param>
/// <param name="LastTimestampMs">Timestamp in ms of its newest batch, -1 for none.</param>
/// <param name="CoordinatorEpoch">Epoch of the transaction coordinator that last wrote a marker, -1 for none.</param>
/// <param name="CurrentTransactionStartOffset">First offset of its open transaction, -1 for none.</param>
public readonly record struct ActiveProducer(
    long ProducerId,
    short ProducerEpoch,
    int LastSequence,
    long LastTimestampMs,
    int CoordinatorEpoch,
    long CurrentTransactionStartOffset);
