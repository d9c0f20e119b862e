using FastLog.Client.Transactions;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>
/// Transactions: records of any topics and offsets of any groups that count together or not at all. One is open at a
/// time. Calls that open and end them come one after another; records may come from any thread.
/// <para>Errors say what is left to do: after <see cref="KafkaException.RequiresAbort"/> the transaction has to be
/// aborted, after <see cref="KafkaException.IsFatal"/> the producer has to be disposed, and after
/// <see cref="KafkaException.IsRetriable"/> the same call may be made again.</para>
/// </content>
public sealed partial class Producer
{
    private readonly SemaphoreSlim _transactionCalls = new(1, 1);

    internal ProducerTransactions? Transactions => _resources.Transactions;

    /// <summary>
    /// Takes over <see cref="ProducerOptions.TransactionalId"/>: the transaction that the producer before this one has
    /// left open is aborted, and that producer can write no more. Does nothing when it was done.
    /// </summary>
    /// <remarks>Who reads, transforms and writes calls it before he looks where the group is to go on: then all that
    /// was committed counts.</remarks>
    /// <exception cref="KafkaException">Refused, or there was no answer within
    /// <see cref="ClientOptions.ApiTimeoutMs"/>.</exception>
    /// <exception cref="InvalidOperationException">The producer has no transactional id.</exception>
    public Task InitTransactionsAsync(CancellationToken cancellationToken = default) =>
        InTurnAsync(transactions => transactions.InitAsync(cancellationToken), cancellationToken);

    /// <summary>Opens a transaction; all records that are produced from now on belong to it. Calls
    /// <see cref="InitTransactionsAsync"/> first when nobody has.</summary>
    /// <exception cref="KafkaException">The producer cannot go on, or there was no answer within
    /// <see cref="ClientOptions.ApiTimeoutMs"/>.</exception>
    /// <exception cref="InvalidOperationException">A transaction is open already, or the producer has no transactional
    /// id.
    /// </exception>
    public Task BeginTransactionAsync(CancellationToken cancellationToken = default) =>
        InTurnAsync(transactions => transactions.BeginAsync(cancellationToken), cancellationToken);

    /// <summary>Has a group's offsets committed with the transaction, and not without it.</summary>
    /// <param name="offsets">What to commit: of each partition the offset of the next record to be read.</param>
    /// <param name="group">As whom: <see cref="Consumer.GroupMetadata"/>.</param>
    /// <param name="cancellationToken">Gives up; the transaction has to be aborted then.</param>
    /// <exception cref="KafkaException">They are not part of the transaction, which has to be aborted:
    /// IllegalGeneration or UnknownMemberId when another member may have the partitions by now, others.</exception>
    /// <exception cref="InvalidOperationException">No transaction is open.</exception>
    public Task SendOffsetsToTransactionAsync(
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets,
        ConsumerGroupMetadata group,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        ArgumentNullException.ThrowIfNull(group);
        return offsets.Count == 0
            ? Task.CompletedTask
            : InTurnAsync(
                transactions => transactions.SendOffsetsAsync(group, offsets, cancellationToken), cancellationToken);
    }

    /// <summary>Has all that a consumer has read committed with the transaction, as
    /// <see cref="Consumer.CommitAsync(CancellationToken)"/> would do without one.</summary>
    /// <param name="consumer">A consumer with a group and without automatic commits.</param>
    /// <param name="cancellationToken">Gives up; the transaction has to be aborted then.</param>
    /// <exception cref="KafkaException">They are not part of the transaction, which has to be aborted:
    /// IllegalGeneration or UnknownMemberId when another member may have the partitions by now, others.</exception>
    /// <exception cref="InvalidOperationException">No transaction is open, or the consumer has no group or commits by
    /// itself.</exception>
    public async Task SendOffsetsToTransactionAsync(Consumer consumer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(consumer);
        // As whom comes first: a member that loses a partition in between must not commit for it under a later epoch.
        var group = consumer.GroupMetadata;
        var offsets = await consumer.OffsetsForTransactionAsync(cancellationToken).ConfigureAwait(false);
        await SendOffsetsToTransactionAsync(offsets, group, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Sends what is left, waits until every record is stored, and commits. It ends when the outcome is known, however
    /// long the coordinator is away.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting. The transaction may be committed or not then: call this method
    /// again to find out.</param>
    /// <exception cref="KafkaException">It is not committed: a record was lost, or another producer has taken over.
    /// Only with <see cref="KafkaException.MayHaveCommitted"/> nobody can tell.</exception>
    /// <exception cref="InvalidOperationException">No transaction is open.</exception>
    public Task CommitTransactionAsync(CancellationToken cancellationToken = default) => InTurnAsync(
        async transactions =>
        {
            await transactions.BeginFlushAsync(cancellationToken).ConfigureAwait(false);
            await FlushAsync(cancellationToken).ConfigureAwait(false);
            await transactions.CommitAsync(cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    /// <summary>Gives the transaction up: readers of committed records see none of its records, and its offsets do not
    /// count. Records that are not acknowledged yet are reported as failed.</summary>
    /// <param name="cancellationToken">Stops waiting; call this method again to go on.</param>
    /// <exception cref="KafkaException">The producer cannot go on; the transaction is aborted all the same, by the
    /// coordinator.</exception>
    /// <exception cref="InvalidOperationException">No transaction is open, or it may be committed.</exception>
    public Task AbortTransactionAsync(CancellationToken cancellationToken = default) =>
        InTurnAsync(transactions => AbortAsync(transactions, cancellationToken), cancellationToken);

    private async Task AbortAsync(ProducerTransactions transactions, CancellationToken cancellationToken)
    {
        await transactions.BeginAbortAsync(cancellationToken).ConfigureAwait(false);
        _engine.GiveUp();
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        await transactions.AbortAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task InTurnAsync(Func<ProducerTransactions, Task> call, CancellationToken cancellationToken)
    {
        ThrowIfClosed();
        var transactions = Transactions
            ?? throw new InvalidOperationException("the producer has no TransactionalId");
        await _transactionCalls.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await call(transactions).ConfigureAwait(false);
        }
        finally
        {
            _transactionCalls.Release();
        }
    }

    /// <summary>Ends the append that has begun when the record is in a batch; until then the transaction does not end,
    /// also when nobody awaits this.</summary>
    private async Task<DeliveryResult> ProduceInTransactionAsync(
        ProducerTransactions transactions,
        string topic,
        ValueTask<ProducerRecord> record,
        CancellationToken cancellationToken)
    {
        var isAppended = false;
        try
        {
            return await ProduceAdmittedAsync(topic, record, OnAppended, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!isAppended)
        {
            var error = (e as KafkaException)?.ErrorCode ?? ErrorCode.UnknownServerError;
            transactions.OnLost(TransactionErrors.InTransaction(error, $"a record for {topic}: {e.Message}", e), false);
            throw;
        }
        finally
        {
            if (!isAppended)
            {
                transactions.EndAppend();
            }
        }

        void OnAppended()
        {
            isAppended = true;
            transactions.EndAppend();
        }
    }

    private async Task AbortOpenTransactionAsync()
    {
        if (Transactions is not { IsOpen: true } transactions)
        {
            return;
        }

        using CancellationTokenSource limit = new(
            TimeSpan.FromMilliseconds(Options.ApiTimeoutMs), Options.TimeProvider);
        try
        {
            await AbortAsync(transactions, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or InvalidOperationException)
        {
            Options.Logger.LogWarning(
                "transactional id {TransactionalId}: the coordinator has to abort the open transaction: {Reason}",
                Options.TransactionalId,
                e.Message);
        }
    }
}
