using FastLog.Records;
using FastLog.Storage.Producers;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// Whether a log is known to be a part of its source's, and so where to fetch. A state machine without clock, lock or
/// log.
/// <para>The log has leader epochs of its own, and old sources have no topic ids. So after every interruption the last
/// batch is fetched again and compared. Where the source has compacted it away, the last one that it has kept
/// is sought: in growing steps back, and then forward.</para>
/// </summary>
internal sealed class SourceAgreement
{
    private const int StepBackFactor = 8;

    private (long? Offset, bool GoesForward) _search;
    private bool _isAgreed;
    private bool _probesEnd;
    private long _sourceStart;

    /// <summary>Whether the next fetch only asks if the source's log reaches this one's end.</summary>
    public bool IsProbing => _probesEnd;

    /// <summary>Whether the first batches of both logs from some offset on allow that they are the same.</summary>
    /// <param name="own">This log's batch.</param>
    /// <param name="theirs">The source's batch.</param>
    public static bool Matches(in RecordBatchHeader own, in RecordBatchHeader theirs)
    {
        // One side has compacted it away, or it only stands for records that are gone here.
        if (theirs.BaseOffset >= own.NextOffset || own.BaseOffset >= theirs.NextOffset
            || IsStandIn(own) || IsStandIn(theirs))
        {
            return true;
        }

        return (own.BaseOffset, own.LastOffset) == (theirs.BaseOffset, theirs.LastOffset)
            && (own.ProducerId, own.BaseSequence) == (theirs.ProducerId, theirs.BaseSequence)
            && (own.Crc == theirs.Crc || IsCleaned(own) || IsCleaned(theirs));

        static bool IsCleaned(in RecordBatchHeader batch) =>
            batch.RecordsCount <= batch.LastOffsetDelta || batch.HasDeleteHorizon;

        static bool IsStandIn(in RecordBatchHeader batch) => batch is { RecordsCount: 0, HasProducerId: false }
            || (ProducerReset.Matches(batch) && batch.MaxTimestamp <= 0);
    }

    /// <summary>Where to fetch: below the log's end to compare, beyond it where the source has deleted more.</summary>
    public long OffsetToAsk(long logStart, long logEnd) =>
        _sourceStart >= logEnd ? _sourceStart
        : _isAgreed || _probesEnd || logStart == logEnd ? logEnd
        : Math.Max(_search.Offset ?? logEnd - 1, Math.Max(logStart, _sourceStart));

    /// <summary>An answer below the log's end has shown no difference.</summary>
    /// <param name="askedOffset">What was asked for.</param>
    /// <param name="comparedEnd">Where its batches below the log's end ended; null if it had none.</param>
    /// <param name="hasLater">Whether it had batches beyond the log's end.</param>
    /// <param name="commonStart">From where on both sides have records.</param>
    /// <param name="logEnd">The log's end.</param>
    /// <returns>Whether that settles it. If not, <see cref="OffsetToAsk"/> has moved.</returns>
    public bool OnCompared(long askedOffset, long? comparedEnd, bool hasLater, long commonStart, long logEnd)
    {
        _search = comparedEnd < logEnd && !hasLater ? (comparedEnd, true)
            : comparedEnd is null && !_search.GoesForward && askedOffset > Math.Max(commonStart, _sourceStart)
                ? (Math.Max(commonStart, logEnd - ((logEnd - askedOffset) * StepBackFactor)), false)
            : (null, false);
        return _search.Offset is null;
    }

    /// <summary>The logs match, or nothing is left to compare.</summary>
    public void Agree() => _isAgreed = true;

    /// <summary>The source may have changed unseen.</summary>
    public void Doubt() => (_isAgreed, _probesEnd, _search) = (false, false, default);

    /// <summary>
    /// The source shows less than the log has. A new leader does so for a while; one that has lost the records refuses
    /// the log's end as out of range. So that and the last batch are asked for in turn.
    /// </summary>
    public void OnSourceShort() => (_isAgreed, _probesEnd, _search) = (false, !_probesEnd, default);

    /// <summary>The source has refused an offset, and told where its log starts.</summary>
    public void OnSourceStart(long offset) => (_sourceStart, _probesEnd) = (offset, false);
}
