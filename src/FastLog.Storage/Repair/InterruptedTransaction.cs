using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// A transaction that is open where lost offsets begin, and what the rest of the log tells of its end. Pure.
/// </summary>
/// <param name="producer">Its producer, as it was there.</param>
internal sealed class InterruptedTransaction(ProducerState producer)
{
    private RecordBatchHeader? _nextBatch;
    private (long Offset, short Epoch, bool IsAbort)? _nextMarker;
    private bool _isSettled;

    public ProducerState Producer => producer;

    /// <summary>Where its producer is known to have begun another transaction.</summary>
    public long SuccessorOffset { get; private set; } = long.MaxValue;

    /// <summary>Whether the next marker of its producer was found.</summary>
    public bool HasNextMarker => _nextMarker is not null;

    /// <summary>Whether that marker aborts.</summary>
    public bool IsAbortNext => _nextMarker is { IsAbort: true };

    /// <summary>How many records of its producer are lost, as far as their sequences tell.</summary>
    public int LostCount =>
        _nextBatch is { IsControl: false } next && next.ProducerEpoch == producer.Epoch && producer.Batches.Count > 0
            ? Math.Max(0, next.BaseSequence - producer.Batches.Newest.LastSequence - 1)
            : 0;

    /// <summary>Takes the next batch of its producer behind the lost offsets.</summary>
    public void Follow(in RecordBatchHeader header, EndMarker? marker)
    {
        _nextBatch ??= header;
        _nextMarker ??= marker is { } end ? (header.BaseOffset, header.ProducerEpoch, end.IsAbort) : null;
        if (!header.IsControl && header.ProducerEpoch != producer.Epoch)
        {
            Compare(header.BaseOffset);
        }
    }

    /// <summary>Takes the first offset of a transaction of its producer that was aborted or still open later. If that
    /// is this one, its end is taken care of.</summary>
    public void Compare(long firstOffset)
    {
        if (firstOffset > producer.TransactionFirstOffset)
        {
            SuccessorOffset = Math.Min(SuccessorOffset, firstOffset);
        }
        else
        {
            _isSettled |= firstOffset != ProducerState.NoTransaction;
        }
    }

    /// <summary>Whether it would stay open, or might share the outcome of another transaction.</summary>
    /// <param name="areAbortsKnown">Whether the indexes have all aborted transactions, so that it is committed.</param>
    /// <param name="lostCount">How many offsets are lost.</param>
    public bool NeedsMarker(bool areAbortsKnown, long lostCount)
    {
        if (_isSettled || _nextMarker is not { IsAbort: false } commit || commit.Offset > SuccessorOffset)
        {
            return !_isSettled;
        }

        // A commit that raises the epoch ends the only transaction of the epoch before. And one offset cannot hold
        // both a marker and the records of the next transaction.
        var isOwn = _nextBatch is { IsControl: false } ? commit.Epoch == producer.Epoch + 1 : lostCount == 1;
        return !isOwn && !areAbortsKnown;
    }
}
