using System.Diagnostics;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Quotas;

/// <summary>Quotas as clients of a whole broker meet them. Each test has a broker of its own, since quotas are for all
/// its clients.</summary>
[Trait("Speed", "Slow")]
public sealed class ClientQuotaTests
{
    private const string Topic = "t";

    // Two samples: the window is between one and two seconds long.
    private static readonly string[] ShortWindow = ["quota.window.num=2"];

    [Fact]
    public async Task A_produce_over_quota_is_answered_at_once_and_the_next_request_waits()
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using var look = new Look(broker.Server.AttachMetrics());
        using var client = broker.Connect();
        client.CreateTopic(Topic);
        Assert.Equal(ErrorCode.None, client.SetQuota("producer_byte_rate", 10_000, ("user", null)).ErrorCode);

        Assert.Equal(0, Produce(client, 100).ThrottleTimeMs);
        var sinceRequest = Stopwatch.StartNew();
        var throttled = Produce(client, 25_000);
        Assert.Equal(ErrorCode.None, throttled.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.InRange(throttled.ThrottleTimeMs, 100, 2000);
        AssertMuted(client, throttled.ThrottleTimeMs, sinceRequest);
        Assert.Equal(1, look.Now("fastlog.quota.throttles{type=Produce,user=ANONYMOUS,client_id=}"));
        Assert.True(look.Has("fastlog.quota.rate{type=Produce,user=ANONYMOUS,client_id=}"));

        // Whoever has no quota of his own any more is free at once.
        client.SetQuota("producer_byte_rate", null, ("user", null));
        Assert.Equal(0, Produce(client, 100_000).ThrottleTimeMs);
    }

    [Fact]
    public async Task A_produce_without_an_answer_mutes_the_connection_too()
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using var client = broker.Connect();
        client.CreateTopic(Topic);
        client.SetQuota("producer_byte_rate", 10_000, ("client-id", "test"));
        var sinceRequest = Stopwatch.StartNew();
        client.SendOnly(client.Frame(RecordRequests.Produce(Topic, 0, (0, TestBatch.Sized(25_000))), 9));
        AssertMuted(client, 400, sinceRequest);
    }

    [Fact]
    public async Task A_fetch_over_quota_is_empty_and_its_records_come_later()
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using var client = broker.Connect();
        client.CreateTopic(Topic);
        client.Produce(Topic, TestBatch.Sized(15_000));
        client.Produce(Topic, TestBatch.Sized(15_000));
        client.SetQuota("consumer_byte_rate", 10_000, ("user", "ANONYMOUS"), ("client-id", null));

        // More than the quota of a whole window gets through when nothing else does.
        var first = client.Send(RecordRequests.Fetch().From(Topic, 0), 12);
        Assert.InRange(first.Only().Records.SizeInBytes, 15_000, 15_200);
        Assert.Equal(0, first.ThrottleTimeMs);

        var sinceRequest = Stopwatch.StartNew();
        var second = client.Send(RecordRequests.Fetch().From(Topic, 1), 12);
        Assert.Empty(second.Responses);
        Assert.Equal(ErrorCode.None, second.ErrorCode);
        Assert.InRange(second.ThrottleTimeMs, 1, 3000);
        AssertMuted(client, second.ThrottleTimeMs, sinceRequest);
        while (second.ThrottleTimeMs > 0)
        {
            second = client.Send(RecordRequests.Fetch().From(Topic, 1), 12);
        }

        Assert.InRange(second.Only().Records.SizeInBytes, 15_000, 15_200);
    }

    [Fact]
    public async Task A_session_outlives_a_fetch_that_is_held_back()
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using var client = broker.Connect();
        client.CreateTopic(Topic);
        client.Produce(Topic, TestBatch.Sized(15_000));
        client.Produce(Topic, TestBatch.Sized(15_000));
        var first = client.Send(Begin(sessionId: 0, epoch: 0, offset: 0), 12);
        Assert.NotEqual(0, first.SessionId);
        client.SetQuota("consumer_byte_rate", 1000, ("user", null));

        var second = client.Send(Begin(first.SessionId, epoch: 1, offset: 0), 12);
        Assert.Single(second.Responses);
        var third = client.Send(Begin(first.SessionId, epoch: 2, offset: 0), 12);
        Assert.Empty(third.Responses);
        Assert.Equal(first.SessionId, third.SessionId);

        // The first answer of a session has no room for "nothing": it says that there is none.
        using var other = broker.Connect();
        var begun = other.Send(Begin(sessionId: 0, epoch: 0, offset: 0), 12);
        Assert.Equal((0, true), (begun.SessionId, begun.ThrottleTimeMs > 0));

        static FetchRequest Begin(int sessionId, int epoch, long offset)
        {
            var request = RecordRequests.Fetch().From(Topic, offset);
            (request.SessionId, request.SessionEpoch) = (sessionId, epoch);
            return request;
        }
    }

    [Fact]
    public async Task Time_is_limited_for_any_request()
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using var client = broker.Connect();
        client.SetQuota("request_percentage", 0.000_1, ("client-id", "test"));
        var request = new MetadataRequest { Topics = null };
        Wait.Until(() => client.Send(request, 9).ThrottleTimeMs > 0);
        using var other = broker.Connect();
        Assert.Equal(0, TestClient.Decode<MetadataResponse>(
            other.SendBytes(other.Frame(request, 9, clientId: "other")), ApiKey.Metadata, 9, out _).ThrottleTimeMs);
    }

    [Fact]
    public async Task What_nodes_ask_has_no_quota()
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using var client = broker.Connect();
        client.CreateTopic(Topic);
        client.SetQuota("request_percentage", 0.000_1, ("user", null));
        Wait.Until(() => client.Send(new MetadataRequest { Topics = null }, 9).ThrottleTimeMs > 0);

        // Without a login a node is the same user as the client.
        using var node = broker.Connect();
        Assert.Equal(0, node.Send(Hello(), 3).ThrottleTimeMs);
        Assert.Equal(0, node.Send(Offsets(replicaId: 1), 9).ThrottleTimeMs);
        var fetch = RecordRequests.Fetch().From(Topic, 0);
        fetch.ReplicaId = 1;
        Assert.Equal(0, node.Send(fetch, 12).ThrottleTimeMs);
        var connection = broker.Server.Connections.Single(
            connection => connection.RemoteEndPoint.Port == node.LocalEndPoint.Port);
        Assert.False(connection.IsSendTimed);

        Assert.InRange(node.Send(Offsets(replicaId: -1), 9).ThrottleTimeMs, 1, 1000);

        static ListOffsetsRequest Offsets(int replicaId)
        {
            var request = new ListOffsetsRequest { ReplicaId = replicaId };
            var topic = request.Topics.Add();
            topic.Name = Topic;
            topic.Partitions.Add().Timestamp = -1;
            return request;
        }
    }

    [Fact]
    public async Task Partitions_are_refused_or_for_old_clients_slowed_down()
    {
        var clock = new ManualClock();
        await using var broker = await TestBroker.StartAsync(
            new PosixFileSystem(), _ => ["controller.quota.window.num=1", "auto.create.topics.enable=true"], clock);
        using var client = broker.Connect();
        client.SetQuota("controller_mutation_rate", 2, ("user", null));

        // The bucket holds two. A request may leave it in debt.
        client.CreateTopic("first", partitions: 4);
        var refused = client.Send(Create("second"), 7);
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, refused.Topics[0].ErrorCode);
        Assert.Equal(1000, refused.ThrottleTimeMs);
        using var other = broker.Connect();
        client.SendOnly(client.Frame(Hello(), 3));
        other.Send(Hello(), 3);
        Assert.False(client.HasResponse);
        clock.Advance(1000);
        client.Receive();

        var old = client.Send(Create("third", partitions: 6), 5);
        Assert.Equal(ErrorCode.None, old.Topics[0].ErrorCode);
        Assert.Equal(3000, old.ThrottleTimeMs);

        // Who asks for metadata is told to ask again.
        var metadata = new MetadataRequest { Topics = [], AllowAutoTopicCreation = true };
        metadata.Topics.Add().Name = "fourth";
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, other.Send(metadata, 9).Topics[0].ErrorCode);

        static CreateTopicsRequest Create(string name, int partitions = 1)
        {
            var request = new CreateTopicsRequest();
            var topic = request.Topics.Add();
            (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = (name, partitions, 1);
            return request;
        }
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task Addresses_may_not_connect_without_a_pause(string address)
    {
        await using var broker = await TestBroker.StartAsync(ShortWindow);
        using (var client = broker.Connect())
        {
            Assert.Equal(ErrorCode.None, client.SetQuota("connection_creation_rate", 1, ("ip", address)).ErrorCode);
        }

        var isRefused = false;
        while (!isRefused)
        {
            using var next = broker.Connect();
            next.SendOnly(next.Frame(new MetadataRequest { Topics = null }, 9));
            isRefused = next.IsClosedByBroker();
        }

        Wait.Until(() =>
        {
            using var next = broker.Connect();
            next.SendOnly(next.Frame(new MetadataRequest { Topics = null }, 9));
            return !next.IsClosedByBroker();
        });
    }

    [Fact]
    public async Task Replicas_are_in_sync_whatever_clients_may_fetch()
    {
        var nodes = new ThreeNodes();
        await nodes.InitializeAsync();
        try
        {
            using var client = nodes.Connect(nodes.Running.First().NodeId);
            Assert.Equal(ErrorCode.None, client.SetQuota("consumer_byte_rate", 1, ("user", null)).ErrorCode);
            Assert.Equal(ErrorCode.None, client.SetQuota("request_percentage", 0.0001, ("user", null)).ErrorCode);
            var request = new CreateTopicsRequest();
            var topic = request.Topics.Add();
            (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = (Topic, 1, 3);
            var created = client.Send(request, 7).Topics[0];
            Assert.Equal((ErrorCode.None, 3), (created.ErrorCode, created.ReplicationFactor));
            await nodes.AgreeAsync();
            using var producer = nodes.Connect(Leader(client));
            for (var i = 0; i < 5; i++)
            {
                producer.Produce(Topic, TestBatch.Sized(50_000));
            }
        }
        finally
        {
            await nodes.DisposeAsync();
        }

        static int Leader(TestClient client)
        {
            var metadata = new MetadataRequest { Topics = [] };
            metadata.Topics.Add().Name = Topic;
            var leader = -1;
            Wait.Until(
                () => (leader = client.Send(metadata, 9).Topics[0].Partitions is [var only] ? only.LeaderId : -1) >= 0);
            return leader;
        }
    }

    private static ProduceResponse Produce(TestClient client, int bytes) =>
        client.Send(RecordRequests.Produce(Topic, -1, (0, TestBatch.Sized(bytes))), 9);

    private static ApiVersionsRequest Hello() => new() { ClientSoftwareName = "x", ClientSoftwareVersion = "1" };

    private static void AssertMuted(TestClient client, int muteMs, Stopwatch sinceRequest)
    {
        client.Send(Hello(), 3);

        // Timers go by a coarser clock than the stopwatch.
        Assert.InRange(sinceRequest.ElapsedMilliseconds, muteMs - 20, long.MaxValue);
    }
}
