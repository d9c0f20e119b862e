using System.Buffers;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <content>Appending: the choice between memory and disk, and the checks and offsets of a batch.</content>
public sealed partial class PartitionLog
{
    [ThreadStatic]
    private static BatchReencoder? _reencoder;

    private long _appendedBytes;
    private long _appendedRecords;
    private long _appendedBatches;

    // The count of elections when the running append was judged.
    private int _judgedElectionsCount;

    /// <summary>Lets the logs of a directory take turns with their large batches.</summary>
    public SemaphoreSlim LargeBatches => Set.Store.Resources.LargeBatches;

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
        admission = Admit(records, origin, guard);
        var appended = TryAppend(records, admission, origin, leaderEpoch, Reach.Memory);
        result = appended.GetValueOrDefault();
        return appended is not null;
    }

    /// <summary>Appends batches that were checked already. It may wait for the disk.</summary>
    public AppendResult Append(
        in ReadOnlySequence<byte> records,
        in BatchAdmission admission,
        AppendOrigin origin,
        int leaderEpoch,
        bool mayUseReserve = false) =>
        TryAppend(records, admission, origin, leaderEpoch, mayUseReserve ? Reach.Reserve : Reach.Disk)!.Value;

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
                _judgedElectionsCount = _electionsCount;
                if (TryWrite(default, batch, header, header.LastOffset, header.MaxTimestamp, hasAbort: false) is null)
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
    public BatchAdmission Admit(in ReadOnlySequence<byte> records, AppendOrigin origin, TransactionGuard? guard)
    {
        BatchAdmission admission = origin == AppendOrigin.Client
            ? BatchAdmission.OfClient(records, Config, Set.NowMs)
            : BatchAdmission.OfTrusted(
                records, mayEndWithinBatch: origin is AppendOrigin.Replication or AppendOrigin.Mirror);
        return guard is null ? admission : admission with { Guard = guard };
    }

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
            ? BatchAdmission.OfClient(records, config, Set.NowMs, wasPutOff: true) with { Guard = admission.Guard }
            : admission;
        repacked = judged.Reencoding is { } how
            ? reencoder.Reencode(records, judged.First, how, config.CompressionLevelOf(how.Target))
            : null;
        return repacked is { } batch ? judged.AfterReencoding(batch, config) : judged;
    }

    /// <returns>Null when the batches need the disk and may use only memory.</returns>
    private AppendResult? TryAppend(
        in ReadOnlySequence<byte> records,
        in BatchAdmission admission,
        AppendOrigin origin,
        int leaderEpoch,
        Reach reach)
    {
        if (admission.Error != AppendError.None)
            return admission.ToRefusal();
        bool mayGather = Gathering.IsGathering && !admission.HasAbort;
        if (reach == Reach.Memory && !mayGather && Set.IsUsable)
            return null;
        if (admission.IsPutOff || admission.Reencoding is not null)
            return PrepareAndAppend(records, admission, leaderEpoch, reach);
        // A thread of the disk tries memory first too. Its pause would send the next append to the disk, and so on.
        Outcome? outcome = !Set.IsUsable ? Unusable
            : mayGather ? AppendInMemory(records, admission, origin, leaderEpoch)
            : null;
        if (outcome is null && reach != Reach.Memory)
            outcome = AppendAtDisk(records, admission, origin, leaderEpoch, reach == Reach.Reserve);
        if (outcome is { IsWritten: true } written)
            AnnounceAppend(written.Listener, written.Result.LastOffset + 1, written.IsDurable);
        return outcome?.Result;
    }

    // Packed before the log's lock is taken: several producers of one partition pack side by side.
    private AppendResult? PrepareAndAppend(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, int leaderEpoch, Reach reach)
    {
        if (reach == Reach.Memory && (admission.IsPutOff || BatchReencoder.IsBusy))
            return null;
        BatchReencoder reencoder = _reencoder ??= new BatchReencoder();
        try
        {
            BatchAdmission final = Prepare(records, admission, reencoder, out var repacked);
            return TryAppend(repacked ?? records, final, AppendOrigin.Client, leaderEpoch, reach);
        }
        finally
        {
            reencoder.Release();
        }
    }

    private Outcome? AppendInMemory(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, AppendOrigin origin, int leaderEpoch)
    {
        using var memory = Set.InMemory();
        try
        {
            return Set.AreAppendsPaused ? null : JudgeAndWrite(records, admission, origin, leaderEpoch);
        }
        catch (Exception failure) when (failure is NeedsDiskException or DiskException)
        {
            // All that can need a file comes before the first change.
            return null;
        }
    }

    private Outcome AppendAtDisk(
        in ReadOnlySequence<byte> records,
        in BatchAdmission admission,
        AppendOrigin origin,
        int leaderEpoch,
        bool mayUseReserve)
    {
        try
        {
            if (!mayUseReserve)
            {
                Set.Store.Space.RequireReserve();
            }

            using var paused = Set.PauseAppends();
            while (true)
            {
                if (JudgeAndWrite(records, admission, origin, leaderEpoch) is { } outcome)
                    return outcome;
                // An election came during the write. A leader's batch is judged again, in the new epoch.
                if (origin == AppendOrigin.Replication)
                    return Refused(AppendError.NotLeader, "The leader epoch has changed.");
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            if (mayUseReserve && Set.Store.Space.TryMakeRoom())
                return AppendAtDisk(records, admission, origin, leaderEpoch, mayUseReserve);
            Set.Store.Space.ReportRefusal(failure);
            return Refused(AppendError.NoSpace, "No space left on the log directory's device.");
        }
        catch (DiskException failure)
        {
            Set.Home.Fail(failure);
            return Refused(AppendError.StorageError, "The log directory failed.");
        }
    }

    /// <inheritdoc cref="TryWrite" path="/returns"/>
    private Outcome? JudgeAndWrite(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, AppendOrigin origin, int leaderEpoch)
    {
        if (!Set.IsUsable)
            return Unusable;
        if (admission.BatchesCount == 0)
            return new Outcome(Appended(LogEndOffset, LogEndOffset - 1, -1));
        using (Set.InMemory())
        {
            _judgedElectionsCount = _electionsCount;
            // An epoch in which this broker led and wrote nothing must not claim a gap that compaction
            // left at the leader.
            if (origin == AppendOrigin.Replication && admission.First.BaseOffset > LogEndOffset)
                Set.Epochs.TruncateFromEnd(LogEndOffset);
            if (origin != AppendOrigin.Replication && leaderEpoch < _fencedBelowEpoch)
                return Refused(AppendError.NotLeader, "Another broker leads the partition.");
            leaderEpoch = Math.Max(leaderEpoch, _begunEpoch);
        }

        if (origin == AppendOrigin.Mirror && admission.First.PartitionLeaderEpoch != leaderEpoch)
            return Refused(AppendError.NotLeader, "The leader epoch has changed.");
        if (origin is AppendOrigin.Replication or AppendOrigin.Mirror)
            return AppendAsGiven(records.Slice(0, admission.SizeInBytes), admission, origin);
        if (admission.First.HasProducerId && Judge(records, admission, origin) is { } verdict)
            return new Outcome(verdict);
        return admission.BatchesCount == 1
            ? AppendOne(records, admission, origin, leaderEpoch)
            : AppendRenumbered(records, admission, leaderEpoch);
    }

    private AppendResult? Judge(in ReadOnlySequence<byte> records, in BatchAdmission admission, AppendOrigin origin)
    {
        RecordBatchHeader header = admission.First;
        if (origin == AppendOrigin.Client && Damage.HoldsProducersBack)
        {
            return AppendResult.Failed(AppendError.StorageError, "The log is being repaired.");
        }

        var stored = new RetryLookup(Set);
        if (origin == AppendOrigin.Client && Producers.FindForgetful(header) is { } producer)
            stored.RecallEarlierBatches(producer);
        ProducerBatch duplicate = default;
        SequenceCheck check;
        bool isNewest;
        using (Set.InMemory())
        {
            check = origin == AppendOrigin.Client
                ? Producers.Table.Check(header, out duplicate, RestoredEndOffset)
                : Producers.Table.CheckCoordinator(
                    header,
                    header.IsControl ? EndMarker.Read(header, records.Slice(RecordBatchHeader.SizeInBytes)) : null,
                    admission.Guard);
            bool mayOpen = check == SequenceCheck.Accepted && header.IsTransactional && !header.IsControl;
            if (mayOpen && admission.Guard is { } guard)
                check = Producers.Table.CheckTransaction(header, guard);
            isNewest = check == SequenceCheck.Duplicate
                && duplicate == Producers.Table.Find(header.ProducerId)!.Batches.Newest;
        }

        switch (check)
        {
            case SequenceCheck.Accepted:
                return null;
            case SequenceCheck.Duplicate when !stored.HasBatchAt(duplicate.FirstOffset, out var isSkipped):
                // Only a producer's last batch can be appended again without breaking its order.
                return isSkipped && isNewest
                    ? null
                    : AppendResult.Failed(AppendError.StorageError, "The stored copy of the batch is damaged.");
            case SequenceCheck.Duplicate:
                // With log append time the first append stamped the batch, and the duplicate gets the same answer.
                long appendTimeMs = Config.MessageTimestampType == TimestampType.LogAppendTime ? duplicate.TimestampMs : -1;
                return Appended(duplicate.FirstOffset, duplicate.LastOffset, appendTimeMs, isDuplicate: true);
            case SequenceCheck.InvalidEpoch:
                return AppendResult.Failed(AppendError.InvalidProducerEpoch, "A newer instance of the producer has written to the partition.");
            case SequenceCheck.OutOfOrder:
                return AppendResult.Failed(AppendError.OutOfOrderSequenceNumber, "The batch's sequence does not follow the producer's last one.");
            case SequenceCheck.FencedCoordinator:
                return AppendResult.Failed(
                    AppendError.CoordinatorFenced, "A newer transaction coordinator has written to the partition.");
            case SequenceCheck.EndedTransaction:
                return AppendResult.Failed(
                    AppendError.InvalidTransactionState,
                    "The transaction has ended, or the partition is not part of it.");
            default:
                return AppendResult.Failed(
                    AppendError.InvalidTransactionState,
                    "The producer has an open transaction in this partition, and must commit or abort it first.");
        }
    }

    /// <summary>The timestamp to write over the header's with its type; null to leave both.</summary>
    private long? StampOf(AppendOrigin origin, in BatchAdmission admission, LogConfig config)
    {
        if (origin != AppendOrigin.Client)
            return null;
        if (config.MessageTimestampType == TimestampType.LogAppendTime)
            return Set.NowMs;
        return admission.First.MaxTimestamp == admission.MaxTimestampMs ? null : admission.MaxTimestampMs;
    }

    /// <summary>The way of a produce request: a patched copy of the header and the payload where it lies, in one write.</summary>
    private Outcome? AppendOne(
        in ReadOnlySequence<byte> batch, in BatchAdmission admission, AppendOrigin origin, int leaderEpoch)
    {
        LogConfig config = Config;
        long? stampMs = StampOf(origin, admission, config);
        Span<byte> patched = stackalloc byte[RecordBatchHeader.SizeInBytes];
        batch.Slice(0, RecordBatchHeader.SizeInBytes).CopyTo(patched);
        ReadOnlySequence<byte> payload = batch.Slice(RecordBatchHeader.SizeInBytes);
        long baseOffset = LogEndOffset;
        RecordBatchHeader.WriteBaseOffset(patched, baseOffset);
        RecordBatchHeader.WritePartitionLeaderEpoch(patched, leaderEpoch);
        if (stampMs is { } stamp)
        {
            RecordBatchHeader.WriteMaxTimestampAndType(patched, stamp, config.MessageTimestampType);
            RecordBatchHeader.RecomputeCrc(patched, payload);
        }
        bool isHeader = RecordBatchHeader.TryRead(patched, out RecordBatchHeader header);
        Invariant.Check(isHeader && header.BaseOffset == baseOffset, "a patched header reads as it was written");

        Outcome? outcome = TryWrite(
            patched, payload, header, header.LastOffset, header.MaxTimestamp, admission.HasAbort);
        return config.MessageTimestampType == TimestampType.LogAppendTime && outcome is { } written
            ? written with { Result = written.Result with { LogAppendTimeMs = stampMs ?? -1 } }
            : outcome;
    }

    /// <summary>Several batches of this process: numbered in a copy, so that they are written all or none.</summary>
    private Outcome? AppendRenumbered(in ReadOnlySequence<byte> records, in BatchAdmission admission, int leaderEpoch)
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
            return TryWrite(
                default, new(copy, 0, bytes.Length), first, next - 1, admission.MaxTimestampMs, admission.HasAbort);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(copy);
        }
    }

    private Outcome? AppendAsGiven(in ReadOnlySequence<byte> records, in BatchAdmission admission, AppendOrigin origin)
    {
        _hasCopied = true;
        if (admission.First.BaseOffset < LogEndOffset)
            return Refused(
                AppendError.UnexpectedOffset, "Replicated batches must start at or beyond the log end offset.");
        var outcome = TryWrite(
            default, records, admission.First, admission.LastOffset, admission.MaxTimestampMs, admission.HasAbort);
        if (origin == AppendOrigin.Mirror && outcome is not null)
        {
            // No producer can send such a batch again here, so its timestamp will do for its age.
            Producers.AgeCopies(told: [], LogEndOffset);
        }

        return outcome;
    }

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

    private static Outcome Unusable =>
        Refused(AppendError.StorageError, "The log is closed or its directory is offline.");

    private static Outcome Refused(AppendError error, string message) => new(AppendResult.Failed(error, message));

    private AppendResult Appended(long baseOffset, long lastOffset, long appendTimeMs, bool isDuplicate = false) => new()
    {
        Error = AppendError.None,
        BaseOffset = baseOffset,
        LastOffset = lastOffset,
        LogAppendTimeMs = appendTimeMs,
        LogStartOffset = LogStartOffset,
        IsDuplicate = isDuplicate,
    };

    /// <summary>What an append may use; each includes the one before.</summary>
    private enum Reach
    {
        Memory,
        Disk,
        Reserve,
    }

    /// <summary>The result of an append, and who is told of it once the locks are free.</summary>
    private readonly record struct Outcome(
        AppendResult Result, bool IsWritten = false, bool IsDurable = false, ILogEvents? Listener = null);
}
