using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Listeners;

/// <summary>
/// Transactions on replicated partitions go on, or end cleanly, whichever broker is stopped, and at whichever step.
/// </summary>
public sealed class TransactionMovesTests(ThreeNodes nodes, ITestOutputHelper output)
    : IClassFixture<ThreeNodes>, IDisposable
{
    private const int PartitionsCount = 3;

    private readonly Dictionary<int, TestClient> _clients = [];

    public static IEnumerable<object[]> Cases =>
        from who in Enum.GetValues<Victim>()
        from when in Enum.GetValues<Step>()
        select new object[] { who, when };

    public void Dispose()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait("Speed", "Slow")]
    public async Task A_transaction_goes_on_when_a_broker_stops(Victim who, Step when)
    {
        var topic = $"{who}-{when}";
        Create(topic);
        var producer = new PatientProducer(Connect, topic);
        producer.Init();
        var victim = who switch
        {
            Victim.Coordinator => producer.Coordinator,
            Victim.Leader => producer.LeaderOf(topic, 0),
            _ => nodes.ActiveId,
        };
        var isCommitted = when != Step.Begun;

        if (when != Step.Begun)
        {
            WriteToAll(producer, topic, "first");
        }

        if (when == Step.Ended)
        {
            producer.End(isCommitted);
        }

        await StopAsync(victim);
        if (when != Step.Ended)
        {
            WriteToAll(producer, topic, "second");
            producer.End(isCommitted);
        }

        string[] expected = when switch
        {
            Step.Begun => [],
            Step.Written => ["first", "second"],
            _ => ["first"],
        };
        for (var partition = 0; partition < PartitionsCount; partition++)
        {
            var seen = "";
            try
            {
                Wait.Until(() => IsStable(partition, out seen));
            }
            finally
            {
                output.WriteLine(seen);
            }

            Assert.Equal(
                expected, Connect(producer.LeaderOf(topic, partition))!.ReadCommitted(topic, partition: partition));
        }

        // Leaders move on while the cluster takes note of what has stopped.
        bool IsStable(int partition, out string seen)
        {
            var leader = producer.LeaderOf(topic, partition);
            var found = Connect(leader)?.FetchOne(topic, 0, partition: partition);
            seen = $"{topic}-{partition} on {leader}: {found?.ErrorCode}, stable up to {found?.LastStableOffset}";
            // A marker whose answer was lost is there twice.
            return found is not null
                && found.LastStableOffset == found.HighWatermark
                && found.LastStableOffset > expected.Length;
        }

        // Whoever comes back leaves it at that, and the producer goes on.
        await nodes.StartAsync(victim);
        producer.Send(topic, 0, "next");
        producer.End(isCommit: true);
        Wait.Until(() =>
            Connect(producer.LeaderOf(topic, 0))!.ReadCommitted(topic).SequenceEqual([.. expected, "next"]));
    }

    private static void WriteToAll(PatientProducer producer, string topic, string value)
    {
        for (var partition = 0; partition < PartitionsCount; partition++)
        {
            producer.Send(topic, partition, value);
        }
    }

    private async Task StopAsync(int id)
    {
        await nodes.StopAsync(id);
        if (_clients.Remove(id, out var client))
        {
            client.Dispose();
        }
    }

    private TestClient? Connect(int id)
    {
        if (!_clients.TryGetValue(id, out var client) && nodes.Running.Any(node => node.NodeId == id))
        {
            _clients[id] = client = nodes.Connect(id);
        }

        return client;
    }

    private void Create(string name)
    {
        var request = new CreateTopicsRequest { TimeoutMs = 20_000 };
        var topic = request.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = (name, PartitionsCount, 3);
        // Right after a start not all brokers may be there yet.
        Wait.Until(() => Connect(1)!.Send(request, 7).Topics[0].ErrorCode
            is ErrorCode.None or ErrorCode.TopicAlreadyExists);
    }

    public enum Victim
    {
        Coordinator,
        Leader,
        ActiveController,
    }

    public enum Step
    {
        Begun,
        Written,
        Ended,
    }
}
