using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Golden;

/// <content>What coordinators and operators asked the leaders of partitions.</content>
public sealed partial class KafkaTransactionRowsTests
{
    [Theory]
    [MemberData(nameof(Rows), ApiKey.WriteTxnMarkers)]
    [Trait("Speed", "Slow")]
    public async Task WriteTxnMarkers(int index, string client)
    {
        var (row, request) = Read<WriteTxnMarkersRequest>(ApiKey.WriteTxnMarkers, index, client);
        var kafka = AnswerTo<WriteTxnMarkersResponse>(row);
        var asked = Assert.Single(request.Markers);
        var error = kafka.Markers[0].Topics[0].Partitions[0].ErrorCode;
        if (error == ErrorCode.NotLeaderOrFollower)
        {
            var nodes = new ThreeNodes();
            try
            {
                await nodes.InitializeAsync();
                using var follower = ConnectToFollower(nodes, asked.Topics[0].Name);
                AssertSame(row, kafka, Ask(row, request, follower));
            }
            finally
            {
                await nodes.DisposeAsync();
            }

            return;
        }

        if (error == ErrorCode.None)
        {
            // What a coordinator ends, the producer began in the epoch before.
            var producer = Stand("open", (short)Math.Max(0, asked.ProducerEpoch - 1));
            asked.ProducerId = kafka.Markers[0].ProducerId = producer.ProducerId;
            Open(producer, asked.Topics);
        }
        else if (error != ErrorCode.UnknownTopicOrPartition)
        {
            Create("tx-a", 1);
            MarkLaterEpoch("tx-a", asked.ProducerId);
        }

        AssertSame(row, kafka, Ask(row, request));
    }

    /// <summary>Creates a topic on all nodes, and finds one that knows it and follows another there.</summary>
    private static TestClient ConnectToFollower(ThreeNodes nodes, string name)
    {
        using var first = nodes.Connect(1);
        var creation = new CreateTopicsRequest { TimeoutMs = 20_000 };
        var topic = creation.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = (name, 1, 3);
        // Right after a start not all brokers may be there yet.
        Wait.Until(() => first.Send(creation, 7).Topics[0].ErrorCode
            is ErrorCode.None or ErrorCode.TopicAlreadyExists);
        var request = new MetadataRequest { Topics = new() };
        request.Topics.Add().Name = name;
        for (var id = 1; ; id++)
        {
            var client = nodes.Connect(id);
            var leader = 0;
            Wait.Until(() => client.Send(request, 8).Topics[0] is { ErrorCode: ErrorCode.None } known
                && (leader = known.Partitions[0].LeaderId) > 0);
            if (leader != id)
            {
                return client;
            }

            client.Dispose();
        }
    }

    private void Open(
        TransactionalClient producer, MessageList<WriteTxnMarkersRequest.WritableTxnMarkerTopic> topics)
    {
        foreach (var topic in topics.Where(topic => topic.Name != InternalTopics.ConsumerOffsets))
        {
            Create(topic.Name, topic.PartitionIndexes.Max() + 1);
            foreach (var partition in topic.PartitionIndexes)
            {
                Assert.Equal(ErrorCode.None, producer.Produce(_client, topic.Name, "v", version: 12, partition));
            }
        }
    }

    private void MarkLaterEpoch(string topic, long producerId)
    {
        var request = new WriteTxnMarkersRequest();
        var marker = request.Markers.Add();
        (marker.ProducerId, marker.ProducerEpoch, marker.TransactionResult) = (producerId, 3, true);
        var entry = marker.Topics.Add();
        entry.Name = topic;
        entry.PartitionIndexes.Add(0);
        Assert.Equal(ErrorCode.None, _client.Send(request, 1).Markers[0].Topics[0].Partitions[0].ErrorCode);
    }
}
