using FastLog.Client;
using FastLog.Server.Tests.Advice;
using FastLog.Testing.Programs;

namespace FastLog.Server.Tests.Commands.Topics;

/// <summary>Commands at a terminal, whose cluster changes while their question is open.</summary>
[Trait("Speed", "Slow")]
public sealed class ConfirmationTests
{
    private const string Restart = "cluster restart --accept-outage --command 'touch restarted; false'";

    [Theory]
    [InlineData("topic delete t", "records arrive", "restored for 24 h.*deleted topic t", "kept: old t")]
    [InlineData("topic delete t", "t is replaced", "t was not deleted", "t kept: old")]
    [InlineData("topic delete t", "nothing is kept any more", "t was not deleted", "t kept:")]
    [InlineData("topic delete t --purge", "t is replaced", "for good.*t was not deleted", "t kept: old")]
    [InlineData("topic purge old", "old is restored and deleted again", "restored or purged already", "t kept: old")]
    [InlineData(Restart, "records arrive", "command for node 1 failed", "t kept: old restarted")]
    [InlineData(Restart, "a broker joins", "the plan has changed", "t kept: old")]
    public async Task A_yes_holds_only_for_what_was_shown(string line, string change, string said, string outcome)
    {
        Needs.Program("script");
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1);
        await using var admin = new AdminClient(cluster.Options);
        await admin.CreateTopicAsync(new("t"));
        await admin.CreateTopicAsync(new("old"));
        await admin.DeleteTopicAsync("old");

        var (exitCode, text) = await new Executable(scratch.Path)
            .AgreeAtTerminalAsync($"{line} -b {cluster.Servers}", () => ChangeAsync(cluster, admin, change));

        Assert.Matches($"(?s){said}", text);
        Assert.Equal(said.EndsWith("deleted topic t", StringComparison.Ordinal) ? 0 : 1, exitCode);
        await Wait.UntilAsync(async () => await DescribeAsync() == outcome, outcome);

        async Task<string> DescribeAsync() => string.Join(
            ' ',
            [
                .. (await admin.ListTopicsAsync()).Where(topic => !topic.IsInternal).Select(topic => topic.Name),
                "kept:",
                .. (await admin.ListDeletedTopicsAsync()).Select(topic => topic.Name),
                .. Directory.GetFiles(scratch.Path, "restarted").Select(Path.GetFileName),
            ]);
    }

    private static async Task ChangeAsync(OperatedCluster cluster, AdminClient admin, string change)
    {
        switch (change)
        {
            case "records arrive":
                await using (var producer = new Producer(new() { BootstrapServers = cluster.Servers }))
                {
                    await producer.ProduceAsync("t", new() { Value = new byte[1] });
                }

                break;
            case "t is replaced":
                await admin.PurgeTopicAsync("t");
                await admin.CreateTopicAsync(new("t"));
                break;
            case "nothing is kept any more":
                await admin.IncrementalAlterConfigsAsync(
                    ConfigResourceType.Broker, "", [new("delete.topic.retention.ms", ConfigChangeKind.Set, "0")]);
                break;
            case "old is restored and deleted again":
                await admin.UndeleteTopicAsync(Assert.Single(await admin.ListDeletedTopicsAsync()));
                await admin.DeleteTopicAsync("old");
                break;
            default:
                await cluster.StartAsync(2);
                await Wait.UntilAsync(async () => (await admin.DescribeClusterAsync()).Brokers.Count == 2, change);
                break;
        }
    }
}
