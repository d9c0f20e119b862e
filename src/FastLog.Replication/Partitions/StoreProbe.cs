using FastLog.Storage;
using FastLog.Tiering.Restore;

namespace FastLog.Replication.Partitions;

/// <summary>
/// The open question whether the store has offsets that a replica and its metadata do not know. A node that was put
/// back from an older copy cannot tell that from a restart, so every replica asks at its broker's start.
/// </summary>
/// <param name="log">The replica's log.</param>
/// <param name="trustedEnd">Where its records end whose epochs count.</param>
internal sealed class StoreProbe(PartitionLog log, long trustedEnd)
{
    private const long Unknown = -1;

    private readonly long _logEndOffset = log.LogEndOffset;
    private volatile int _epochMax = log.EpochOf(trustedEnd - 1);
    private long _storeEndOffset = Unknown;
    private long _markedStart;
    private int _storeEpochMax;
    private long? _beganMs;
    private volatile bool _isOverdue;

    public bool IsAnswered => StoreEndOffset != Unknown;

    /// <summary>Where the store's history ends.</summary>
    public long StoreEndOffset => Volatile.Read(ref _storeEndOffset);

    /// <summary>The latest leader epoch of the log and the store. Only metadata from an older copy is behind it.
    /// </summary>
    public int EpochMax => _epochMax;

    /// <summary>Takes in what the store has from the remote log's end on.</summary>
    public void Answer(StoredPartition stored, long recordedEnd)
    {
        _epochMax = Math.Max(_epochMax, stored.LeaderEpochMax);
        (_markedStart, _storeEpochMax) = (stored.MarkedStart, stored.LeaderEpochMax);
        Volatile.Write(ref _storeEndOffset, Math.Max(stored.EndOffset, recordedEnd));
    }

    /// <summary>Whether the store has an offset, or has not had its time to answer yet.</summary>
    public bool MayHold(long offset) => IsAnswered ? offset < StoreEndOffset : !_isOverdue;

    /// <summary>Whether the log has an offset that the store neither deletes nor replaces, because a later leader wrote
    /// the log's end than any upload that is not recorded.</summary>
    public bool Spares(long offset, long recordedEnd) =>
        IsAnswered && offset >= _markedStart && log.LogEndOffset is var end && end >= Math.Max(offset, recordedEnd)
        && log.EpochOf(Math.Max(end - 1, log.LogStartOffset)) > _storeEpochMax;

    /// <summary>Whether a log that ends there has taken records while nobody knew what the store has.</summary>
    public bool WasPassedBy(long endOffset) => _isOverdue && endOffset > _logEndOffset;

    /// <summary>Stops waiting for a store that has answered no probe for a while. One caller at a time.</summary>
    public void NoteTime(long nowMs, long lastAnswerMs, int waitMsMax)
    {
        _beganMs ??= nowMs;
        _isOverdue |= !IsAnswered && nowMs - Math.Max(_beganMs.Value, lastAnswerMs) >= waitMsMax;
    }
}
