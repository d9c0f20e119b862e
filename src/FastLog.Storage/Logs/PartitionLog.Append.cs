using System.Buffers;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Logs;

namespace FastLog.Storage;

/// <content>Appending: the choice between memory and disk, and the checks and offsets of a batch.</content>
public sealed partial class PartitionLog
{
    [ThreadStatic]
    private static BatchReencoder? _reencoder;

    private long _appendedBytes;
    private long _appendedRecords;
    private long _appendedBatches;

    /// <summary>Lets the logs of a directory take turns with their large batches.</summary>
    public SemaphoreSlim LargeBatches => Set.Resources.LargeBatches;

    /// <summary>What was appended since the log was opened; bytes as they lie in the log.</summary>
    public (long Bytes, long Records, long Batches) Totals =>
        (Volatile.Read(ref _appendedBytes), Volatile.Read(ref _appendedRecords), Volatile.Read(ref _appendedBatches));

    /// <summary>
    /// Appends whole batches. Synchronous: when it returns without an error the records are readable,
    /// and durable once <see cref="DurableEndOffset"/> passed them. The bytes are not kept.
    /// </summary>
    /// <param name="records">Exactly one batch from a client; one or more otherwise.</param>
    /// <param name="origin">Who appends; replicated batches keep their offsets and epochs, all others get new ones.</param>
    /// <param name="leaderEpoch">The epoch of the leader that appends; ignored for replicated batches.</param>
    /// <param name="mayUseReserve">
    /// A full disk must not stop it: it may use the room that the directory keeps for what frees space.
    /// </param>
    /// <param name="guard">See <see cref="GuardTransaction"/>; null lets every transaction begin.</param>
    public AppendResult Append(
        in ReadOnlySequence<byte> records,
        AppendOrigin origin,
        int leaderEpoch,
        bool mayUseReserve = false,
        TransactionGuard? guard = null) =>
        Append(records, Admit(records, origin, guard), origin, leaderEpoch, mayUseReserve);

    /// <summary>
    /// Appends or refuses batches if that needs no disk. Otherwise it changes nothing and returns false, and the caller
    /// appends them with their admission on <see cref="Writes"/>. Each caller keeps its own batches in order.
    /// </summary>
    public bool TryAppendToMemory(
        in ReadOnlySequence<byte> records,
        AppendOrigin origin,
        int leaderEpoch,
        TransactionGuard? guard,
        out BatchAdmission admission,
        out AppendResult result)
    {
        var attempt = new Attempt(origin, leaderEpoch, Config, Set.NowMs);
        admission = AdmitFor(records, attempt, guard);
        var isDecided = TryAppend(records, admission, ref attempt, Reach.Memory);
        result = attempt.Result;
        return isDecided;
    }

    /// <summary>Appends batches that were checked already. It may wait for the disk.</summary>
    public AppendResult Append(
        in ReadOnlySequence<byte> records,
        in BatchAdmission admission,
        AppendOrigin origin,
        int leaderEpoch,
        bool mayUseReserve = false)
    {
        var attempt = new Attempt(origin, leaderEpoch, Config, Set.NowMs);
        TryAppend(records, admission, ref attempt, mayUseReserve ? Reach.Reserve : Reach.Disk);
        return attempt.Result;
    }

    /// <summary>Copies a hole of the leader's log, so that this one can take the records behind it.</summary>
    /// <param name="placeholder">What <see cref="PartitionRepair.PlaceholderAt"/> gave there. It is ignored unless it
    /// begins at this log's end.</param>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public void AppendHole(byte[] placeholder)
    {
        Set.RunLocked(() =>
        {
            if (RecordBatchHeader.TryRead(placeholder, out var header) && Placeholder.Matches(header)
                && header.BaseOffset == LogEndOffset)
            {
                var batch = new ReadOnlySequence<byte>(placeholder, 0, RecordBatchHeader.SizeInBytes);
                var attempt = new Attempt(AppendOrigin.Replication, -1, Config, Set.NowMs)
                {
                    ElectionsCount = _electionsCount,
                };
                var batches = new Batches(header.LastOffset, header.MaxTimestamp, HasAbort: false);
                if (!TryWrite(default, batch, header, batches, ref attempt))
                    return;
                Damage.UnreplayedOffset ??= header.BaseOffset;
                Damage.ReportBatch(Set.Segments[^1], Set.Segments[^1].SizeInBytes - (int)batch.Length, header.BaseOffset);
            }
        });
        AnnounceAppend(Commits.Listener, LogEndOffset, becameDurable: !Config.SyncsBeforeAck);
    }

    /// <summary>Whether a producer's batch would leave a gap, or be its first here with a sequence above 0.</summary>
    public bool LacksBatchBefore(in RecordBatchHeader header)
    {
        using (Set.InMemory())
        {
            return Producers.Table.LacksBatchBefore(header);
        }
    }

    /// <summary>Checks batches as far as that needs no state of the log. It takes no lock.</summary>
    public BatchAdmission Admit(in ReadOnlySequence<byte> records, AppendOrigin origin, TransactionGuard? guard) =>
        AdmitFor(records, new Attempt(origin, -1, Config, Set.NowMs), guard);

    /// <summary>Does the costly part of admitting a producer's batch: it judges one that was put off, and packs it anew
    /// where the topic has another compression.type. It may wait for other threads that do the same.</summary>
    /// <param name="records">The batch.</param>
    /// <param name="admission">What <see cref="Admit"/> has said of it.</param>
    /// <param name="reencoder">Holds the new batch until it is released.</param>
    /// <param name="repacked">What is to be appended in place of the batch; null for the batch itself.</param>
    public BatchAdmission Prepare(
        in ReadOnlySequence<byte> records,
        in BatchAdmission admission,
        BatchReencoder reencoder,
        out ReadOnlySequence<byte>? repacked)
    {
        LogConfig config = Config;
        BatchAdmission judged = admission.IsPutOff
            ? BatchAdmission.OfClient(records, config, Set.NowMs, admission.Guard, wasPutOff: true)
            : admission;
        repacked = judged.Reencoding is { } how
            ? reencoder.Reencode(records, judged.First, how, config.CompressionLevelOf(how.Target))
            : null;
        return repacked is { } batch ? judged.AfterReencoding(batch, config) : judged;
    }

    private static BatchAdmission AdmitFor(
        in ReadOnlySequence<byte> records, in Attempt attempt, TransactionGuard? guard) =>
        attempt.Origin == AppendOrigin.Client
            ? BatchAdmission.OfClient(records, attempt.Config, attempt.NowMs, guard)
            : BatchAdmission.OfTrusted(records, mayEndWithinBatch: attempt.KeepsOffsets, guard);

    /// <returns>False when the batches need the disk and may use only memory.</returns>
    private bool TryAppend(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt, Reach reach)
    {
        if (admission.Error != AppendError.None)
            return attempt.Refuse(admission.Error, admission.Message!, admission.RecordErrors);
        if (!Set.IsUsable)
            return attempt.RefuseAsUnusable();
        bool mayGather = Gathering.MayGather(attempt.Config) && !admission.HasAbort;
        if (reach == Reach.Memory && !mayGather)
            return false;
        if (admission.IsPutOff || admission.Reencoding is not null)
            return TryPrepareAndAppend(records, admission, ref attempt, reach);

        // A thread of the disk tries memory first too. Its pause would send the next append to the disk, and so on.
        if (!(mayGather && TryAppendInMemory(records, admission, ref attempt)))
        {
            if (reach == Reach.Memory)
                return false;
            AppendAtDisk(records, admission, ref attempt, mayUseReserve: reach == Reach.Reserve);
        }

        if (attempt.IsWritten)
            AnnounceAppend(attempt.Listener, attempt.Result.LastOffset + 1, !attempt.Config.SyncsBeforeAck);
        return true;
    }

    // Packed before the log's lock is taken: several producers of one partition pack side by side.
    private bool TryPrepareAndAppend(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt, Reach reach)
    {
        if (reach == Reach.Memory && (admission.IsPutOff || BatchReencoder.IsBusy))
            return false;
        BatchReencoder reencoder = _reencoder ??= new BatchReencoder();
        try
        {
            BatchAdmission final = Prepare(records, admission, reencoder, out var repacked);
            return TryAppend(repacked ?? records, final, ref attempt, reach);
        }
        finally
        {
            reencoder.Release();
        }
    }

    private bool TryAppendInMemory(in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt)
    {
        using var memory = Set.InMemory();
        attempt.HoldsMemory = true;
        try
        {
            return !Set.AreAppendsPaused && TryJudgeAndWrite(records, admission, ref attempt);
        }
        catch (Exception failure) when (failure is NeedsDiskException or DiskException)
        {
            // All that can need a file comes before the first change.
            return false;
        }
    }

    private void AppendAtDisk(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt, bool mayUseReserve)
    {
        attempt.HoldsMemory = false;
        try
        {
            if (!mayUseReserve)
            {
                Set.Store.Space.RequireReserve();
            }

            using var paused = Set.PauseAppends();
            attempt.NowMs = Set.NowMs;
            while (!TryJudgeAndWrite(records, admission, ref attempt))
            {
                // An election came during the write. A leader's batch is judged again, in the new epoch.
                if (attempt.Origin == AppendOrigin.Replication)
                {
                    attempt.Refuse(AppendError.NotLeader, "The leader epoch has changed.");
                    return;
                }
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            if (mayUseReserve && Set.Store.Space.TryMakeRoom())
            {
                AppendAtDisk(records, admission, ref attempt, mayUseReserve);
                return;
            }

            Set.Store.Space.ReportRefusal(failure);
            attempt.Refuse(AppendError.NoSpace, "No space left on the log directory's device.");
        }
        catch (DiskException failure)
        {
            Set.Home.Fail(failure);
            attempt.Refuse(AppendError.StorageError, "The log directory failed.");
        }
    }

    /// <inheritdoc cref="TryWrite" path="/returns"/>
    private bool TryJudgeAndWrite(in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt)
    {
        if (!Set.IsUsable)
            return attempt.RefuseAsUnusable();
        if (admission.BatchesCount == 0)
            return attempt.Accept(LogEndOffset, LogEndOffset - 1, LogStartOffset);

        // The config may have changed while the append waited for its lock.
        attempt.Config = Config;
        int leaderEpoch;
        using (InMemoryUnlessHeld(attempt))
        {
            attempt.ElectionsCount = _electionsCount;

            // An epoch in which this broker led and wrote nothing must not claim a gap that compaction
            // left at the leader.
            if (attempt.Origin == AppendOrigin.Replication && admission.First.BaseOffset > LogEndOffset)
                Set.Epochs.TruncateFromEnd(LogEndOffset);
            if (attempt.Origin != AppendOrigin.Replication && attempt.LeaderEpoch < _fencedBelowEpoch)
                return attempt.Refuse(AppendError.NotLeader, "Another broker leads the partition.");
            leaderEpoch = Math.Max(attempt.LeaderEpoch, _begunEpoch);
        }

        if (attempt.Origin == AppendOrigin.Mirror && admission.First.PartitionLeaderEpoch != leaderEpoch)
            return attempt.Refuse(AppendError.NotLeader, "The leader epoch has changed.");
        if (attempt.KeepsOffsets)
            return TryAppendAsGiven(records, admission, ref attempt);
        if (admission.First.HasProducerId && IsDecidedByProducer(records, admission, ref attempt))
            return true;
        return admission.BatchesCount == 1
            ? TryAppendOne(records, admission, leaderEpoch, ref attempt)
            : TryAppendRenumbered(records, admission, leaderEpoch, ref attempt);
    }

    /// <summary>The timestamp to write over the header's with its type; null to leave both.</summary>
    private long? StampOf(in BatchAdmission admission, in Attempt attempt)
    {
        if (attempt.Origin != AppendOrigin.Client)
            return null;
        if (attempt.Config.MessageTimestampType == TimestampType.LogAppendTime)
            return Set.NowMs; // Read under the lock, so that the times rise with the offsets.
        return admission.First.MaxTimestamp == admission.MaxTimestampMs ? null : admission.MaxTimestampMs;
    }

    /// <summary>The way of a produce: a patched copy of the header and the payload where it lies, in one write.
    /// </summary>
    private bool TryAppendOne(
        in ReadOnlySequence<byte> batch, in BatchAdmission admission, int leaderEpoch, ref Attempt attempt)
    {
        Span<byte> patched = stackalloc byte[RecordBatchHeader.SizeInBytes];
        batch.Slice(0, RecordBatchHeader.SizeInBytes).CopyTo(patched);
        ReadOnlySequence<byte> payload = batch.Slice(RecordBatchHeader.SizeInBytes);
        RecordBatchHeader.WriteBaseOffset(patched, LogEndOffset);
        RecordBatchHeader.WritePartitionLeaderEpoch(patched, leaderEpoch);
        if (StampOf(admission, attempt) is { } stampMs)
        {
            TimestampType type = attempt.Config.MessageTimestampType;
            RecordBatchHeader.WriteMaxTimestampAndType(patched, stampMs, type);
            RecordBatchHeader.RecomputeCrc(patched, payload);
            attempt.AppendTimeMs = type == TimestampType.LogAppendTime ? stampMs : -1;
        }

        RecordBatchHeader.TryRead(patched, out RecordBatchHeader header);
        var batches = new Batches(header.LastOffset, header.MaxTimestamp, admission.HasAbort);
        return TryWrite(patched, payload, header, batches, ref attempt);
    }

    /// <summary>Several batches of this process: numbered in a copy, so that they are written all or none.</summary>
    private bool TryAppendRenumbered(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, int leaderEpoch, ref Attempt attempt)
    {
        byte[] copy = ArrayPool<byte>.Shared.Rent(checked((int)admission.SizeInBytes));
        try
        {
            Span<byte> bytes = copy.AsSpan(0, (int)admission.SizeInBytes);
            records.CopyTo(bytes);
            long next = LogEndOffset;
            for (Span<byte> rest = bytes; !rest.IsEmpty;)
            {
                RecordBatchHeader.TryRead(rest, out RecordBatchHeader header);
                RecordBatchHeader.WriteBaseOffset(rest, next);
                RecordBatchHeader.WritePartitionLeaderEpoch(rest, leaderEpoch);
                next += header.LastOffsetDelta + 1L;
                rest = rest[(int)header.TotalSizeInBytes..];
            }

            RecordBatchHeader.TryRead(bytes, out RecordBatchHeader first);
            var batches = new Batches(next - 1, admission.MaxTimestampMs, admission.HasAbort);
            return TryWrite(default, new(copy, 0, bytes.Length), first, batches, ref attempt);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(copy);
        }
    }

    private bool TryAppendAsGiven(in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt)
    {
        _hasCopied = true;
        if (admission.First.BaseOffset < LogEndOffset)
            return attempt.Refuse(
                AppendError.UnexpectedOffset, "Replicated batches must start at or beyond the log end offset.");
        var batches = new Batches(admission.LastOffset, admission.MaxTimestampMs, admission.HasAbort);
        if (!TryWrite(default, records.Slice(0, admission.SizeInBytes), admission.First, batches, ref attempt))
            return false;
        if (attempt.Origin == AppendOrigin.Mirror)
        {
            // No producer can send such a batch again here, so its timestamp will do for its age.
            Producers.AgeCopies(told: [], LogEndOffset);
        }

        return true;
    }

    private LogLocks.MemoryScope InMemoryUnlessHeld(in Attempt attempt) =>
        attempt.HoldsMemory ? default : Set.InMemory();

    private void AnnounceAppend(ILogEvents? listener, long logEndOffset, bool becameDurable)
    {
        try
        {
            Commits.MarkDirtyIfDue(Config);
            listener?.OnAppended(logEndOffset);
            if (becameDurable)
                listener?.OnDurableEndAdvanced(logEndOffset);
        }
        catch (Exception failure)
        {
            // The log has a batch that the flusher or its replica may never hear of.
            Set.Home.Halt(failure);
            throw;
        }
    }

    /// <summary>What an append may use; each includes the one before.</summary>
    private enum Reach
    {
        Memory,
        Disk,
        Reserve,
    }
}
