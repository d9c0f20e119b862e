using FastLog.Records;
using FastLog.Storage.Producers;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// Whether a log is known to be a part of its source's, and so where to fetch. A state machine without clock, lock or
/// log.
/// <para>The log has leader epochs of its own, and old sources have no topic ids. So after every interruption the last
/// batch is fetched again and compared.</para>
/// </summary>
internal sealed class SourceAgreement
{
    private bool _isAgreed;
    private bool _probesEnd;
    private long _sourceStart;

    /// <summary>Whether the next fetch only asks if the source's log reaches this one's end.</summary>
    public bool IsProbing => _probesEnd;

    /// <summary>Whether the source's first batch from the log's last offset on allows that the logs are the same.
    /// </summary>
    /// <param name="own">The batch that the log ends with.</param>
    /// <param name="theirs">The source's batch.</param>
    public static bool Matches(in RecordBatchHeader own, in RecordBatchHeader theirs)
    {
        // The source has compacted it away, or it only stands for records that are gone here.
        if (theirs.BaseOffset >= own.NextOffset || IsStandIn(own) || IsStandIn(theirs))
        {
            return true;
        }

        return (own.BaseOffset, own.LastOffset) == (theirs.BaseOffset, theirs.LastOffset)
            && (own.ProducerId, own.BaseSequence) == (theirs.ProducerId, theirs.BaseSequence)
            && (own.Crc == theirs.Crc || IsCleaned(own) || IsCleaned(theirs));

        static bool IsCleaned(in RecordBatchHeader batch) =>
            batch.RecordsCount <= batch.LastOffsetDelta || batch.HasDeleteHorizon;

        static bool IsStandIn(in RecordBatchHeader batch) => batch is { RecordsCount: 0, HasProducerId: false }
            || (ProducerReset.Matches(batch) && batch.MaxTimestamp == 0);
    }

    /// <summary>Where to fetch: below the log's end to compare, beyond it where the source has deleted more.</summary>
    public long OffsetToAsk(long logStart, long logEnd) =>
        _sourceStart >= logEnd ? _sourceStart
        : _isAgreed || _probesEnd || logStart == logEnd ? logEnd
        : logEnd - 1;

    /// <summary>The logs match, or nothing is left to compare.</summary>
    public void Agree() => _isAgreed = true;

    /// <summary>The source may have changed unseen.</summary>
    public void Doubt() => (_isAgreed, _probesEnd) = (false, false);

    /// <summary>
    /// The source shows less than the log has. A new leader does so for a while; one that has lost the records refuses
    /// the log's end as out of range. So that and the last batch are asked for in turn.
    /// </summary>
    public void OnSourceShort() => (_isAgreed, _probesEnd) = (false, !_probesEnd);

    /// <summary>The source has refused an offset, and told where its log starts.</summary>
    public void OnSourceStart(long offset) => (_sourceStart, _probesEnd) = (offset, false);
}
