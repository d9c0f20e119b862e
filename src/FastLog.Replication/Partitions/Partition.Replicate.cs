using FastLog.Protocol;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <content>Writing: the one way of produces, markers, dead letters, coordinators and mirrors into the log.</content>
public sealed partial class Partition
{
    private AppendQueue? _appends;

    /// <summary>The way into the log for all who must not wait for its disk.</summary>
    public AppendQueue Appends =>
        _appends ?? Interlocked.CompareExchange(ref _appends, new AppendQueue(this), null) ?? _appends;

    /// <summary>
    /// Checks the in-sync replicas, appends one batch, waits for the high watermark, and checks them again. The caller
    /// never waits for the disk, and may reuse the batch's memory when the call returns. The optional check may refuse
    /// the batch, and is asked when all batches before it are in the log.
    /// </summary>
    /// <returns>None, or why the batch is not on every in-sync replica, or not for certain: REQUEST_TIMED_OUT when the
    /// time is up or the wait is cancelled.</returns>
    public async Task<ErrorCode> ReplicateAsync(
        ReadOnlyMemory<byte> batch,
        AppendOrigin origin,
        TransactionGuard? guard,
        Func<ErrorCode>? check,
        TimeSpan timeout,
        TimeProvider time,
        BackgroundWork background,
        CancellationToken cancellation)
    {
        var write = new AwaitedWrite(background);
        var append = BeginAppend(batch, origin, guard, done => Settle(write, done, origin, isAcksAll: true), check);
        Task limited = write.Done.Task.WaitAsync(timeout, time, cancellation);
        await limited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!write.Done.Task.IsCompleted)
        {
            Appends.Dismiss(append, new AppendOutcome(ErrorCode.RequestTimedOut));
            RemoveWaiter(write);
            write.OnSettled(ErrorCode.RequestTimedOut);
        }

        return await write.Done.Task.ConfigureAwait(false);
    }

    /// <summary>
    /// The first half of <see cref="ReplicateAsync"/>, for a coordinator. The task ends when the batch is in the log,
    /// is refused, or the partition fails. Whoever awaits it goes on upon the thread that ends it, and must be quick.
    /// </summary>
    public ValueTask<AppendOutcome> AppendAsync(ReadOnlyMemory<byte> batch, TransactionGuard? guard)
    {
        // A busy coordinator allocates nothing here.
        if (Appends.IsEmpty
            && !Refuses(AppendOrigin.Coordinator, isAcksAll: true, out _)
            && Log.TryAppendToMemory(new(batch), AppendOrigin.Coordinator, LeaderEpoch, guard, out _, out var appended))
        {
            return new(CountOwn(OutcomeOf(appended), CountedBytesOf(batch)));
        }

        var done = new TaskCompletionSource<AppendOutcome>();
        BeginAppend(batch, AppendOrigin.Coordinator, guard, done.SetResult, check: null);
        return new(done.Task);
    }

    /// <summary>The second half of <see cref="ReplicateAsync"/>, for a coordinator: it replays its records before it
    /// has an answer, and later answers wait for the same records.</summary>
    /// <returns>False if the offset is reached already: nothing was registered and nobody will be called.</returns>
    public bool TryWaitForReplication(PendingWrite write, long endOffset, bool isAcksAll)
    {
        write.IsAcksAll = isAcksAll;
        return isAcksAll ? TryWaitForHighWatermark(write, endOffset) : TryWaitForDurable(write, endOffset);
    }

    /// <summary>A write begins. It takes no lock and reads no clock.</summary>
    /// <returns>The mark for <see cref="MeasureFollowerWait"/>.</returns>
    public long MarkFollowerWait(bool isAcksAll) => Followers?.MarkWait(isAcksAll) ?? 0;

    /// <summary>For how much of a write's wait this broker's disk was ahead of a follower that counts, and which
    /// follower that mostly was. It takes no lock.</summary>
    /// <param name="isAcksAll">As for the mark.</param>
    /// <param name="mark">From <see cref="MarkFollowerWait"/>.</param>
    /// <param name="agoMs">The time since then.</param>
    public (long Ms, int FollowerId) MeasureFollowerWait(bool isAcksAll, long mark, long agoMs) =>
        Followers?.MeasureWait(isAcksAll, mark, agoMs) ?? (0, FollowerWaits.Nobody);

    /// <summary>What the first batch of a transaction needs to be appended, once its coordinator has agreed;
    /// <see cref="TransactionGuard.Opened"/> when it is open here, and nobody need be asked.</summary>
    public TransactionGuard GuardTransaction(long producerId, short producerEpoch, int baseSequence, bool movesEpoch) =>
        Log.GuardTransaction(producerId, producerEpoch, baseSequence, movesEpoch) ?? TransactionGuard.Opened;

    /// <summary>Whether a producer's batch would leave a gap, or be its first here with a sequence above 0.</summary>
    public bool LacksBatchBefore(in RecordBatchHeader batch) => Log.LacksBatchBefore(batch);

    /// <summary>Whether this broker began to lead within some time, and another one may have led before.</summary>
    public bool HasTakenOver(int withinMs) =>
        Log.HasTakenOver(withinMs, hasOtherReplicas: ReplicasCount > 1 || Replica.Mirror is not null)
        || Replica.HasHeldWrite(withinMs);

    /// <summary>Raises the log's start on this broker's disk; followers take it over. Waits for the disk.</summary>
    /// <returns>None, or why nothing is deleted.</returns>
    public ErrorCode DeleteRecordsBefore(long offset) =>
        WhyNotDeleted(offset) is not ErrorCode.None and var refusal ? refusal : RaiseLocalStart(offset);

    /// <summary>Why a write is neither taken nor kept waiting; None if it is.</summary>
    internal ErrorCode WhyUnwanted(AppendOrigin origin, bool isAcksAll) =>
        origin == AppendOrigin.Client && TurnsAway(isAcksAll) ? ErrorCode.NotLeaderOrFollower : Failure;

    /// <summary>The leader's checks right before an append.</summary>
    internal bool Refuses(AppendOrigin origin, bool isAcksAll, out AppendOutcome refusal)
    {
        Invariant.Check(origin != AppendOrigin.Replication, "what a leader appends is fenced by its epoch");
        string? reason = null;
        var error = WhyUnwanted(origin, isAcksAll);
        error = error == ErrorCode.None ? CheckWriter(origin, out reason) : error;
        error = error != ErrorCode.None ? error
            : Replica.TryHoldWrite() ? ErrorCode.NotLeaderOrFollower
            : isAcksAll && !HasEnoughInSyncReplicas ? ErrorCode.NotEnoughReplicas
            : ErrorCode.None;
        refusal = error == ErrorCode.None ? default : new(error, new() { Message = reason });
        return error != ErrorCode.None;
    }

    /// <summary>A log that was closed with its topic says only that it is closed; the partition knows why.</summary>
    internal AppendOutcome OutcomeOf(in AppendResult appended) => new(
        appended.Error == AppendError.StorageError && Failure != ErrorCode.None
            ? Failure
            : AppendErrors.ToErrorCode(appended.Error),
        appended);

    /// <summary>Tells a write of its refusal, or has it wait until its records may be acknowledged.</summary>
    public void Settle(PendingWrite? write, in AppendOutcome outcome, AppendOrigin origin, bool isAcksAll)
    {
        write?.IsOfClient = origin == AppendOrigin.Client;
        if (outcome.Error != ErrorCode.None)
        {
            write?.OnSettled(outcome.Error);
        }
        else if (write is not null && !TryWaitForReplication(write, outcome.Appended.LastOffset + 1, isAcksAll))
        {
            write.OnOffsetReached(this);
        }
    }

    // A transaction's marker is no record.
    private static int CountedBytesOf(ReadOnlyMemory<byte> batch) =>
        RecordBatchHeader.TryRead(batch.Span, out var header) && !header.IsControl ? batch.Length : 0;

    private AppendOutcome CountOwn(in AppendOutcome outcome, long bytes)
    {
        if (outcome.Error == ErrorCode.None && bytes > 0)
        {
            Replica.OnOwnAppend?.Invoke(Replica, bytes, outcome.Appended.LastOffset - outcome.Appended.BaseOffset + 1);
        }

        return outcome;
    }

    private CopiedAppend BeginAppend(
        ReadOnlyMemory<byte> batch,
        AppendOrigin origin,
        TransactionGuard? guard,
        Action<AppendOutcome> onDone,
        Func<ErrorCode>? check)
    {
        var bytes = CountedBytesOf(batch);
        var append = new CopiedAppend(outcome => onDone(CountOwn(outcome, bytes)), check)
        {
            Records = new(batch),
            Origin = origin,
            Guard = guard,
            IsAcksAll = true,
        };
        if (Appends.Add(append))
        {
            Appends.Start();
        }

        return append;
    }

    private void DismissAppends() => Volatile.Read(ref _appends)?.DismissUnwanted();

    private ErrorCode RaiseLocalStart(long offset)
    {
        try
        {
            Log.AdvanceLogStart(offset);
            return ErrorCode.None;
        }
        catch (Exception e) when (e is IOException or LogUnavailableException)
        {
            return ErrorCode.KafkaStorageError;
        }
    }

    private ErrorCode WhyNotDeleted(long offset) =>
        IsMirrored || Log.Config is { IsCompacted: true, IsDeleted: false } ? ErrorCode.PolicyViolation
        : offset < 0 || offset > HighWatermark ? ErrorCode.OffsetOutOfRange
        : ErrorCode.None;

    private sealed class AwaitedWrite(BackgroundWork background) : PendingWrite
    {
        public TaskCompletionSource<ErrorCode> Done { get; } = new(background.Signals);

        public override void OnSettled(ErrorCode error) => background.Give(Done, error);
    }
}
