using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Cluster.Tests.Node;

/// <summary>A node starts on values that it would not have stored itself.</summary>
public sealed class StoredConfigTests
{
    private readonly SimulatedFileSystem _files = new(seed: 1);

    [Theory]
    [InlineData("1", "localhost:500", 1)]
    [InlineData("-1", "localhost:500", 0)]
    [InlineData("-2", "127.0.0.1:500", 0)]
    [InlineData("a year", "127.0.0.1:500", 0)]
    public async Task Old_records_go_only_by_a_retention_that_is_understood(
        string retention, string overrides, long startOffset)
    {
        var test = await new TestNode(_files) { Properties = ["log.retention.ms=1"] }.Start();
        await test.Create("t");
        await test.Append(ForAllBrokers("log.retention.ms", retention));
        await test.Append(ForAllBrokers("max.connections.per.ip.overrides", overrides));
        Assert.True(await test.Produce("t"));

        await test.Restart();
        test.Clock.Advance(TimeSpan.FromSeconds(1));
        await using (var upkeep = new NodeMaintenance(
            test.Node.LogDirectories, test.Node.Replicas, NullLogger<NodeMaintenance>.Instance))
        {
            await upkeep.DeleteOldSegmentsAsync();
        }

        Assert.Equal(startOffset, test.Node.Replicas.Find("t", 0)!.LogStartOffset);
        await test.Stop();
    }

    [Fact]
    public async Task Topics_stay_online_and_health_and_the_check_of_the_disk_name_their_keys()
    {
        var test = await new TestNode(_files).Start();
        foreach (var topic in new[] { "a", "b" })
        {
            await test.Create(topic);
            await test.Configure(topic, "message.format.version", "2.8");
        }

        await test.Configure("a", "cleanup.policy", "archive");
        await test.Restart();

        Assert.True(await test.Produce("a"));
        string[] expected =
        [
            "cleanup.policy of topic a: 'archive' is not allowed (expected one of compact, delete), so retention and "
                + "compaction are stopped",
            "message.format.version of topic a, topic b: the key is unknown, so the value has no effect",
        ];
        var health = HealthReport.Of(NodeFacts.Read(test.Node));
        Assert.True(health.IsInSync());
        Assert.Equal(expected, health.Checks.Where(one => one.Name == "stored-configs").Select(one => one.Reason));
        await test.Stop();
        Assert.Equal(expected, CheckDisk().Select(check => check.Reason));
    }

    [Fact]
    public async Task A_protection_that_cannot_be_used_stops_the_start_and_the_advice_removes_it()
    {
        var test = await new TestNode(_files).Start();
        await test.Append(ForAllBrokers("max.connections", "few"));
        await test.Stop();

        var refusal = await Assert.ThrowsAsync<IOException>(test.Start);
        Assert.Contains("max.connections: 'few' is not an int", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Failed, CheckDisk()[0].Status);

        var allowed = await new TestNode(_files) { Properties = [refusal.Message.Split("--override ")[1]] }.Start();
        var deletion = new ConfigOperation("max.connections", ConfigOperationKind.Delete, null);
        var results = await allowed.Node.Controller.AlterConfigsAsync(
            [new ConfigAlteration(ConfigResource.AllBrokers, [deletion])], validateOnly: false);
        Assert.Equal(ErrorCode.None, Assert.Single(results).Error);
        await allowed.Stop();

        await (await test.Start()).Stop();
        Assert.Empty(CheckDisk());
    }

    private static ConfigRecord ForAllBrokers(string key, string value) =>
        new() { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "", Name = key, Value = value };

    private List<HealthCheck> CheckDisk() => StoredConfigsCheck.OnDisk(TestNode.ConfigOf("log.dirs=/data"), _files);
}
