using FastLog.Broker.Loggers;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Broker.Producers;

/// <summary>
/// The batches of idempotent producers that one connection was told to send again. Those that were in flight behind
/// them get the same answer. OUT_OF_ORDER_SEQUENCE_NUMBER would make a producer take a new epoch and write again what
/// is stored already, and a log that does not know the producer yet would take them out of order.
/// <para>Producers send again in order. So a batch that comes a second time, and still leaves a gap, follows one that
/// was given up or lost: the log judges it.</para>
/// <para>A batch may be refused while earlier ones still wait for their disk. So each has its number on the connection,
/// and none undoes what is noted of a later one. Callers hold <see cref="Lock"/>.</para>
/// </summary>
/// <param name="warnings">Is told when refusals are forgotten too early.</param>
public sealed class RefusedBatches(LimitWarnings? warnings = null)
{
    /// <summary>How long a batch may be in flight: clients give a request up after a minute at most.</summary>
    public const int InFlightMsMax = 60_000;

    /// <summary>More than the partitions that a broker leads, to all of which one producer may write.</summary>
    internal const int CountMax = 65_536;

    private readonly Dictionary<Key, Refusal> _refusals = [];
    private volatile bool _isEmpty = true;
    private volatile bool _explainsGap;
    private long _expireAtMs;
    private long _gapAtMs;

    public Lock Lock { get; } = new();

    /// <summary>Whether nothing is noted, as is usual. It needs no lock.</summary>
    public bool IsEmpty => _isEmpty;

    /// <summary>Whether the last OUT_OF_ORDER_SEQUENCE_NUMBER came soon after a batch that was refused for good, or as
    /// too large. Producers expect that error for what was in flight then, and send it again. It needs no lock.
    /// </summary>
    public bool ExplainsGap => _explainsGap;

    /// <summary>Whether a producer sends a batch again as it is after an error.</summary>
    public static bool IsPassing(ErrorCode error) => error.IsRetriable() && error != ErrorCode.CorruptMessage;

    /// <summary>Whether a producer may send a batch again in parts, which keep its sequence numbers.</summary>
    public static bool IsTooLarge(ErrorCode error) =>
        error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge;

    /// <summary>Notes a batch's error for <see cref="ExplainsGap"/>. A passing one explains nothing, since the batches
    /// behind it get that same error.</summary>
    public void NoteGap(ErrorCode error, long nowMs)
    {
        if (error == ErrorCode.OutOfOrderSequenceNumber)
        {
            _explainsGap = _explainsGap && nowMs - _gapAtMs < InFlightMsMax;
        }
        else if (!IsPassing(error))
        {
            (_explainsGap, _gapAtMs) = (true, nowMs);
        }
    }

    /// <summary>Notes a batch that was refused for a passing reason, or as too large.</summary>
    public void Add(
        string topic, int partition, in RecordBatchHeader batch, ErrorCode error, long nowMs, long number = 0) =>
        Add(KeyOf(topic, partition, batch), new Refusal(batch.LastSequence, error, nowMs, number));

    /// <summary>Notes a batch that was refused because this broker knows no topic of its id.</summary>
    public void AddUnknown(Guid topicId, int partition, in RecordBatchHeader batch, long nowMs) =>
        Add(KeyOf(topicId, partition, batch), new Refusal(batch.LastSequence, ErrorCode.UnknownTopicId, nowMs));

    /// <summary>A topic is known now: what was refused under its id counts under its name.</summary>
    public void Name(Guid topicId, string topic, int partition, in RecordBatchHeader batch)
    {
        if (_refusals.Count > 0 && _refusals.Remove(KeyOf(topicId, partition, batch), out var refusal))
        {
            _refusals.TryAdd(KeyOf(topic, partition, batch), refusal);
        }
    }

    /// <summary>Forgets a producer's refusals in a partition, which has taken a batch of it.</summary>
    public void Remove(string topic, int partition, in RecordBatchHeader batch, long number = 0)
    {
        var key = KeyOf(topic, partition, batch);
        if (!HasLater(key, number))
        {
            _refusals.Remove(key);
            _isEmpty = _refusals.Count == 0;
        }
    }

    /// <summary>Whether a batch of the same producer was refused lately.</summary>
    public bool Has(string topic, int partition, in RecordBatchHeader batch, long nowMs) =>
        _refusals.Count > 0
        && _refusals.TryGetValue(KeyOf(topic, partition, batch), out var refusal)
        && nowMs - refusal.AtMs < InFlightMsMax;

    /// <summary>Judges a batch that leaves a gap, when <see cref="Has"/> is true for it.</summary>
    /// <returns>The error of the batch before it; None when it was refused once already.</returns>
    public ErrorCode RefuseBehind(string topic, int partition, in RecordBatchHeader batch, long number = 0)
    {
        var key = KeyOf(topic, partition, batch);
        var refusal = _refusals[key];
        if (refusal.Number > number)
        {
            return refusal.Error;
        }

        if (!RecordBatchHeader.IsSequenceAfter(batch.BaseSequence, refusal.LastSequence))
        {
            return ErrorCode.None;
        }

        _refusals[key] = refusal with { LastSequence = batch.LastSequence, Number = number };
        return refusal.Error;
    }

    // Names of unknown topics may have any length, so only their hash is kept.
    private static Key KeyOf(string topic, int partition, in RecordBatchHeader batch) =>
        new(topic.GetHashCode(StringComparison.Ordinal), partition, batch.ProducerId, batch.ProducerEpoch);

    private static Key KeyOf(Guid topicId, int partition, in RecordBatchHeader batch) =>
        new(topicId.GetHashCode(), partition, batch.ProducerId, batch.ProducerEpoch);

    private bool HasLater(Key key, long number) => _refusals.TryGetValue(key, out var known) && known.Number > number;

    private void Add(Key key, Refusal refusal)
    {
        if (HasLater(key, refusal.Number))
        {
            return;
        }

        if (refusal.AtMs >= _expireAtMs)
        {
            Expire(refusal.AtMs);
        }

        if (_refusals.Count == CountMax && !_refusals.ContainsKey(key))
        {
            warnings?.Reached(
                $"A connection has reached the limit of {CountMax} partitions with refused batches. Its producers may "
                + "get OUT_OF_ORDER_SEQUENCE_NUMBER");
            _refusals.Clear();
        }

        _refusals[key] = refusal;
        _isEmpty = false;
    }

    // A producer that has moved on to another leader or epoch never takes its refusals back.
    private void Expire(long nowMs)
    {
        _expireAtMs = nowMs + InFlightMsMax;
        foreach (var (key, refusal) in _refusals)
        {
            if (nowMs - refusal.AtMs >= InFlightMsMax)
            {
                _refusals.Remove(key);
            }
        }
    }

    private readonly record struct Key(int TopicHash, int Partition, long ProducerId, short ProducerEpoch);

    private readonly record struct Refusal(int LastSequence, ErrorCode Error, long AtMs, long Number = 0);
}
