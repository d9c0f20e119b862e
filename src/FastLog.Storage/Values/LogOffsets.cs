using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Where a log starts and ends, and how far it is on the disk. Each move first checks the order that STORAGE.md
/// promises: log start &lt;= log end, and recovery point &lt;= committed end &lt;= durable end &lt;= log end. A move
/// that would break it throws and changes nothing.
/// <para>Concurrency: whoever moves an offset holds the log's lock. Readers take none. Two offsets that are read one
/// after the other may be of before and after a move, so whoever relies on their order holds the lock too.</para>
/// </summary>
public sealed class LogOffsets
{
    private long _logStartOffset;
    private long _recoveryPoint;
    private long _committedEndOffset;
    private long _durableEndOffset;
    private long _logEndOffset;

    /// <summary>The offsets of a log that was just opened: all it holds is synced.</summary>
    public LogOffsets(long logStartOffset, long logEndOffset)
    {
        Invariant.Check(logStartOffset >= 0, "offsets count from 0");
        CheckStart(logStartOffset, logEndOffset);
        _logStartOffset = logStartOffset;
        _recoveryPoint = _committedEndOffset = _durableEndOffset = _logEndOffset = logEndOffset;
    }

    /// <summary>The first offset that can be read. DeleteRecords may move it beyond the recovery point.</summary>
    public long LogStartOffset => Volatile.Read(ref _logStartOffset);

    /// <summary>All below is synced in the segments' own files; recovery starts here after a crash.</summary>
    public long RecoveryPoint => Volatile.Read(ref _recoveryPoint);

    /// <summary>All below survives a crash: it is synced in the segments' files or in the commit journal.</summary>
    public long CommittedEndOffset => Volatile.Read(ref _committedEndOffset);

    /// <summary>All below may be acknowledged: it is committed when flush.messages is 1, else written.</summary>
    public long DurableEndOffset => Volatile.Read(ref _durableEndOffset);

    /// <summary>The offset that the next record gets.</summary>
    public long LogEndOffset => Volatile.Read(ref _logEndOffset);

    /// <summary>Records were written.</summary>
    /// <param name="nextOffset">The offset after the last of them.</param>
    /// <param name="isDurable">The log acknowledges what is written, and does not wait for a sync.</param>
    public void Append(long nextOffset, bool isDurable)
    {
        Invariant.Check(nextOffset > _logEndOffset, "an append moves the log's end");
        Volatile.Write(ref _logEndOffset, nextOffset);
        if (isDurable)
        {
            Volatile.Write(ref _durableEndOffset, nextOffset);
        }
    }

    /// <summary>All below an offset was committed.</summary>
    /// <returns>Whether the durable end moved.</returns>
    public bool Commit(long endOffset)
    {
        Invariant.Check(endOffset <= _logEndOffset, "what is committed was written");
        var advances = endOffset > _durableEndOffset;
        if (advances)
        {
            Volatile.Write(ref _durableEndOffset, endOffset);
        }

        if (endOffset > _committedEndOffset)
        {
            Volatile.Write(ref _committedEndOffset, endOffset);
        }

        return advances;
    }

    /// <summary>All below an offset is synced in the segments' own files.</summary>
    public void AdvanceRecoveryPoint(long offset)
    {
        Invariant.Check(offset <= _committedEndOffset, "the recovery point follows the committed end");
        if (offset > _recoveryPoint)
        {
            Volatile.Write(ref _recoveryPoint, offset);
        }
    }

    /// <summary>All that the log holds is synced in the segments' own files.</summary>
    public void CommitAll()
    {
        Commit(_logEndOffset);
        AdvanceRecoveryPoint(_logEndOffset);
    }

    /// <summary>Records before an offset were deleted.</summary>
    public void AdvanceLogStart(long offset)
    {
        Invariant.Check(offset >= _logStartOffset, "a log's start moves forward");
        CheckStart(offset, _logEndOffset);
        Volatile.Write(ref _logStartOffset, offset);
    }

    /// <summary>The first step of a cut: recovery is not to trust what lies at the offset or beyond.</summary>
    public void LowerRecoveryPoint(long offset)
    {
        if (offset < _recoveryPoint)
        {
            Volatile.Write(ref _recoveryPoint, offset);
        }
    }

    /// <summary>The second step of a cut: what lies at the offset or beyond no longer counts as durable.</summary>
    public void LowerDurableEnd(long offset)
    {
        Invariant.Check(_recoveryPoint <= offset, "the recovery point is lowered before the durable end");
        if (offset < _committedEndOffset)
        {
            Volatile.Write(ref _committedEndOffset, offset);
        }

        if (offset < _durableEndOffset)
        {
            Volatile.Write(ref _durableEndOffset, offset);
        }
    }

    /// <summary>The last step of a cut: the records at the offset and beyond are gone.</summary>
    public void CutTo(long offset)
    {
        Invariant.Check(offset <= _logEndOffset, "a cut does not move the log's end forward");
        CheckStart(_logStartOffset, offset);
        CheckLowered(offset);
        Volatile.Write(ref _logEndOffset, offset);
    }

    /// <summary>
    /// The last step of a cut that leaves nothing: the log is empty and goes on at an offset, which may lie anywhere.
    /// </summary>
    public void RestartAt(long offset)
    {
        Invariant.Check(offset >= 0, "offsets count from 0");
        CheckLowered(offset);
        // The end makes way before the start moves forward, and follows after the start has moved back.
        Volatile.Write(ref _logEndOffset, Math.Max(offset, _logEndOffset));
        Volatile.Write(ref _logStartOffset, offset);
        Volatile.Write(ref _logEndOffset, offset);
    }

    private static void CheckStart(long logStartOffset, long logEndOffset) =>
        Invariant.Check(logStartOffset <= logEndOffset, "a log never ends before it starts");

    private void CheckLowered(long offset) =>
        Invariant.Check(_durableEndOffset <= offset, "the durable end is lowered before the log's end");
}
