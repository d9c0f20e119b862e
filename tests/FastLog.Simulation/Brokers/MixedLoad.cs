using FastLog.Replication.Partitions;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Transactions.World;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Brokers;

/// <summary>A consumer group and transactional writers on a topic that every broker has, with their checks.</summary>
internal sealed class MixedLoad
{
    private const string Topic = "x";
    private const int PartitionsCount = 3;

    private readonly BrokerCluster _cluster;
    private readonly TransactionBook _book;
    private readonly List<GroupMember> _members = [];

    /// <summary>The group's members start with the cluster's other clients.</summary>
    public MixedLoad(BrokerCluster cluster, TransactionPlan plan)
    {
        (_cluster, _book) = (cluster, new(cluster, plan));
        Dictionary<(int Epoch, int Partition), int> owners = [];
        for (var i = 0; i < 2; i++)
        {
            _members.Add(_cluster.AddClient((world, id) => new GroupMember(world, _cluster, id, Topic, owners)));
        }
    }

    public int CommittedCount => _book.Transactions.Count(transaction => transaction.Outcome == Outcome.Committed);

    /// <summary>Creates the topic, and starts a writer for each id. Equal ids are taken from each other.</summary>
    public void Start(params string[] transactionalIds)
    {
        _cluster.CreateTopic(Topic, PartitionsCount);
        _cluster.RunUntilNothingLacks(
            () => _cluster.Brokers.SelectMany(ReplicasOn).Contains(null) ? $"a broker lacks {Topic}" : null);
        var partitions = Enumerable.Range(0, PartitionsCount).Select(i => new TopicPartition(Topic, i)).ToList();
        foreach (var transactionalId in transactionalIds)
        {
            _cluster.AddClient((world, id) => new Writer(_book, world, id, transactionalId, partitions)).Start();
        }
    }

    /// <summary>Waits until another transaction commits, and the members share the partitions.</summary>
    public void AwaitProgress()
    {
        var committedCount = CommittedCount;
        _cluster.RunUntilNothingLacks(() => CommittedCount > committedCount ? null : "no transaction commits");
        _cluster.RunUntilNothingLacks(FindUnassigned);
    }

    /// <summary>Checks the transactions on all replicas, after the clients have ended.</summary>
    public void Check()
    {
        _cluster.RunUntilNothingLacks(FindOpenTransaction);
        CheckTransactions();
    }

    private string? FindUnassigned() =>
        _members.TrueForAll(member => member.Partitions.Length > 0)
        && _members.SelectMany(member => member.Partitions).Order().SequenceEqual(Enumerable.Range(0, PartitionsCount))
            ? null
            : "the members do not share the partitions";

    private static IEnumerable<Partition?> ReplicasOn(NodeMachine broker) =>
        Enumerable.Range(0, PartitionsCount).Select(index => broker.Replicas?.FindReadable(Topic, index));

    private string? FindOpenTransaction() => _cluster.Brokers.SelectMany(ReplicasOn)
        .All(one => one is not null && one.LastStableOffset == one.Log.LogEndOffset)
            ? null
            : "a transaction stays open";

    // Any replica may lead next, so each has to show the same to a read_committed consumer.
    private void CheckTransactions()
    {
        foreach (var broker in _cluster.Brokers)
        {
            var history = new TransactionHistory
            {
                Transactions = _book.Transactions,
                Reads = [.. ReplicasOn(broker).SelectMany(replica => replica!.ReadAllCommitted())],
            };
            if (HistoryChecker.Check(history).FirstOrDefault(found => found.IsRuledOut) is { } anomaly)
            {
                throw new SimulationFailure($"broker {broker.Id}: {anomaly}");
            }
        }
    }
}
