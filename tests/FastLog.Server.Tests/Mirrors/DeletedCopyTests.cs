using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Tests.Commands;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>A mirror's copy may be the last one, so it is kept. And no table takes the same records twice.</summary>
[Trait("Speed", "Slow")]
public sealed class DeletedCopyTests : TwoSites
{
    [Fact]
    public async Task The_last_copy_returns_as_a_copy_and_can_be_failed_over()
    {
        await StartMirroringAsync();
        await Source.Admin.PurgeTopicAsync("t");
        await Here.UntilProblemAsync("fastlog topic undelete");

        Assert.Contains("if its source still has topic t", await RunAsync("topic delete t --yes"));
        await RunAsync("topic undelete t");

        await Here.UntilCopiedAsync(3);
        var refusal = await Assert.ThrowsAsync<KafkaException>(() => Here.WriteAsync(1));
        Assert.Equal(ErrorCode.PolicyViolation, refusal.ErrorCode);
        await Here.FailOverAsync();
        await Here.WriteAsync(1);
        Assert.Equal([0, 1, 2, 4], await ReadAsync("t", 4));
    }

    [Theory]
    [InlineData("t")]
    [InlineData("aside")]
    public async Task A_copy_that_no_mirror_continues_is_switched_as_by_a_failover(string name)
    {
        await StartMirroringAsync();
        await using var open = await Source.BeginTransactionAsync();
        await Here.UntilCopiedAsync(4);
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Pause));
        await Here.Admin.DeleteTopicAsync("t");
        var action = name == "t" ? MirrorAction.Delete : MirrorAction.Resume;
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(action));

        await RunAsync($"topic undelete t --as {name}");
        await Here.WriteAsync(1, name);

        // The aborted record, its marker and the reset of the producers lie between.
        Assert.Equal([0, 1, 2, 6], await ReadAsync(name, 4));
        if (name != "t")
        {
            await Here.UntilCopiedAsync(4);
            Assert.Equal("t", Assert.Single((await Here.DescribeAsync()).Topics).Name);
        }
    }

    [Fact]
    public async Task A_table_stops_at_a_second_copy_and_goes_on_when_the_first_returns()
    {
        await StartMirroringAsync();
        var first = (await Here.Admin.DescribeTopicAsync("t")).Id;
        await RunAsync("table create t --commit-interval-ms 100");
        await UntilTableAsync(@"rows +3\n");

        // The second copy has another id at the source too.
        await Source.Admin.DeleteTopicAsync("t");
        await Wait.UntilAsync(async () => (await Source.Admin.ListDeletedTopicsAsync()).Count == 1);
        await Source.Admin.UndeleteTopicAsync((await Source.Admin.ListDeletedTopicsAsync())[0]);
        await Here.Admin.DeleteTopicAsync("t");
        await UntilTableAsync(@"(?s)rows +3\n.*has copied topic t again");

        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Pause));
        await Here.Admin.DeleteTopicAsync("t");
        await Here.Admin.UndeleteTopicAsync((await Here.Admin.ListDeletedTopicsAsync()).Single(one => one.Id == first));
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Resume));
        await Source.WriteAsync(1);
        await UntilTableAsync(@"rows +4\n");
    }

    private Task UntilTableAsync(string pattern) =>
        Wait.UntilAsync(async () => Regex.IsMatch(await RunAsync("table describe t"), pattern), pattern);

    private async Task<string> RunAsync(string command)
    {
        var (_, output, errors) =
            await new Executable(Here.Folder).RunAsync($"fastlog {command} --bootstrap-server {Here.Address}");
        return output + errors;
    }

    private async Task<List<long>> ReadAsync(string topic, int count)
    {
        await using var consumer = new Consumer(
            new() { BootstrapServers = Here.Address, IsolationLevel = IsolationLevel.ReadCommitted });
        consumer.Assign(new TopicAndPartition(topic, 0), StartPosition.Earliest);
        return await consumer.RecordsAsync(Wait.Timeout()).Select(record => record.Offset).Take(count).ToListAsync();
    }
}
