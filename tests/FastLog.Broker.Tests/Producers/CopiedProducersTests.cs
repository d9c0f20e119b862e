using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Producers;

/// <summary>A follower learns from its leader how old the producers of the batches are that it copies.</summary>
public sealed class CopiedProducersTests
{
    private const int Count = 100;
    private const long DayMs = 86_400_000;

    [Fact]
    public async Task A_new_replica_keeps_the_producers_that_its_leader_keeps_whatever_their_timestamps()
    {
        await using var cluster = new BrokerCluster(2, _ => []);
        await cluster.InitializeAsync();
        using var client = new TestClient(cluster[1].EndPoints[0].EndPoint);
        var creation = new CreateTopicsRequest { TimeoutMs = 30_000 };
        var topic = creation.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("t", -1, -1);
        topic.Assignments.Add().BrokerIds.Add(1);
        Assert.Equal(ErrorCode.None, client.Send(creation, 7).Topics[0].ErrorCode);
        await cluster.AgreeAsync();
        Write(firstId: 0, TestBatch.NowMs - (2 * DayMs));
        Assert.Equal(Count, LogOn(1)!.ExpireProducers(expirationMs: 0));
        Write(firstId: Count, TestBatch.NowMs - (2 * DayMs));

        var move = new AlterPartitionReassignmentsRequest();
        var moved = move.Topics.Add();
        moved.Name = "t";
        moved.Partitions.Add().Replicas = [1, 2];
        Assert.Equal(ErrorCode.None, client.Send(move, 0).Responses[0].Partitions[0].ErrorCode);
        Wait.Until(() => cluster[1].Image.FindTopic("t")!.Partitions[0].Isr.Length == 2);

        LogOn(2)!.ExpireProducers(DayMs);
        Assert.Equal(
            Enumerable.Range(Count, Count), LogOn(2)!.ActiveProducers().Select(one => (int)one.ProducerId).Order());

        PartitionLog? LogOn(int id) =>
            cluster[id].Replicas.Replicas.SingleOrDefault(replica => replica.Topic == "t")?.Log;

        void Write(int firstId, long timestampMs)
        {
            for (var id = firstId; id < firstId + Count; id++)
            {
                client.Produce("t", TestBatch.Build(
                    builder => builder.TryAppend(timestampMs, default, keyIsNull: true, "v"u8, valueIsNull: false),
                    producerId: id,
                    epoch: 0,
                    baseSequence: 0));
            }
        }
    }
}
