using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Server.Tests.Advice;

/// <summary>An upgrade is half done, and the operator does what the node says.</summary>
[Trait("Speed", "Slow")]
public sealed class UpgradeTests
{
    [Fact]
    public async Task An_earlier_release_raised_share_version_and_left_the_topic_compacted()
    {
        const string Topic = InternalTopics.ShareGroupState;
        const string Raise = "cluster features --set share.version=1 --execute";
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await cluster.RunAsync(Raise);
        await cluster.RunAsync($"topic create {Topic} --config cleanup.policy=compact");
        await cluster.UseAsync(Topic, 1);

        await cluster.UntilLoggedAsync("Set share.version to 1 once more");
        Assert.False(FeatureLevels.UsesKafkaShareRecords(cluster.NodeOf(1).Image));
        await cluster.RunAsync(Raise);

        await Wait.UntilAsync(() => FeatureLevels.UsesKafkaShareRecords(cluster.NodeOf(1).Image));
        await cluster.UntilHealthyAsync();
        await using var admin = new AdminClient(cluster.Options);
        Assert.Equal(1, (await admin.ListShareGroupOffsetsAsync("s"))[new("t", 0)].StartOffset);
    }

    [Theory]
    [InlineData("upgrade it")]
    [InlineData("move the leadership")]
    public async Task An_earlier_release_leads_the_topic_of_schemas(string advice)
    {
        await using var cluster = new OperatedCluster(1, "schema.registry.listeners=http://127.0.0.1:0");
        await cluster.StartAsync(1, 2);
        await using var admin = new AdminClient(cluster.Options);
        await admin.CreateTopicAsync(new NewTopic("_schemas") { Replicas = [[2]] });
        await cluster.RunAsync("topic alter _schemas --config cleanup.policy=compact");
        await RegisterWithoutSchemasAsync(cluster, 2);

        Assert.Contains(advice, await cluster.RegisterAsync(1));
        if (advice == "upgrade it")
        {
            await cluster.RestartAsync(2);
        }
        else
        {
            // Or the controller would give the internal topic its second replica back at once.
            await cluster.RunAsync("cluster cordon 2");
            await cluster.RunAsync("cluster reassign --topic _schemas --replicas 1 --execute --wait");
        }

        await Wait.UntilAsync(async () => (await cluster.RegisterAsync(1)).Contains("\"id\":1"));
        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    // Other nodes know an earlier release only by the features in its registration.
    private static async Task RegisterWithoutSchemasAsync(OperatedCluster cluster, int id)
    {
        var controller = cluster.NodeOf(1);
        var broker = controller.Image.FindBroker(id)!;
        var request = new BrokerRegistrationRequest
        {
            BrokerId = id,
            ClusterId = OperatedCluster.ClusterId,
            IncarnationId = broker.IncarnationId,
        };
        request.LogDirs.AddRange(broker.LogDirectoryIds);
        var (listener, endPoint) = (request.Listeners.Add(), broker.EndPoints[0]);
        (listener.Name, listener.Host, listener.Port) = (endPoint.ListenerName, endPoint.Host, (ushort)endPoint.Port);
        foreach (var supported in broker.Features.Where(one => one.Name != FeatureLevels.Schemas.Name))
        {
            var feature = request.Features.Add();
            feature.Name = supported.Name;
            (feature.MinSupportedVersion, feature.MaxSupportedVersion) = (supported.MinLevel, supported.MaxLevel);
        }

        Assert.Equal(ErrorCode.None, (await controller.ControllerApis.RegisterBrokerAsync(request)).ErrorCode);
        await Wait.UntilAsync(() => !controller.Image.FindBroker(id)!.KnowsSchemas);
    }
}
