using FastLog.Client.Errors;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Transactions;

/// <summary>The transactions of one producer: carries out with the coordinators what <see cref="TransactionState"/>
/// allows, and tells senders what they may send.</summary>
/// <param name="cluster">The way to the coordinators.</param>
/// <param name="options">The producer's settings.</param>
/// <param name="onJoined">Called when partitions that somebody waits for have become part of the transaction.</param>
internal sealed class ProducerTransactions(
    ClusterClient cluster, ProducerOptions options, Action onJoined) : IDisposable
{
    private const short ProduceVersionMaxOfOld = 11;

    private readonly Lock _gate = new();
    private readonly TransactionState _state = new();
    private readonly TransactionRequests _requests = new(cluster, options);
    private readonly AsyncSignal _quiet = new();
    private CancellationTokenSource _givingUp = new();
    private Task _joining = Task.CompletedTask;
    private bool _isJoining;
    private int _appending;
    private int _commitsAsked;

    /// <summary>Why records cannot be stored any more, or null.</summary>
    public KafkaException? Failure => _state.Failure;

    /// <summary>Whether a transaction takes records, or took them and is not ended yet.</summary>
    public bool IsOpen => _state.Phase is TransactionPhase.Open or TransactionPhase.Flushing or TransactionPhase.Broken
        or TransactionPhase.Aborting;

    /// <summary>The highest version of produce requests: brokers open transactions by themselves from 12 on.</summary>
    public short ProduceVersionMax => _state.MovesEpoch ? short.MaxValue : ProduceVersionMaxOfOld;

    /// <summary>A record is about to be appended; <see cref="EndAppend"/> follows. The transaction does not end in
    /// between.</summary>
    /// <exception cref="KafkaException">The transaction takes no more records after an error.</exception>
    /// <exception cref="InvalidOperationException">No transaction is open.</exception>
    public void BeginAppend()
    {
        Interlocked.Increment(ref _appending);
        while (_state.Phase != TransactionPhase.Open)
        {
            EndAppend();
            _state.Require(TransactionPhase.Open);
            Interlocked.Increment(ref _appending);
        }
    }

    /// <summary>The record was appended, or will not be.</summary>
    public void EndAppend()
    {
        if (Interlocked.Decrement(ref _appending) == 0 && _state.Phase != TransactionPhase.Open)
        {
            _quiet.Set();
        }
    }

    /// <summary>A batch is about to be sent: under which id and epoch. False when that has to be waited for.</summary>
    public bool TryJoin(TopicAndPartition partition, out SequenceAssignment first)
    {
        lock (_gate)
        {
            first = _state.Producer;
            if (_state.TryJoin(partition))
            {
                return true;
            }

            if (!_isJoining && _state.TakeWanted() is { Count: > 0 } wanted)
            {
                var producer = first;
                _isJoining = true;
                _joining = Task.Run(() => JoinAsync(producer, wanted, _givingUp.Token));
            }

            return false;
        }
    }

    /// <summary>Records were given up, so that the transaction cannot be committed.</summary>
    /// <param name="failure">Why.</param>
    /// <param name="leavesGap">Whether they had a sequence number.</param>
    public void OnLost(KafkaException failure, bool leavesGap)
    {
        lock (_gate)
        {
            if (leavesGap)
            {
                _state.OnGap();
            }

            _state.Fail(failure);
        }
    }

    /// <summary>Gets the producer its id, unless it has one.</summary>
    /// <exception cref="KafkaException">Refused, or no answer in time.</exception>
    public async Task InitAsync(CancellationToken cancellationToken)
    {
        if (_state.Phase == TransactionPhase.New)
        {
            await TakeEpochAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Opens a transaction.</summary>
    /// <exception cref="KafkaException">The producer cannot go on, or there is no answer in time.</exception>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        await InitAsync(cancellationToken).ConfigureAwait(false);
        _state.Require(TransactionPhase.Ready);
        var movesEpoch = await _requests.MovesEpochAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            _state.Begin(movesEpoch);
            if (_givingUp.IsCancellationRequested)
            {
                _givingUp.Dispose();
                _givingUp = new CancellationTokenSource();
            }
        }
    }

    /// <summary>Makes a group's offsets part of the transaction.</summary>
    /// <exception cref="KafkaException">They are not, so the transaction has to be aborted.</exception>
    public async Task SendOffsetsAsync(
        ConsumerGroupMetadata group,
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets,
        CancellationToken cancellationToken)
    {
        bool isNewGroup;
        lock (_gate)
        {
            isNewGroup = _state.AddGroup(group.GroupId);
        }

        try
        {
            if (isNewGroup)
            {
                await _requests.AddOffsetsAsync(_state.Producer, group.GroupId, cancellationToken)
                    .ConfigureAwait(false);
            }

            await _requests.CommitOffsetsAsync(_state.Producer, group, offsets, _state.MovesEpoch, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            throw Fail(TransactionErrors.InTransaction(e.ErrorCode, e.Message, e));
        }
        catch (OperationCanceledException e)
        {
            // Nobody knows whether the offsets are in it, and a commit without them would have records read twice.
            Fail(TransactionErrors.InTransaction(
                ErrorCode.RequestTimedOut, $"group {group.GroupId}: sending offsets was cancelled", e));
            throw;
        }
    }

    /// <summary>Takes no more records; ends when all that are on their way to a batch are in one.</summary>
    public async Task BeginFlushAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _state.Flush();
        }

        await WaitForAppendsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Commits; all records are stored, or some were lost.</summary>
    /// <exception cref="KafkaException">It is not committed, but for
    /// <see cref="KafkaException.MayHaveCommitted"/>.</exception>
    public async Task CommitAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _commitsAsked = _state.Phase == TransactionPhase.Committing ? _commitsAsked : 0;
            _state.Commit();
        }

        try
        {
            if (_state.HasBegun)
            {
                var next = await _requests.EndAsync(
                    _state.Producer, isCommit: true, _state.MovesEpoch, () => _commitsAsked++, cancellationToken)
                    .ConfigureAwait(false);
                Take(next);
            }
        }
        catch (KafkaException e)
        {
            // Whoever was fenced before the first question was answered may have been so after it was committed.
            throw Fail(ProducerErrors.EndTxn(e.ErrorCode) == Reaction.EndProducer
                ? TransactionErrors.Fatal(
                    e, mayHaveCommitted: _commitsAsked > 1 && TransactionErrors.IsFenced(e.ErrorCode))
                : TransactionErrors.InTransaction(e.ErrorCode, e.Message, e));
        }

        End();
    }

    /// <summary>Takes no more records, and has those given up that are not sent yet.</summary>
    public async Task BeginAbortAsync(CancellationToken cancellationToken)
    {
        Task joining;
        lock (_gate)
        {
            _state.Abort();
            joining = _joining;
        }

        await _givingUp.CancelAsync().ConfigureAwait(false);

        await WaitForAppendsAsync(cancellationToken).ConfigureAwait(false);
        await joining.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Aborts; nothing of the transaction is on its way any more.</summary>
    /// <exception cref="KafkaException">The producer cannot go on. The transaction is aborted, or will be by the
    /// coordinator.</exception>
    public async Task AbortAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_state.HasBegun)
            {
                await EndAbortedAsync(cancellationToken).ConfigureAwait(false);
            }

            if (_state.NeedsNewEpoch)
            {
                await TakeEpochAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (KafkaException e) when (e is { IsRetriable: false, IsFatal: false })
        {
            throw Fail(TransactionErrors.Fatal(e));
        }

        End();
    }

    /// <summary>The producer is closed.</summary>
    public void Dispose() => _givingUp.Dispose();

    private async Task EndAbortedAsync(CancellationToken cancellationToken)
    {
        try
        {
            Take(await _requests.EndAsync(
                _state.Producer, isCommit: false, _state.MovesEpoch, static () => { }, cancellationToken)
                .ConfigureAwait(false));
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.InvalidTxnState)
        {
            // The coordinator has not heard of the transaction. What is still on its way to it must not open one.
            options.Logger.LogDebug("{Reason}", e.Message);
            lock (_gate)
            {
                _state.OnGap();
            }
        }

        lock (_gate)
        {
            _state.OnDecided();
        }
    }

    private async Task TakeEpochAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (producerId, epoch) =
                await _requests.InitAsync(_state.Producer, cancellationToken).ConfigureAwait(false);
            lock (_gate)
            {
                _state.Take(producerId, epoch);
            }
        }
        catch (KafkaException e) when (ProducerErrors.InitProducerId(e.ErrorCode) == Reaction.EndProducer)
        {
            throw Fail(TransactionErrors.Fatal(e));
        }
    }

    private void Take((long ProducerId, short Epoch) next)
    {
        lock (_gate)
        {
            if (next != (_state.Producer.ProducerId, _state.Producer.ProducerEpoch))
            {
                _state.Take(next.ProducerId, next.Epoch);
            }
        }
    }

    private void End()
    {
        lock (_gate)
        {
            _state.End();
        }
    }

    private KafkaException Fail(KafkaException failure)
    {
        lock (_gate)
        {
            _state.Fail(failure);
        }

        return failure;
    }

    private async Task WaitForAppendsAsync(CancellationToken cancellationToken)
    {
        // The phase was changed before: whoever comes now is refused.
        Interlocked.MemoryBarrier();
        using var registration = cancellationToken.UnsafeRegister(static quiet => ((AsyncSignal)quiet!).Set(), _quiet);
        while (Volatile.Read(ref _appending) > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await _quiet.WaitAsync().ConfigureAwait(false);
        }
    }

    private async Task JoinAsync(
        SequenceAssignment producer,
        IReadOnlyCollection<TopicAndPartition> partitions,
        CancellationToken cancellationToken)
    {
        try
        {
            await _requests.AddPartitionsAsync(producer, partitions, cancellationToken).ConfigureAwait(false);
            lock (_gate)
            {
                _state.OnJoined(partitions);
            }
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            var error = (e as KafkaException)?.ErrorCode ?? ErrorCode.NetworkException;
            // The coordinator may have heard of the partitions or not.
            OnLost(TransactionErrors.InTransaction(error, e.Message, e), leavesGap: true);
        }

        lock (_gate)
        {
            _isJoining = false;
        }

        onJoined();
    }
}
