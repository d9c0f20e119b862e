using FastLog.Client;
using FastLog.Hosting;
using FastLog.Operations;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Capacity;

namespace FastLog.Server.Tests.Commands.Capacity;

[Trait("Speed", "Slow")]
public sealed class ClusterCapacityTests
{
    // It is longer than any test, so every report begins at the oldest sample.
    private const int WindowMs = 600_000;

    [Fact]
    public async Task A_broker_reports_its_resources_and_costs_as_far_as_the_user_may_see_them()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var clock = new SkippingClock();
        await using var node = await NodeHost.StartAsync(
            scratch.Path,
            [
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found=true",
            ],
            new NodeHostOptions { Time = clock });
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = node.BootstrapServers });
        await using var producer = new Producer(new() { BootstrapServers = node.BootstrapServers, ClientId = "shop" });
        Assert.True((await ReadAsync()).Brokers[0] is { Seconds: 0, BytesPerSecond: null });
        foreach (var topic in new[] { "open", "secret" })
        {
            await admin.CreateTopicAsync(new NewTopic(topic));
            await producer.ProduceAsync(topic, new ProducerRecord { Value = new byte[1000] });
        }

        await DenyAsync(AclResourceType.Topic, "secret");
        clock.SkipsHalfASecond = true;
        var cluster = await ReadAsync();

        var broker = cluster.Brokers[0];
        Assert.Equal("open", Assert.Single(broker.Topics).Name);
        var client = Assert.Single(broker.Clients, one => one.Name == "shop (ANONYMOUS at 127.0.0.1)");
        Assert.InRange(client.BatchBytes!.Value, 1000, 1100);
        Assert.Equal(
            ["cores", "commit-path", "socket-threads", "replication"],
            broker.Resources.Where(one => one is { Device: null, Busy: >= 0 and <= 1 }).Select(one => one.Kind));
        using var text = new StringWriter();
        CapacityOutput.Write(cluster, text);
        Assert.Matches(@"(?s)7( +unknown){3}\n.*open +50% .*1\.0 KiB.*the cluster has no broker 7", text.ToString());
        Assert.Matches(@"-step +/\S+ +\d+% +unknown +[\d.]+ CPU s/GB, [\d.]+ elapsed s/GB", text.ToString());

        await DenyAsync(AclResourceType.Cluster, AclBinding.ClusterName);
        var refused = await Assert.ThrowsAsync<KafkaException>(ReadAsync);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, refused.ErrorCode);

        Task<ClusterCapacity> ReadAsync() => ClusterCapacity.ReadAsync(admin, [1, 7], WindowMs, Wait.Timeout());

        Task DenyAsync(AclResourceType type, string name) => admin.CreateAclsAsync(
            [new(type, name, AclPatternType.Literal, "User:*", "*", AclOperation.Describe, AclPermissionType.Deny)]);
    }

    // A broker takes at most two samples a second.
    private sealed class SkippingClock : TimeProvider
    {
        public bool SkipsHalfASecond { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (SkipsHalfASecond ? TimestampFrequency / 2 : 0);
    }
}
