using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Hosting;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;
using ConfigResourceType = FastLog.Client.ConfigResourceType;

namespace FastLog.Server.Tests.Commands.Health;

public sealed class StoredConfigsTests
{
    [Fact]
    public async Task Describe_health_and_doctor_name_a_value_that_is_not_in_force_until_it_is_deleted()
    {
        const string Problem = "'a year' is not a long (expected -1 or more), so retention by time is stopped";
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var host = await NodeHost.StartAsync(
            $"{scratch.Path}/data", ["listeners=PLAINTEXT://127.0.0.1:0", ScratchDirectory.SmallJournal]);
        var (node, options) = (host.Server.Node, new ClientOptions { BootstrapServers = host.BootstrapServers });
        await using var admin = new AdminClient(options);
        await admin.CreateTopicAsync(new NewTopic("t", 1, 1));
        var record = new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "t",
            Name = "retention.ms",
            Value = "a year",
        };
        await node.Quorum.AppendAsync(
            node.Quorum.Leader.Epoch, MetadataCodec.Encode([new(record, 0)]), mayUseReserve: true, default);
        await Wait.UntilAsync(() => node.Image.FindTopic("t")!.Overrides.Count > 0);

        using var text = new StringWriter();
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Topic, "t");
        ConfigOutput.Describe(ConfigResourceType.Topic, "t", configs, isJson: false, text);
        Assert.Contains($"\nretention.ms is not in force: {Problem}\n", text.ToString(), StringComparison.Ordinal);
        Assert.Equal(Enumerable.Repeat($"retention.ms of topic t: {Problem}", 2), await WarningsAsync());

        await admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Topic, "t", [new("retention.ms", ConfigChangeKind.Delete, null)]);
        Assert.Empty(await WarningsAsync());

        async Task<IEnumerable<string>> WarningsAsync() =>
            (await ClusterHealthCommand.CheckAsync(options, default)).Checks
                .Concat(DoctorCommand.Examine(new(host.Config, []), null).Checks)
                .Where(check => check is { Name: "stored-configs", Status: HealthStatus.Warning })
                .Select(check => check.Reason);
    }
}
