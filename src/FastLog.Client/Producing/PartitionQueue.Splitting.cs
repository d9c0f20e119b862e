using FastLog.Records;

namespace FastLog.Client;

/// <content>
/// Replacing a batch that the broker found too large by smaller ones.
/// <para>The parts take the batch's place in the order and its sequence numbers. So the batches after it stay valid,
/// a transaction keeps its epoch, and a broker that has the batch from an earlier attempt refuses the parts.</para>
/// </content>
internal sealed partial class PartitionQueue
{
    private long _splitAt;

    private void Split(ProducerBatch batch, long now)
    {
        // The producer does not know the broker's limit. Half of a refused batch is at least half of that limit.
        _batchSizeBytes = Math.Min(_batchSizeBytes, batch.EstimatedSizeInBytes / 2);
        _splitAt = now;
        var parts = batch.Split(_batchSizeBytes, resources.Batches);
        Invariant.Check(parts.Count > 1, "a batch was split into itself");
        RenumberAfter(batch.Number, parts.Count - 1);
        foreach (var part in parts)
        {
            _queue.PutBack(part);
        }

        resources.Batches.Return(batch);

        // The broker is well, so there is no pause. The batches in flight come back first, as after any refusal.
        (_isActive, _isRetrying) = (true, true);
    }

    /// <summary>The size for a new batch. The topic's limit may have been raised since the last split.</summary>
    private int BatchSizeAt(long now)
    {
        if (_batchSizeBytes < Options.BatchSizeBytes
            && Options.TimeProvider.GetElapsedTime(_splitAt, now).TotalMilliseconds > Options.MetadataAgeMsMax)
        {
            _batchSizeBytes = Options.BatchSizeBytes;
        }

        return _batchSizeBytes;
    }

    /// <summary>Frees the numbers that follow a batch's. They must stay consecutive for <see cref="IsTooFarAhead"/>.
    /// </summary>
    private void RenumberAfter(long number, int count)
    {
        for (var waiting = _queue.First; waiting is not null; waiting = waiting.Next)
        {
            waiting.Number = Moved(waiting.Number);
        }

        foreach (var sent in _inFlight)
        {
            sent.Number = Moved(sent.Number);
        }

        if (_open is { } open)
        {
            open.Number = Moved(open.Number);
        }

        _nextNumber = Moved(_nextNumber);
        _deliveredNumber = Moved(_deliveredNumber);
        _unstoredNumber = _unstoredNumber == long.MaxValue ? long.MaxValue : Moved(_unstoredNumber);

        long Moved(long other) => other > number ? other + count : other;
    }

    /// <summary>After a gap, parts that no broker has seen go to the next epoch at once. Waiting for the refusal of
    /// each would cost a pause for each, and there may be hundreds. Parts that a stored batch has overtaken stay, and
    /// fail.</summary>
    private void UnassignUnsentParts()
    {
        for (var waiting = _queue.First; waiting is not null; waiting = waiting.Next)
        {
            if (waiting is { Assignment.IsAssigned: true, WasSent: false, MayBeStored: false }
                && waiting.Number > _deliveredNumber)
            {
                NoteIfUnstored(waiting);
                waiting.Assignment = SequenceAssignment.None;
            }
        }
    }
}
