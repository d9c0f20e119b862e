using System.Buffers;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Logs;

namespace FastLog.Storage;

/// <content>The last step of an append: it writes batches behind the log's end, and then publishes them.</content>
public sealed partial class PartitionLog
{
    /// <param name="head">The header of the only batch, if it was patched; else empty.</param>
    /// <param name="rest">All that follows the head.</param>
    /// <param name="first">The header of the first batch.</param>
    /// <param name="batches">What holds of them all.</param>
    /// <param name="attempt">Gets the result.</param>
    /// <returns>False when nothing was decided: memory did not suffice, or an election came during the write.</returns>
    private bool TryWrite(
        scoped ReadOnlySpan<byte> head,
        in ReadOnlySequence<byte> rest,
        in RecordBatchHeader first,
        in Batches batches,
        ref Attempt attempt)
    {
        var rule = new RollRule(head.Length + rest.Length, batches.LastOffset, batches.MaxTimestampMs, attempt.NowMs);
        var active = Set.Segments[^1];
        using (active.Log.Acquire())
        {
            if (Rolls.Takes(active, rule, attempt.Config))
            {
                return TryWriteTo(active, head, rest, first, batches, ref attempt);
            }
        }

        if (DiskAccess.IsMemoryOnly)
        {
            return false;
        }

        Rolls.RollFor(first.BaseOffset, rule, attempt.Config);
        using var held = Set.Segments[^1].Log.Acquire();
        return TryWriteTo(Set.Segments[^1], head, rest, first, batches, ref attempt);
    }

    private bool TryWriteTo(
        LogSegment active,
        scoped ReadOnlySpan<byte> head,
        in ReadOnlySequence<byte> rest,
        in RecordBatchHeader first,
        in Batches batches,
        ref Attempt attempt)
    {
        Invariant.Check(first.BaseOffset >= active.BaseOffset, "a batch does not lie before its segment");
        if (active.SizeInBytes == 0)
        {
            active.FirstAppendMs = attempt.NowMs;
        }

        var isIndexed = active.Appender.TryPrepareIndexes();
        try
        {
            if (!Gathering.TryWrite(active, head, rest, attempt.Config, attempt.NowMs))
            {
                return false;
            }

            using (batches.HasAbort ? active.Transactions.Hold() : default)
            using (InMemoryUnlessHeld(attempt))
            {
                if (_electionsCount == attempt.ElectionsCount)
                {
                    var payload = head.IsEmpty ? rest.Slice(RecordBatchHeader.SizeInBytes) : rest;
                    Publish(active, first, payload, isIndexed, attempt);
                    (attempt.IsWritten, attempt.Listener) = (true, Commits.Listener);
                    attempt.Accept(first.BaseOffset, batches.LastOffset, LogStartOffset);
                }
            }

            if (!attempt.HoldsMemory)
            {
                EndAtDisk(active, attempt.IsWritten, batches.HasAbort);
            }

            return attempt.IsWritten;
        }
        catch (Exception failure) when (failure is not (DiskException or NeedsDiskException))
        {
            // The bytes, the indexes, the epochs and the producers may each have the batch or lack it.
            Set.Home.Halt(failure);
            throw;
        }
    }

    private void EndAtDisk(LogSegment active, bool isPublished, bool hasAbort)
    {
        if (!isPublished)
        {
            Unwrite(active);
            return;
        }

        active.Appender.StoreManyEntries();
        if (hasAbort)
        {
            active.Transactions.TryStore();
        }
    }

    // The payload begins behind the first header, and holds whole batches from there on.
    private void Publish(
        LogSegment active, RecordBatchHeader header, ReadOnlySequence<byte> payload, bool isIndexed, in Attempt attempt)
    {
        var (position, recordsCount) = (active.SizeInBytes, 0L);
        while (true)
        {
            active.Hints.Remember(active.Relative(header.BaseOffset), position);
            active.Appender.AccountInMemory(header, position, attempt.Config.IndexIntervalBytes, isIndexed);
            Set.Epochs.Assign(header.PartitionLeaderEpoch, header.BaseOffset);
            if (header.HasProducerId)
            {
                Producers.AccountProducer(active, header, payload, attempt.NowMs);
            }

            _appendedBatches++;
            recordsCount += header.RecordsCount;
            position = checked(position + (int)header.TotalSizeInBytes);
            var payloadBytes = header.TotalSizeInBytes - RecordBatchHeader.SizeInBytes;
            if (payload.Length == payloadBytes)
            {
                break;
            }

            payload = payload.Slice(payloadBytes);
            Invariant.Check(RecordBatchHeader.TryRead(payload, out header), "all batches written are accounted for");
            payload = payload.Slice(RecordBatchHeader.SizeInBytes);
        }

        _appendedBytes += position - active.SizeInBytes;
        _appendedRecords += recordsCount;
        active.Appender.Publish(header.NextOffset, position);
        Set.Offsets.Append(header.NextOffset, isDurable: !attempt.Config.SyncsBeforeAck);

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

    /// <summary>What holds of the batches of one append.</summary>
    /// <param name="LastOffset">The offset of their last record.</param>
    /// <param name="MaxTimestampMs">Their largest timestamp.</param>
    /// <param name="HasAbort">Whether one of them aborts a transaction.</param>
    private readonly record struct Batches(long LastOffset, long MaxTimestampMs, bool HasAbort);
}
