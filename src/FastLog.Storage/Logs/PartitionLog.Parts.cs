using System.Buffers;
using FastLog.Platform.Sharing;
using FastLog.Storage.Segments;
using FastLog.Storage.Transactions;

namespace FastLog.Storage;

/// <content>What callers ask of a log, and one of its parts does.</content>
public sealed partial class PartitionLog
{
    /// <inheritdoc cref="SegmentSet.TieredEndOffset"/>
    public long TieredEndOffset
    {
        get => Set.TieredEndOffset;
        set => Set.TieredEndOffset = value;
    }

    /// <inheritdoc cref="SegmentSet.HasUntieredStart"/>
    public bool HasUntieredStart => Set.HasUntieredStart;

    /// <inheritdoc cref="TimeSearch.MaxTimestampMs"/>
    public long MaxTimestampMs => Times.MaxTimestampMs;

    private TimeSearch Times => field ??= new(Set, Reader);

    /// <inheritdoc cref="LogReader.Read"/>
    public ReadResult Read(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch) =>
        Reader.Read(offset, maxBytes, upperBoundOffset, atLeastOneBatch);

    /// <inheritdoc cref="LogReader.ReadRecords"/>
    public ReadResult ReadRecords(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch) =>
        Reader.ReadRecords(offset, maxBytes, upperBoundOffset, atLeastOneBatch);

    /// <inheritdoc cref="LogReader.ReadCommitted"/>
    public ReadResult ReadCommitted(
        long offset, int maxBytes, long lastStableOffset, bool atLeastOneBatch, List<AbortedTransaction> aborted) =>
        Reader.ReadCommitted(offset, maxBytes, lastStableOffset, atLeastOneBatch, aborted);

    /// <inheritdoc cref="LogReader.ReadBatches"/>
    public BatchCursor ReadBatches(
        long fromOffset, long upperBoundOffset, int readBytesMax = BatchCursor.ReadBytesMax) =>
        Reader.ReadBatches(fromOffset, upperBoundOffset, readBytesMax);

    /// <inheritdoc cref="LogReader.MayReadFromDisk"/>
    public bool MayReadFromDisk(long offset, int maxBytes) => Reader.MayReadFromDisk(offset, maxBytes);

    /// <inheritdoc cref="LogReader.TryReadNothing"/>
    public ReadResult? TryReadNothing(long offset) => Reader.TryReadNothing(offset);

    /// <inheritdoc cref="LogReader.FindLoad"/>
    public PageLoad? FindLoad(long offset, int maxBytes, BacklogKind kind) => Reader.FindLoad(offset, maxBytes, kind);

    /// <inheritdoc cref="LogReader.Load"/>
    public CheckedBytes Load(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch) =>
        Reader.Load(offset, maxBytes, upperBoundOffset, atLeastOneBatch);

    /// <inheritdoc cref="TimeSearch.OffsetForTimestamp"/>
    public TimestampedOffset OffsetForTimestamp(long timestampMs, long firstOffset = 0) =>
        Times.OffsetForTimestamp(timestampMs, firstOffset);

    /// <inheritdoc cref="TimeSearch.MaxTimestampOffset"/>
    public TimestampedOffset MaxTimestampOffset() => Times.MaxTimestampOffset();

    /// <inheritdoc cref="AbortSearch.AbortedTransactions"/>
    public void AbortedTransactions(long fetchOffset, long upperBoundOffset, List<AbortedTransaction> aborted) =>
        new AbortSearch(Set).AbortedTransactions(fetchOffset, upperBoundOffset, aborted);

    /// <inheritdoc cref="AbortSearch.AbortedBetween"/>
    public List<AbortedTransaction> AbortedBetween(long firstOffset, long endOffset) =>
        new AbortSearch(Set).AbortedBetween(firstOffset, endOffset);

    /// <inheritdoc cref="AbortSearch.AbortedRanges"/>
    public AbortedRange[] AbortedRanges(long firstOffset, long endOffset) =>
        new AbortSearch(Set).AbortedRanges(firstOffset, endOffset);

    /// <inheritdoc cref="LogProducers.LastStableOffset"/>
    public long LastStableOffset(long highWatermark) => Producers.LastStableOffset(highWatermark);

    /// <inheritdoc cref="LogProducers.GuardTransaction"/>
    public TransactionGuard? GuardTransaction(
        long producerId, short producerEpoch, int baseSequence, bool movesEpoch = false) =>
        Producers.GuardTransaction(producerId, producerEpoch, baseSequence, movesEpoch);

    /// <inheritdoc cref="LogProducers.ActiveProducers"/>
    public List<ActiveProducer> ActiveProducers() => Producers.ActiveProducers();

    /// <inheritdoc cref="LogProducers.CheckProducers"/>
    public int CheckProducers(long expirationMs) => Producers.CheckProducers(expirationMs);

    /// <inheritdoc cref="LogProducers.ExpireProducers"/>
    public int ExpireProducers(long expirationMs) => Producers.ExpireProducers(expirationMs);

    /// <inheritdoc cref="LogProducers.TellAppendTimes"/>
    public byte[] TellAppendTimes(long fetchOffset, long highWatermark) =>
        Producers.TellAppendTimes(fetchOffset, highWatermark);

    /// <inheritdoc cref="LogProducers.AgeCopies"/>
    public void AgeCopies(ReadOnlySpan<byte> told, long committedEndOffset) =>
        Producers.AgeCopies(told, committedEndOffset);

    /// <summary>Whether the log keeps state for a producer.</summary>
    public bool KnowsProducer(long producerId)
    {
        using (Set.InMemory())
        {
            return Producers.Table.Find(producerId) is not null;
        }
    }

    /// <inheritdoc cref="LogProducers.ProducerSnapshotAt"/>
    public byte[] ProducerSnapshotAt(long offset) => Producers.ProducerSnapshotAt(offset);

    /// <inheritdoc cref="LogRolls.MayRollFor"/>
    public bool MayRollFor(in ReadOnlySequence<byte> records) => Rolls.MayRollFor(records);

    /// <inheritdoc cref="LogRolls.Roll"/>
    public void Roll() => Rolls.Roll();

    /// <inheritdoc cref="LogCuts.TruncateTo"/>
    public void TruncateTo(long offset) => Cuts.TruncateTo(offset);

    /// <inheritdoc cref="LogCuts.TruncateFullyAndStartAt"/>
    public void TruncateFullyAndStartAt(long offset, ReadOnlyMemory<byte> producerSnapshot = default) =>
        Cuts.TruncateFullyAndStartAt(offset, producerSnapshot);

    /// <inheritdoc cref="LogCuts.AdvanceLogStart"/>
    public void AdvanceLogStart(long offset) => Cuts.AdvanceLogStart(offset);

    /// <inheritdoc cref="LogCuts.DeferLogStart"/>
    public Action DeferLogStart(long offset) => Cuts.DeferLogStart(offset);

    /// <inheritdoc cref="LogRetention.FindExpiredEnd"/>
    public long FindExpiredEnd(long firstOffset, long endOffset) => Retention.FindExpiredEnd(firstOffset, endOffset);

    /// <inheritdoc cref="SegmentReplacement.NoteLeaderCompacted"/>
    public void NoteLeaderCompacted() => Replacement.NoteLeaderCompacted();

    /// <summary>When the last records were written here, whatever their timestamps are.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public long ReadLastWrittenMs() => Set.Segments.LastOrDefault(segment => segment.SizeInBytes > 0) is { } last
        ? Set.Store.Files.FileModifiedMs(last.Log.File.Path)
        : Set.NowMs;
}
