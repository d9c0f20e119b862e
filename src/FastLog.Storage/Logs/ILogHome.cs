using FastLog.Storage.Gathering;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>What a log needs of the directory it lives in. Lock order: a log's lock first, then the directory's.</summary>
internal interface ILogHome
{
    IFileSystem Files { get; }

    /// <summary>The open files of the logs' segments and their bound.</summary>
    OpenSegmentFiles OpenFiles { get; }

    IndexCache IndexCache { get; }

    /// <summary>Where appends may be gathered; null when they must be written at once.</summary>
    AppendBuffer? AppendBuffer { get; }

    Flushing.Writeback Writeback { get; }

    TimeProvider Time { get; }

    ILogger Logger { get; }

    bool IsOffline { get; }

    /// <summary>producer.id.expiration.ms: for so long a producer that writes nothing is remembered.</summary>
    long ProducerIdExpirationMs { get; }

    /// <summary>log.cache.tail.bytes: how much of a segment's synced end stays in the page cache.</summary>
    int CachedTailBytes { get; }

    /// <summary>The log has something to sync: the flusher will come by.</summary>
    void MarkDirty(PartitionLog log);

    /// <summary>Returns once the names of the logs' directories survive a crash. The flusher sees to it before each round.</summary>
    void SyncNames();

    /// <summary>A write or a sync failed: the directory goes offline. Never called under a log's lock.</summary>
    void Fail(Exception failure);

    /// <summary>Whether producers may have what room there is: not before the directory's reserve is whole.</summary>
    bool TryKeepSpace();

    /// <summary>Why they are refused then.</summary>
    DiskException LackOfSpace { get; }

    /// <summary>
    /// Does a small write that a full disk must not stop, if need be in the room of the <see cref="SpaceReserve"/>: then it is
    /// begun again. Only for what frees space, or what a start or a stop cannot do without.
    /// </summary>
    void UseReserve(Action write);

    /// <summary>The disk refused such a write: true when there is more room now, and it should be tried again.</summary>
    bool TryMakeRoom();

    /// <summary>Something was refused because the disk is full; said in the log once in a while.</summary>
    void ReportNoSpace(DiskException failure);

    /// <summary>Returns once a crash cannot bring back a log start below the offset.</summary>
    void PersistLogStart(TopicPartition partition, long logStartOffset);

    /// <summary>Notes that the log is here and where it starts, unless that is known or the disk is full.</summary>
    void NoteStored(PartitionLog log);

    /// <summary>Returns once a crash cannot bring back a recovery point or another checkpoint of this log beyond the offset.</summary>
    void LowerRecoveryPoint(TopicPartition partition, long recoveryPoint);

    /// <summary>
    /// Returns once a crash cannot bring back from the commit journal what was appended up to now; what the journal
    /// vouched for is in the log's own files then. Called under the log's lock, after a cut was counted.
    /// </summary>
    void ForgetJournaled(PartitionLog log);

    /// <summary>Where the log's last cleaning ended; 0 when none is known of.</summary>
    long CleanedOffset(TopicPartition partition);

    /// <summary>Remembers where a cleaning ended.</summary>
    void PersistCleanedOffset(TopicPartition partition, long offset);

    /// <summary>What was last remembered of <see cref="CompactionState.TombstonesGoneBelow"/>; 0 for nothing.</summary>
    long TombstoneOffset(TopicPartition partition);

    /// <summary>Remembers it, unless it is no higher than before.</summary>
    void PersistTombstoneOffset(TopicPartition partition, long offset);

    /// <summary>Deletes a file or a directory that was renamed out of the way, after a while.</summary>
    void RemoveLater(string path, long delayMs);
}
