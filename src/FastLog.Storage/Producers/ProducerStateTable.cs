using FastLog.Records;
using FastLog.Storage.Producers;

namespace FastLog.Storage;

/// <summary>What the table says to a batch of an idempotent producer.</summary>
public enum SequenceCheck
{
    Accepted,
    Duplicate,
    InvalidEpoch,
    OutOfOrder,
    InvalidTransactionState,
    EndedTransaction,
    FencedCoordinator,
}

/// <summary>
/// All producers of one log: decides on duplicates and gaps (KIP-98, KIP-185), knows the open transactions. Pure: the
/// log feeds it batches in offset order, and after a reopen the same batches again. Used under the log's lock.
/// </summary>
public sealed partial class ProducerStateTable
{
    // A table that is being filled grows by so many and an eighth between two scans, which keeps their cost linear.
    public const int GrowthMin = 16;

    // Where the marks are lost or wrong, a producer with old timestamps looks expired, but may be about to send a batch
    // again. So a replay or a copy leaves so many of them, those that wrote last, to the broker's next check.
    public const int SparedCount = 64;

    private readonly Dictionary<long, ProducerState> _producers = [];
    private int _scannedCount;

    public int Count => _producers.Count;

    public IReadOnlyCollection<ProducerState> Producers => _producers.Values;

    /// <summary>The transactions that hold the last stable offset back.</summary>
    public UndecidedTransactions Undecided { get; } = new();

    /// <summary>First offset of the oldest open transaction; -1 when none is open.</summary>
    public long FirstOpenTransactionOffset => Undecided.FirstOpenOffset;

    /// <summary>Null for a producer that is not known.</summary>
    public ProducerState? Find(long producerId) => _producers.GetValueOrDefault(producerId);

    /// <summary>Judges a data batch with a producer id before it is appended.</summary>
    /// <param name="header">The batch.</param>
    /// <param name="duplicate">The stored batch that it repeats.</param>
    /// <param name="restoredEndOffset">Where the log ended when its topic was restored after a deletion. For the new
    /// topic id, some clients go on with their sequence numbers and others begin again.</param>
    public SequenceCheck Check(in RecordBatchHeader header, out ProducerBatch duplicate, long restoredEndOffset = 0)
    {
        duplicate = default;
        if (!_producers.TryGetValue(header.ProducerId, out ProducerState? producer))
            return SequenceCheck.Accepted;
        ref ProducerBatches batches = ref producer.Batches;
        bool sameEpoch = producer.Epoch == header.ProducerEpoch;
        bool isNext = sameEpoch && batches.Count > 0 && header.BaseSequence == Following(batches.Newest.LastSequence);

        // Only in a restored topic can a producer have used the next sequence before.
        if (sameEpoch && (!isNext || restoredEndOffset > 0)
            && batches.TryFind(header.BaseSequence, header.LastSequence, out duplicate)
            && (duplicate.LastOffset >= restoredEndOffset || duplicate.TimestampMs == header.MaxTimestamp))
        {
            // A producer that uses a sequence again after an abort would take the aborted batch for its new one.
            return header.IsTransactional && !IsInOpenTransaction(producer, duplicate)
                ? SequenceCheck.OutOfOrder
                : SequenceCheck.Duplicate;
        }
        if (header.ProducerEpoch < producer.Epoch)
            return SequenceCheck.InvalidEpoch;

        // An epoch begins with sequence 0, also where a marker came first and is all that the log knows of it.
        bool isFirst = !sameEpoch
            || (batches.Count == 0 && producer.TransactionFirstOffset == ProducerState.NoTransaction);
        if (isFirst && header.BaseSequence != 0)
            return SequenceCheck.OutOfOrder;
        if (sameEpoch && batches.Count > 0 && !isNext && batches.Newest.LastOffset >= restoredEndOffset)
            return SequenceCheck.OutOfOrder;
        if (!header.IsTransactional && producer.TransactionFirstOffset != ProducerState.NoTransaction)
            return SequenceCheck.InvalidTransactionState;
        return SequenceCheck.Accepted;
    }

    /// <summary>The producer of a batch that may be stored before all that are remembered of it; else null.</summary>
    public ProducerState? FindForgetful(in RecordBatchHeader header) =>
        _producers.TryGetValue(header.ProducerId, out var producer)
        && producer is { LacksEarlierBatches: true, Batches.Count: > 0 and < ProducerBatches.Capacity }
        && producer.Epoch == header.ProducerEpoch
        && RecordBatchHeader.IsSequenceAfter(producer.Batches.Oldest.FirstSequence, header.LastSequence)
            ? producer
            : null;

    /// <summary>Whether a batch leaves a gap behind what its producer has written, which may be nothing.</summary>
    public bool LacksBatchBefore(in RecordBatchHeader header)
    {
        if (!_producers.TryGetValue(header.ProducerId, out var producer))
        {
            return header.BaseSequence > 0;
        }

        return producer.Epoch == header.ProducerEpoch && producer.Batches.Count > 0
            ? RecordBatchHeader.IsSequenceAfter(header.BaseSequence, Following(producer.Batches.Newest.LastSequence))
            : producer.Epoch <= header.ProducerEpoch && header.BaseSequence > 0;
    }

    /// <summary>Whether <see cref="Check"/> cannot see a gap before a batch, because its producer is unknown or has
    /// not written since the topic was restored.</summary>
    public bool TakesAnySequence(in RecordBatchHeader header, long restoredEndOffset) =>
        !_producers.TryGetValue(header.ProducerId, out var producer)
        || (producer.Epoch == header.ProducerEpoch
            && producer.Batches.Count > 0
            && producer.Batches.Newest.LastOffset < restoredEndOffset);

    /// <summary>Takes over a batch that is in the log now. Batches without a producer id change nothing.</summary>
    /// <param name="header">The batch as it lies in the log.</param>
    /// <param name="marker">What a control batch says; null when compaction emptied it.</param>
    /// <returns>The transaction that the batch aborted, to be noted in its segment's index; else null.</returns>
    public AbortedTransactionEntry? Append(in RecordBatchHeader header, EndMarker? marker)
    {
        if (!header.HasProducerId)
            return null;
        if (ProducerReset.Matches(header))
        {
            Reset(header.LastOffset);
            return null;
        }

        ProducerState producer = GetOrAdd(header.ProducerId);
        if (header.ProducerEpoch != producer.Epoch)
        {
            producer.Epoch = header.ProducerEpoch;
            producer.HasEpochOfMarker = header.IsControl;
            producer.Batches.Clear();
        }
        producer.LastTimestampMs = header.MaxTimestamp;
        TransactionGuard? guard = null;
        if (header.IsTransactional)
            _guards.Remove(header.ProducerId, out guard);
        if (header.IsControl)
            return marker is { } end ? EndTransaction(producer, header.LastOffset, end) : null;
        producer.Batches.Add(
            new ProducerBatch(header.LastSequence, header.LastOffset, header.LastOffsetDelta, header.MaxTimestamp));
        if (header.IsTransactional && producer.TransactionFirstOffset == ProducerState.NoTransaction)
        {
            producer.TransactionFirstOffset = header.BaseOffset;
            producer.EndsInLaterEpoch = producer.HasEpochOfMarker && guard is { MovesEpoch: true };
            Undecided.Open(header.BaseOffset);
        }
        return null;
    }

    /// <summary>Takes over a producer from a snapshot.</summary>
    public void Restore(ProducerState producer)
    {
        _producers[producer.ProducerId] = producer;
        if (producer.TransactionFirstOffset != ProducerState.NoTransaction)
            Undecided.Open(producer.TransactionFirstOffset);
    }

    /// <summary>
    /// What a snapshot at an earlier offset has to tell: each producer's newest batch before it that may still be sent
    /// again, and the transactions that began before it and are still open. The batches behind it tell the rest.
    /// </summary>
    public ProducerStateTable Before(long offset)
    {
        ProducerStateTable earlier = new();
        foreach (ProducerState producer in Producers)
        {
            ProducerState then = new(producer.ProducerId)
            {
                Epoch = producer.Epoch,
                CoordinatorEpoch = producer.CoordinatorEpoch,
                LastTimestampMs = producer.LastTimestampMs,
            };
            if (producer.TransactionFirstOffset < offset)
                then.TransactionFirstOffset = producer.TransactionFirstOffset;
            if (producer.Batches.NewestBefore(offset) is { } batch)
                then.Batches.Add(batch);
            // One without any batch still fences the epochs before that of its last marker.
            if (then.Batches.Count > 0 || producer.Batches.Count == 0 || then.TransactionFirstOffset != ProducerState.NoTransaction)
                earlier.Restore(then);
        }
        return earlier;
    }

    /// <summary>Takes over the transactions that are about to begin, which no batch tells of.</summary>
    public void CopyGuardsOf(ProducerStateTable other)
    {
        foreach (var (producerId, guard) in other._guards)
        {
            _guards[producerId] = guard;
        }
    }

    public void Clear()
    {
        _producers.Clear();
        _guards.Clear();
        Undecided.Clear();
    }

    /// <summary>Forgets producers that wrote nothing for so long, unless a transaction of theirs is open.</summary>
    /// <param name="expiry">Which producers those are.</param>
    /// <param name="sparedCount">How many of them stay all the same: those that wrote last.</param>
    public int Expire(in ProducerExpiry expiry, int sparedCount = 0)
    {
        ExpireGuards(expiry.TimeMs);
        int before = _producers.Count;
        PriorityQueue<long, long>? spared = null;
        foreach ((long id, ProducerState producer) in _producers)
        {
            if (!expiry.AppliesTo(producer))
            {
                continue;
            }

            if (sparedCount == 0 || producer.Batches.Count == 0)
            {
                _producers.Remove(id);
                continue;
            }

            (spared ??= new()).Enqueue(id, producer.Batches.Newest.LastOffset);
            if (spared.Count > sparedCount)
            {
                _producers.Remove(spared.Dequeue());
            }
        }

        _scannedCount = _producers.Count;
        if (_producers.Capacity > 4 * (_scannedCount + GrowthMin))
        {
            _producers.TrimExcess();
        }

        return before - _producers.Count;
    }

    /// <summary>
    /// For a replay or a copy of old batches. The leader forgot their producers one by one, and all of them together
    /// may not fit the heap.
    /// </summary>
    /// <returns>How many were forgotten.</returns>
    public int ExpireIfGrown(in ProducerExpiry expiry) =>
        Count >= _scannedCount + (_scannedCount / 8) + GrowthMin ? Expire(expiry, SparedCount) : 0;

    // A transaction that is still open here has lost its records with the log's start.
    private void Reset(long markerOffset)
    {
        while (Undecided.FirstOpenOffset is not ProducerState.NoTransaction and var firstOffset)
        {
            Undecided.End(firstOffset, markerOffset);
        }

        _producers.Clear();
        _guards.Clear();
    }

    private AbortedTransactionEntry? EndTransaction(ProducerState producer, long markerOffset, EndMarker end)
    {
        long firstOffset = producer.TransactionFirstOffset;
        producer.TransactionFirstOffset = ProducerState.NoTransaction;
        producer.EndsInLaterEpoch = false;
        producer.CoordinatorEpoch = end.CoordinatorEpoch;
        if (firstOffset == ProducerState.NoTransaction)
            return null;
        Undecided.End(firstOffset, markerOffset);
        long stable = Undecided.FirstOpenOffset;
        return end.IsAbort
            ? new AbortedTransactionEntry(
                producer.ProducerId, firstOffset, markerOffset, stable == ProducerState.NoTransaction ? markerOffset + 1 : stable)
            : null;
    }

    private static bool IsInOpenTransaction(ProducerState producer, in ProducerBatch batch) =>
        producer.TransactionFirstOffset != ProducerState.NoTransaction
        && batch.FirstOffset >= producer.TransactionFirstOffset;

    private static int Following(int sequence) => RecordBatchHeader.IncrementSequence(sequence, 1);

    private ProducerState GetOrAdd(long producerId)
    {
        if (!_producers.TryGetValue(producerId, out ProducerState? producer))
        {
            producer = new ProducerState(producerId);
            _producers.Add(producerId, producer);
        }
        return producer;
    }
}
