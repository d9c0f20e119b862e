using System.Text.Json;
using FastLog.Client;
using FastLog.Server.Tests.Advice;

namespace FastLog.Server.Tests.Commands.Groups;

[Trait("Speed", "Slow")]
public sealed class GroupListLagTests
{
    [Fact]
    public async Task The_list_has_the_lag_of_the_groups_that_its_filter_selects()
    {
        using var scratch = new ScratchDirectory();
        await using var cluster = new OperatedCluster(1, "offsets.topic.num.partitions=1");
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await using var admin = new AdminClient(cluster.Options);
        await admin.AlterGroupOffsetsAsync(
            "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(1) });
        var (fastlog, line) = (new Executable(scratch.Path), $"fastlog group list --lag -b {cluster.Servers}");

        Assert.Matches(@"LAG +TOPICS +BEHIND +TREND\ng .* Empty +2 +t +", await fastlog.SucceedAsync(line));
        var group = JsonElement.Parse(await fastlog.SucceedAsync($"{line} --json"))[0];
        Assert.Equal(2, group.GetProperty("lag").GetInt32());
        Assert.Equal(2, group.GetProperty("lagByTopic").GetProperty("t").GetInt32());
        Assert.Equal("[]\n", await fastlog.SucceedAsync($"{line} --state Stable --json"));
        var (exitCode, _, errors) = await fastlog.RunAsync($"fastlog group remove-member g pod -b {cluster.Servers}");
        Assert.Equal(1, exitCode);
        Assert.Contains("group g has no member with the id or instance id 'pod'", errors);
    }
}
