using FastLog.Records;

namespace FastLog.Storage;

/// <content>What coordinators write, and which transactions may begin (KIP-890).</content>
public sealed partial class ProducerStateTable
{
    private readonly Dictionary<long, TransactionGuard> _guards = [];

    /// <summary>The guard for a producer's next batch; null when its transaction is open here.</summary>
    public TransactionGuard? Guard(long producerId, short epoch, int baseSequence, bool movesEpoch, long nowMs)
    {
        if (HasOpenTransaction(producerId, epoch))
        {
            return null;
        }

        if (_guards.TryGetValue(producerId, out var known) && known.Epoch >= epoch)
        {
            if (known.Epoch > epoch)
            {
                // The batch is of before: it gets a guard that opens nothing.
                return new TransactionGuard(epoch, baseSequence, nowMs);
            }

            known.Include(baseSequence);
            return known;
        }

        return _guards[producerId] = new TransactionGuard(epoch, baseSequence, nowMs, movesEpoch);
    }

    /// <summary>Judges whether a transactional batch may be appended, its sequence apart.</summary>
    public SequenceCheck CheckTransaction(in RecordBatchHeader header, TransactionGuard guard)
    {
        if (HasOpenTransaction(header.ProducerId, header.ProducerEpoch))
        {
            return SequenceCheck.Accepted;
        }

        if (!_guards.TryGetValue(header.ProducerId, out var valid) || !ReferenceEquals(valid, guard))
        {
            return SequenceCheck.EndedTransaction;
        }

        var isFirst = !_producers.TryGetValue(header.ProducerId, out var producer)
            || producer.Epoch != header.ProducerEpoch
            || producer.Batches.Count == 0;
        // A producer that takes a new epoch from every end begins every transaction with sequence 0.
        var firstSequenceMax = guard.MovesEpoch ? 0 : guard.SequenceMin;
        return isFirst && header.BaseSequence > firstSequenceMax ? SequenceCheck.OutOfOrder : SequenceCheck.Accepted;
    }

    /// <summary>
    /// Judges what a coordinator writes in a producer's name: offsets, or the marker of a transaction.
    /// </summary>
    public SequenceCheck CheckCoordinator(in RecordBatchHeader header, EndMarker? marker, TransactionGuard? guard)
    {
        if (!_producers.TryGetValue(header.ProducerId, out var producer))
        {
            return SequenceCheck.Accepted;
        }

        // A copy of the marker with which this epoch began may come when the next transaction is open.
        var isLateMarker = guard == TransactionGuard.MarkerOfNextEpoch
            ? HasOpenTransaction(header.ProducerId, header.ProducerEpoch)
            : guard == TransactionGuard.Marker && producer.EndsInLaterEpoch && header.ProducerEpoch == producer.Epoch;
        return header.ProducerEpoch < producer.Epoch ? SequenceCheck.InvalidEpoch
            : marker is { } end && end.CoordinatorEpoch < producer.CoordinatorEpoch ? SequenceCheck.FencedCoordinator
            : isLateMarker ? SequenceCheck.InvalidEpoch
            : SequenceCheck.Accepted;
    }

    private bool HasOpenTransaction(long producerId, short epoch) =>
        _producers.TryGetValue(producerId, out var producer)
        && producer.TransactionFirstOffset != ProducerState.NoTransaction
        && producer.Epoch == epoch;

    private void ExpireGuards(long takenMsMax)
    {
        foreach (var (id, guard) in _guards)
        {
            if (guard.TakenMs <= takenMsMax)
            {
                _guards.Remove(id);
            }
        }
    }
}
