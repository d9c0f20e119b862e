using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Streams;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Memory;

/// <summary>Requests that each add one piece of state.</summary>
internal static class StateRequests
{
    /// <summary>Has the coordinators' topics made, and waits until their only shards are loaded.</summary>
    public static void AwaitCoordinators(this TestClient client, string topic)
    {
        Wait.Until(() => Finds(keyType: 0) && client.Commit("first", topic, 0) is [ErrorCode.None]);
        Wait.Until(() => Finds(keyType: 1) && client.Init("first") == ErrorCode.None);

        bool Finds(sbyte keyType) =>
            client.Send(new FindCoordinatorRequest { Key = "first", KeyType = keyType }, 3).ErrorCode == ErrorCode.None;
    }

    /// <summary>Writes a producer's batch to the first partitions of a topic.</summary>
    public static ErrorCode[] Write(
        this TestClient client, string topic, long producerId, int partitionsCount = 1, int sequence = 0)
    {
        var batch = TestBatch.Idempotent(producerId, 0, sequence, "v");
        var request = RecordRequests.Produce(
            topic, acks: -1, [.. Enumerable.Range(0, partitionsCount).Select(index => (index, batch))]);
        return [.. client.Send(request, 9).Responses[0].PartitionResponses.Select(entry => entry.ErrorCode)];
    }

    public static ErrorCode Init(this TestClient client, string transactionalId) => client
        .Send(new InitProducerIdRequest { TransactionalId = transactionalId, TransactionTimeoutMs = 60_000 }, 4)
        .ErrorCode;

    public static ErrorCode[] Commit(this TestClient client, string groupId, string topic, params int[] partitions)
    {
        var request = new OffsetCommitRequest { GroupId = groupId, GenerationIdOrMemberEpoch = -1 };
        var entry = request.Topics.Add();
        entry.Name = topic;
        foreach (var index in partitions)
        {
            entry.Partitions.Add().PartitionIndex = index;
        }

        return [.. client.Send(request, 8).Topics[0].Partitions.Select(partition => partition.ErrorCode)];
    }

    public static ErrorCode Join(this TestClient client, string groupId, short version = 5)
    {
        var request = new JoinGroupRequest
        {
            GroupId = groupId,
            ProtocolType = "consumer",
            SessionTimeoutMs = 600_000,
            RebalanceTimeoutMs = 600_000,
        };
        request.Protocols.Add().Name = "range";
        return client.Send(request, version).ErrorCode;
    }

    public static ErrorCode JoinConsumers(this TestClient client, string groupId, string topic)
    {
        var request = new ConsumerGroupHeartbeatRequest { GroupId = groupId, MemberId = "m", RebalanceTimeoutMs = 999 };
        request.EnsureSubscribedTopicNames().Add(topic);
        request.EnsureTopicPartitions();
        return client.Send(request, 1).ErrorCode;
    }

    public static ErrorCode JoinShare(this TestClient client, string groupId, string topic)
    {
        var request = new ShareGroupHeartbeatRequest { GroupId = groupId, MemberId = "m" };
        request.EnsureSubscribedTopicNames().Add(topic);
        return client.Send(request, 1).ErrorCode;
    }

    public static ErrorCode JoinStreams(this TestClient client, string groupId, string topic)
    {
        var raise = new UpdateFeaturesRequest();
        raise.FeatureUpdates.Add(new() { Feature = FeatureLevels.StreamsVersion, MaxVersionLevel = 1 });
        Assert.Equal(ErrorCode.None, client.Send(raise, 2).ErrorCode);
        var (request, error) = (StreamsRequests.Join(groupId, "m", topic), ErrorCode.None);
        Wait.Until(() => (error = client.Send(request, 0).ErrorCode) != ErrorCode.UnsupportedVersion);
        return error;
    }

    public static FetchResponse FetchInSession(
        this TestClient client, string topic, int partitionsCount, int sessionId = 0, int epoch = 0)
    {
        var request = RecordRequests.Fetch();
        (request.SessionId, request.SessionEpoch) = (sessionId, epoch);
        for (var i = 0; i < partitionsCount; i++)
        {
            request.From(topic, offset: 0, i);
        }

        return client.Send(request, 12);
    }

    public static ErrorCode OpenShareSession(
        this TestClient client, string groupId, string memberId, Guid topicId, int partitionsCount) =>
        client.Send(ShareFetch(groupId, memberId, topicId, partitionsCount), 1).ErrorCode;

    public static ShareFetchRequest ShareFetch(string groupId, string memberId, Guid topicId, int partitionsCount)
    {
        var request = new ShareFetchRequest { GroupId = groupId, MemberId = memberId, MaxRecords = 1, MaxBytes = 1000 };
        var topic = request.Topics.Add();
        topic.TopicId = topicId;
        for (var i = 0; i < partitionsCount; i++)
        {
            topic.Partitions.Add().PartitionIndex = i;
        }

        return request;
    }
}
