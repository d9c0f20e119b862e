using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Transactions;

/// <content>DescribeTransactions and ListTransactions (KIP-664, KIP-994).</content>
public sealed partial class TransactionShard
{
    /// <summary>DescribeTransactions, of one id.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="id">The transactional id.</param>
    /// <param name="reply">Takes the answer.</param>
    public void Describe(
        Turn turn, string id, Action<DescribeTransactionsResponse.DescribedTransaction> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        var described = new DescribeTransactionsResponse.DescribedTransaction { TransactionalId = id };
        turn.Answer(reply, described);
        if (_ids.GetValueOrDefault(id)?.Transaction is not { } transaction)
        {
            described.ErrorCode = ErrorCode.TransactionalIdNotFound;
            return;
        }

        described.TransactionState = transaction.State.ToString();
        described.TransactionTimeoutMs = transaction.TimeoutMs;
        described.TransactionStartTimeMs = transaction.StartMs;
        described.ProducerId = transaction.ProducerId;
        described.ProducerEpoch = transaction.ProducerEpoch;
        foreach (var topic in transaction.Partitions.GroupBy(p => p.Topic).OrderBy(t => t.Key, StringComparer.Ordinal))
        {
            var entry = described.Topics.Add();
            entry.Topic = topic.Key;
            entry.Partitions.AddRange([.. topic.Select(p => p.Partition).Order()]);
        }
    }

    /// <summary>ListTransactions, of this shard.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="request">What is wanted.</param>
    /// <param name="reply">Takes the answer.</param>
    public void List(Turn turn, ListTransactionsRequest request, Action<TransactionListing> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        turn.Answer(reply, new TransactionListing
        {
            Transactions =
            [
                .. _ids.Values
                    .Where(known => IsWanted(known.Transaction, request, turn.WallMs))
                    .Select(known => new ListedTransaction(
                        known.Id, known.Transaction.ProducerId, known.Transaction.State.ToString())),
            ],
        });
    }

    private static bool IsWanted(Transaction transaction, ListTransactionsRequest request, long nowMs) =>
        (request.ProducerIdFilters.Count == 0 || request.ProducerIdFilters.Contains(transaction.ProducerId))
        && (request.StateFilters.Count == 0 || request.StateFilters.Contains(transaction.State.ToString()))
        && (request.DurationFilter < 0
            || (transaction.StartMs >= 0 && nowMs - transaction.StartMs > request.DurationFilter));
}

/// <summary>The transactional ids of one shard, as ListTransactions shows them.</summary>
public sealed class TransactionListing : ShardAnswer
{
    /// <summary>The ids, in no particular order.</summary>
    public IReadOnlyList<ListedTransaction> Transactions { get; internal set; } = [];
}

/// <summary>A transactional id in a list.</summary>
/// <param name="TransactionalId">The id.</param>
/// <param name="ProducerId">Its producer's id.</param>
/// <param name="State">Its state's name.</param>
public readonly record struct ListedTransaction(string TransactionalId, long ProducerId, string State);
