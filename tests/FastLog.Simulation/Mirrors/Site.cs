using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Transactions.World;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Mirrors;

/// <summary>One of two clusters, with the applications that run beside it.</summary>
internal sealed class Site(SimulatedWorld world, BrokerCluster cluster, Cleanup cleanup)
{
    public const int PartitionsCount = 2;
    public const string TransactionalTopic = "x";

    private const string PlainTopic = BrokerCluster.Topic;

    // The same at both sites, so that their producer ids collide.
    private const int FirstClientId = 301;

    private readonly List<SimulatedClient> _applications = [];
    private readonly TransactionBook _book =
        new(cluster, TransactionPlan.Draw(world) with { TransactionTimeoutMs = 2_000, SendMsMax = 200 });

    public static IReadOnlyList<string> Topics { get; } = [PlainTopic, TransactionalTopic];

    public static IReadOnlyList<TopicPartition> Partitions { get; } = [.. Topics.SelectMany(PartitionsOf)];

    public BrokerCluster Cluster => cluster;

    public Cleanup Cleanup => cleanup;

    public BrokerOperator Operator { get; } = new(world, cluster);

    /// <summary>Where the other site's records end; empty before its first switch.</summary>
    public Dictionary<TopicPartition, long> SwitchOffsets { get; } = [];

    public static IEnumerable<TopicPartition> PartitionsOf(string topic) =>
        Enumerable.Range(0, PartitionsCount).Select(index => new TopicPartition(topic, index));

    public void StartNodes()
    {
        cluster.StartNodes();
        cluster.CreateTopic(InternalTopics.TransactionState, 1);
        Operator.Watch();
    }

    /// <summary>While the topics are mirrored here, the readers are served and the writers try in vain.</summary>
    public void StartApplications()
    {
        cluster.ForgetRecords();
        Partitions.ToList().ForEach(partition => cluster.CheckOf(partition.Topic, partition.Partition));
        cluster.IsEnding = false;
        _book.Transactions.Clear();
        var id = FirstClientId;

        // Its keys begin with its name, and must not replace those of an earlier writer.
        var name = $"writer-{world.NowMs}";
        _applications.Add(new Writer(_book, world, id++, name, [.. PartitionsOf(TransactionalTopic)]));
        for (var index = 0; index < PartitionsCount; index++)
        {
            _applications.Add(new IdempotentProducer(world, cluster, id++, PlainTopic, index, isAcksAll: true));
            _applications.AddRange(Topics.Where(cleanup.KeepsAll)
                .Select(topic => new Clients.LogReader(world, cluster, id++, topic, index)));
        }

        _applications.ForEach(application => application.Start());
    }

    /// <summary>Lets the applications finish, and checks all that they were told.</summary>
    public void EndApplications()
    {
        cluster.RunUntilNothingLacks(() =>
            _applications.OfType<IdempotentProducer>().All(producer => producer.AcknowledgedCount > 0)
            && _book.Transactions.Any(transaction => transaction.Outcome == Outcome.Committed)
                ? null
                : $"a writer at {this} is not served");
        cluster.IsEnding = true;
        cluster.RunUntilNothingLacks(() => _applications.Find(application => !application.IsDone) is { } busy
            ? $"client {busy} at {this} does not end"
            : cluster.FindDifference() ?? FindOpenTransaction());
        if (!cleanup.Deletes)
        {
            CheckTransactions();
        }

        KillApplications();
    }

    /// <summary>Leaves their transactions open, and checks the other records.</summary>
    public void KillApplications()
    {
        _applications.ForEach(application => application.Kill());
        _applications.Clear();
        cluster.RunUntilNothingLacks(cluster.FindDifference);
        foreach (var partition in Partitions)
        {
            var check = cluster.CheckOf(partition.Topic, partition.Partition);
            foreach (var (broker, replica) in ReplicasOf(partition))
            {
                var records = RecordText.Read(replica.Log);
                records.ForEach(record => check.OnRead(broker.Id, record.Offset, record.Value));
                if (partition.Topic == PlainTopic)
                {
                    // Each leader during the switch may have added a marker, and they all read the same.
                    var first = SwitchOffsets.GetValueOrDefault(partition);
                    check.CheckAll(broker.Id, [.. records.SkipWhile(one => one.Offset < first || one.Value[0] == 0)]);
                }
            }
        }
    }

    public IEnumerable<(NodeMachine Broker, Partition Replica)> ReplicasOf(TopicPartition partition) =>
        from broker in cluster.Brokers
        let replica = broker.Replicas?.FindReadable(partition.Topic, partition.Partition)
        where replica is not null
        select (broker, replica);

    public long? StartOf(TopicPartition partition) =>
        ReplicasOf(partition).Min(one => (long?)one.Replica.LogStartOffset);

    public long EndOf(TopicPartition partition) => ReplicasOf(partition).Max(one => one.Replica.HighWatermark);

    public override string ToString() => $"site {cluster.Plan.Site}";

    private string? FindOpenTransaction() => Partitions.SelectMany(ReplicasOf)
        .Where(one => one.Replica.LastStableOffset != one.Replica.Log.LogEndOffset)
        .Select(one => $"{one.Replica} on broker {one.Broker} stays unstable from {one.Replica.LastStableOffset} on: "
            + string.Join(", ", one.Replica.Log.ActiveProducers()))
        .FirstOrDefault();

    private void CheckTransactions()
    {
        var reads = from partition in PartitionsOf(TransactionalTopic)
                    from one in ReplicasOf(partition)
                    from read in one.Replica.ReadAllCommitted()
                    let first = SwitchOffsets.GetValueOrDefault(partition)
                    select read with { Records = [.. read.Records.Where(record => record.Offset >= first)] };
        var history = new TransactionHistory { Transactions = _book.Transactions, Reads = [.. reads] };
        if (HistoryChecker.Check(history).FirstOrDefault(found => found.IsRuledOut) is { } anomaly)
        {
            throw new SimulationFailure($"{this}: {anomaly}");
        }
    }
}
