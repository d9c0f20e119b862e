using FastLog.Coordination.Transactions;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Transactions;

/// <summary>What a transaction's coordinator says to the partitions that a produce is the first to write to.</summary>
/// <param name="isChecked">Whether a batch needs a transaction that is known to go on.</param>
/// <param name="movesEpoch">Whether the producer takes a new epoch from every end of a transaction.</param>
public sealed class ProduceAdmission(bool isChecked, bool movesEpoch = false)
{
    private readonly Dictionary<TopicPartition, Entry> _entries = [];
    private HashSet<TopicPartition>? _notLed;

    /// <summary>Nobody asks coordinators: transaction.partition.verification.enable is false.</summary>
    public static ProduceAdmission Unchecked { get; } = new(isChecked: false);

    /// <summary>All that the produce writes to is part of the transaction already.</summary>
    public static ProduceAdmission Known { get; } = new(isChecked: true);

    /// <summary>The batches name several producers, and a transactional id has one: nothing is written.</summary>
    public static ProduceAdmission OfSeveralProducers { get; } = new(isChecked: true);

    /// <summary>Whose transaction it is.</summary>
    public TransactionalProducer Producer { get; init; }

    /// <summary>Whether there are partitions to ask for.</summary>
    public bool MustAsk { get; private set; }

    /// <summary>The partitions to ask for.</summary>
    public IReadOnlyList<TopicPartition> Partitions => [.. Asked.Select(entry => KeyOf(entry.Partition))];

    private IEnumerable<Entry> Asked => _entries.Values.Where(entry => entry.IsAsked);

    /// <summary>The transaction of a batch is not open in its partition's log.</summary>
    public void Add(Partition partition, in RecordBatchHeader header)
    {
        _entries[KeyOf(partition)] = new Entry(partition, header) { IsAsked = true };
        MustAsk = true;
    }

    /// <summary>The same, but the coordinator has confirmed the partition since the guard was taken.</summary>
    public void AddConfirmed(Partition partition, in RecordBatchHeader header, TransactionGuard guard) =>
        _entries.TryAdd(KeyOf(partition), new Entry(partition, header) { Guard = guard });

    /// <summary>A partition is not led here. Should it be by the time of the append, nobody has asked for it.</summary>
    public void AddNotLed(TopicPartition partition) => (_notLed ??= []).Add(partition);

    /// <summary>Takes the guards of the partitions to ask for; the coordinator is to be asked after.</summary>
    public void TakeGuards()
    {
        foreach (var entry in Asked)
        {
            entry.Guard = GuardNow(entry);
        }
    }

    /// <summary>Whether no marker has taken a guard away. An earlier batch may have used it.</summary>
    public bool AreGuardsValid() =>
        Asked.All(entry => GuardNow(entry) is var now && (now == entry.Guard || now == TransactionGuard.Opened));

    /// <summary>The coordinator's answer.</summary>
    public void Answer(TopicPartition partition, ErrorCode error) => _entries[partition].Error = error;

    /// <summary>Why the batch for a partition is refused; None when it is not.</summary>
    public ErrorCode ErrorOf(Partition partition) =>
        this == OfSeveralProducers ? ErrorCode.InvalidProducerIdMapping
        : _notLed?.Contains(KeyOf(partition)) == true ? ErrorCode.NotLeaderOrFollower
        : Find(partition) is not { } entry ? ErrorCode.None
        // Another broker has led meanwhile, and the guard is worth nothing.
        : entry.Partition != partition ? ErrorCode.NotLeaderOrFollower
        : entry.Error;

    /// <summary>What the log is given with the batch for a partition.</summary>
    public TransactionGuard? GuardOf(Partition partition) =>
        isChecked ? Find(partition)?.Guard ?? TransactionGuard.Opened : null;

    private static TopicPartition KeyOf(Partition partition) => new(partition.Topic, partition.Index);

    private Entry? Find(Partition partition) =>
        _entries.Count > 0 ? _entries.GetValueOrDefault(KeyOf(partition)) : null;

    private TransactionGuard GuardNow(Entry entry) => entry.Partition.GuardTransaction(
        entry.Header.ProducerId, entry.Header.ProducerEpoch, entry.Header.BaseSequence, movesEpoch);

    private sealed class Entry(Partition partition, RecordBatchHeader header)
    {
        public Partition Partition { get; } = partition;

        public RecordBatchHeader Header { get; } = header;

        public bool IsAsked { get; init; }

        public TransactionGuard? Guard { get; set; }

        public ErrorCode Error { get; set; }
    }
}
