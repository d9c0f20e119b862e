using FastLog.Coordination.Runtime;
using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Transactions;

/// <summary>
/// All that one partition of <c>__transaction_state</c> says: its transactional ids, and what decides about their
/// transactions. Knows no clock, lock, thread, log or random source. Every decision is a record first; markers are sent
/// once the decision is durable, and again by whoever loads the shard before it has heard that they are written.
/// </summary>
/// <param name="options">The configuration.</param>
/// <param name="sendMarkers">Sends markers; must be quick, and ignore a dropped order.</param>
public sealed partial class TransactionShard(TransactionCoordinatorOptions options, Action<MarkerOrder> sendMarkers)
    : IShard
{
    private const short TransactionKeyVersion = 0;

    private readonly Dictionary<string, TransactionalId> _ids = new(StringComparer.Ordinal);

    /// <summary>How many transactional ids are kept here.</summary>
    public int IdsCount => _ids.Count;

    /// <inheritdoc/>
    public DeadlineQueue Deadlines { get; } = new();

    /// <summary>What the ids take of the heap.</summary>
    public StateTally Tally { get; } = new();

    /// <inheritdoc/>
    public static (IMessage Key, IMessage Value)? NewMessages(short keyVersion) =>
        keyVersion == TransactionKeyVersion ? (new TransactionLogKey(), new TransactionLogValue()) : null;

    /// <summary>What a transactional id's record says; null for one that is not kept here.</summary>
    /// <param name="id">The transactional id.</param>
    public Transaction? Find(string id) => _ids.GetValueOrDefault(id)?.Transaction;

    /// <inheritdoc/>
    public object? TakeView() => null;

    /// <inheritdoc/>
    public IReadOnlyList<string> AllIds() => [.. _ids.Keys];

    /// <inheritdoc/>
    public void OnRecord(in CoordinatorRecord record, long producerId)
    {
        var id = ((TransactionLogKey)record.Key).TransactionalId;
        if (record.Value is not TransactionLogValue value)
        {
            if (_ids.Remove(id, out var removed))
            {
                removed.Due.Clear();
                Tally.Add(id, -StateCosts.OfTransactionalId(id));
            }

            return;
        }

        var transaction = TransactionRecords.Read(value);
        if (!_ids.TryGetValue(id, out var known))
        {
            Tally.Add(id, StateCosts.OfTransactionalId(id));
            _ids[id] = known = new TransactionalId(id)
            {
                Transaction = transaction,
                Due = new Deadline(Deadlines, turn => OnDue(turn, id)),
            };
        }

        // A transaction keeps its deadline while it is open. The turn that wrote or loaded the record sets the next.
        if (known.Transaction.State != TransactionState.Ongoing || transaction.State != TransactionState.Ongoing)
        {
            known.Due.Clear();
        }

        known.Transaction = transaction;
        Count(transaction);
    }

    /// <inheritdoc/>
    public void OnLoaded(Turn turn, string id)
    {
        var known = _ids[id];
        var transaction = known.Transaction;
        if (transaction.IsEnding)
        {
            SendMarkers(turn, id, transaction);
        }

        SetDeadline(turn, known);
    }

    /// <inheritdoc/>
    public void OnUnloaded(Turn turn, ErrorCode error)
    {
        // Whoever loads the shard next sends the markers anew. Nobody else waits here.
        foreach (var known in _ids.Values)
        {
            known.Order?.Drop();
        }
    }

    /// <summary>What is kept here, in the words of a log.</summary>
    public override string ToString() => $"{_ids.Count} transactional id(s)";

    private void SetDeadline(Turn turn, TransactionalId known)
    {
        var transaction = known.Transaction;
        if (transaction.IsEnding || known.Due.AtMs is not null)
        {
            return;
        }

        var (fromMs, durationMs) = transaction.State == TransactionState.Ongoing
            ? (transaction.StartMs, (long)transaction.TimeoutMs)
            : (transaction.LastUpdateMs, options.IdExpirationMs);

        // Where another clock was ahead of this one, the transaction is not to stay open for that much longer.
        known.Due.Set(turn.NowMs + durationMs - Math.Max(0, turn.WallMs - fromMs));
    }

    private void OnDue(Turn turn, string id)
    {
        var known = _ids[id];
        if (known.Transaction.State == TransactionState.Ongoing)
        {
            // The deadline runs on the steady clock, and the time of day may be short of it, if only by rounding.
            // Nothing but its timestamps shows that a record is that of a timeout.
            var dueMs = known.Transaction.StartMs + known.Transaction.TimeoutMs;
            Fence(turn, known, Math.Max(turn.WallMs, dueMs), isFollowed: false);
        }
        else
        {
            turn.Write(TransactionRecords.Tombstone(id));
        }
    }

    private void Write(Turn turn, string id, Transaction transaction)
    {
        turn.Write(TransactionRecords.Of(id, transaction, options.MayWriteFlexible()));
        turn.OnAppended(appended => SetDeadline(appended, _ids[id]));
    }

    /// <summary>
    /// Holds back a refusal that may only show that this coordinator was replaced and has not heard of it. Producers
    /// give up on one, so the id's record is written again, unchanged: only the true coordinator gets it committed.
    /// </summary>
    private void ConfirmRefusal(Turn turn, in TransactionalProducer producer)
    {
        // While a transaction ends, the producer is told to ask again. One that is behind is so at any successor too.
        if (Find(producer.TransactionalId) is { IsEnding: false } known
            && (producer.ProducerId != known.ProducerId || producer.ProducerEpoch >= known.ProducerEpoch))
        {
            Write(turn, producer.TransactionalId, known);
        }
    }

    /// <summary>
    /// Aborts the open transaction, and leaves its producer behind with an epoch that counts no more.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="known">The id.</param>
    /// <param name="atMs">The time of day that the record gives for the abort.</param>
    /// <param name="isFollowed">Whether another producer wants the id; else this one may ask for a new epoch.</param>
    private void Fence(Turn turn, TransactionalId known, long atMs, bool isFollowed)
    {
        var lastEpoch = isFollowed ? (short)-1 : known.Transaction.ProducerEpoch;
        var aborted = known.Transaction with
        {
            State = TransactionState.PrepareAbort,
            ProducerEpoch = known.Transaction.NextEpoch,
            LastUpdateMs = atMs,
            ClientVersion = 0,
        };
        Write(turn, known.Id, aborted);
        turn.OnAppended(_ => known.LastEpoch = lastEpoch);
        SendMarkers(turn, known.Id, aborted);
    }

    private void SendMarkers(Turn turn, string id, Transaction transaction)
    {
        var marker = new TransactionMarker(
            transaction.ProducerId, transaction.ProducerEpoch, transaction.IsCommit, turn.LeaderEpoch)
        {
            TransactionVersion = transaction.ClientVersion,
        };
        var order = new MarkerOrder(id, marker, transaction.Partitions) { StartMs = transaction.StartMs };
        _ids[id].Order = order;
        turn.Answer(sendMarkers, order);
    }
}
