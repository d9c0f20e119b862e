using System.Buffers;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <content>The last step of an append: it writes batches behind the log's end, and then publishes them.</content>
public sealed partial class PartitionLog
{
    /// <param name="head">The header of the only batch, if it was patched; else empty.</param>
    /// <param name="rest">All that follows the head.</param>
    /// <param name="first">The header of the first batch.</param>
    /// <param name="lastOffset">The offset of the last record.</param>
    /// <param name="maxTimestampMs">The largest timestamp.</param>
    /// <param name="hasAbort">Whether a batch aborts a transaction.</param>
    /// <returns>Null when nothing was appended: memory did not suffice, or an election came during the write.</returns>
    private Outcome? TryWrite(
        ReadOnlySpan<byte> head,
        in ReadOnlySequence<byte> rest,
        in RecordBatchHeader first,
        long lastOffset,
        long maxTimestampMs,
        bool hasAbort)
    {
        var config = Config;
        var rule = new RollRule(head.Length + rest.Length, lastOffset, maxTimestampMs, Set.NowMs);
        if (Rolls.SegmentFor(first.BaseOffset, rule, config) is not { } active)
        {
            return null;
        }

        using var held = active.Log.Acquire();
        var isIndexed = active.Appender.TryPrepareIndexes();
        try
        {
            return WriteAndPublish(active, head, rest, first, rule, config, isIndexed, hasAbort);
        }
        catch (Exception failure) when (failure is not (DiskException or NeedsDiskException))
        {
            // The bytes, the indexes, the epochs and the producers may each have the batch or lack it.
            Set.Home.Halt(failure);
            throw;
        }
    }

    private Outcome? WriteAndPublish(
        LogSegment active,
        ReadOnlySpan<byte> head,
        in ReadOnlySequence<byte> rest,
        in RecordBatchHeader first,
        in RollRule rule,
        LogConfig config,
        bool isIndexed,
        bool hasAbort)
    {
        if (Gathering.Write(active, head, rest, config, rule.NowMs) is null)
        {
            return null;
        }

        Outcome? outcome = null;
        using (hasAbort ? active.Transactions.Hold() : default)
        using (Set.InMemory())
        {
            if (_electionsCount == _judgedElectionsCount)
            {
                var payload = head.IsEmpty ? rest.Slice(RecordBatchHeader.SizeInBytes) : rest;
                Publish(active, first, payload, config, isIndexed, rule.NowMs);
                var result = Appended(first.BaseOffset, rule.LastOffset, -1);
                outcome = new Outcome(result, IsWritten: true, IsDurable: !config.SyncsBeforeAck, Commits.Listener);
            }
        }

        if (outcome is null)
        {
            Unwrite(active);
        }
        else if (!DiskAccess.IsMemoryOnly)
        {
            active.Appender.StoreManyEntries();
            if (hasAbort)
            {
                active.Transactions.TryStore();
            }
        }

        return outcome;
    }

    // The bytes begin behind the first header, and hold whole batches from there on.
    private void Publish(
        LogSegment active,
        RecordBatchHeader header,
        ReadOnlySequence<byte> bytes,
        LogConfig config,
        bool isIndexed,
        long nowMs)
    {
        var (position, recordsCount) = (active.SizeInBytes, 0L);
        while (true)
        {
            active.Hints.Remember(active.Relative(header.BaseOffset), position);
            active.Appender.AccountInMemory(header, position, config.IndexIntervalBytes, isIndexed);
            Set.Epochs.Assign(header.PartitionLeaderEpoch, header.BaseOffset);
            if (header.HasProducerId)
            {
                Producers.AccountProducer(active, header, bytes, nowMs);
            }

            _appendedBatches++;
            recordsCount += header.RecordsCount;
            position = checked(position + (int)header.TotalSizeInBytes);
            var payloadBytes = header.TotalSizeInBytes - RecordBatchHeader.SizeInBytes;
            if (bytes.Length == payloadBytes)
            {
                break;
            }

            bytes = bytes.Slice(payloadBytes);
            Invariant.Check(RecordBatchHeader.TryRead(bytes, out header), "all batches written are accounted for");
            bytes = bytes.Slice(RecordBatchHeader.SizeInBytes);
        }

        _appendedBytes += position - active.SizeInBytes;
        _appendedRecords += recordsCount;
        active.Appender.Publish(header.NextOffset, position);
        Set.Offsets.Append(header.NextOffset, isDurable: !config.SyncsBeforeAck);
        // A replicated batch may hold no records any more, and has to be synced all the same.
        Commits.CountUnflushed(Math.Max(recordsCount, 1));
    }

    // Nobody has seen the bytes. Mixed with a later append by a crash they would pass for damage, hence the sync.
    private void Unwrite(LogSegment active)
    {
        try
        {
            active.Appender.Trim();
            active.Appender.SyncRecords();
        }
        catch (DiskException failure)
        {
            throw failure.AsFinal();
        }

        if (active.BaseOffset > LogEndOffset)
        {
            // The log has rolled behind a gap that no segment can span. It ends there, as it would after a restart.
            using (Set.InMemory())
            {
                Set.Offsets.Append(active.BaseOffset, isDurable: !Config.SyncsBeforeAck);
            }

            Commits.MarkDirty();
        }
    }
}
