using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

/// <summary>A command that destroys data does exactly what it was told, or nothing.</summary>
[Trait("Speed", "Slow")]
public sealed class DestructiveCommandTests(CommandBroker broker) : IClassFixture<CommandBroker>
{
    [Theory]
    [InlineData("1700000000000", 1, "s@MILLISECONDS")]
    [InlineData("3", 1, "-1 ends at offset 2, so it has no offset 3")]
    [InlineData("12:00", 2, "ISO 8601")]
    public async Task No_partition_loses_a_record_to_a_position_that_one_of_them_lacks(
        string before, int exitCode, string reason)
    {
        var topic = await CreateAsync(4, 2);

        var run = await broker.Shell.RunAsync($"fastlog topic delete-records {topic} --before {before} --execute");

        Assert.Contains(reason, run.Errors, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
        Assert.Equal("0 0", await StartsAsync(topic));
    }

    [Fact]
    public async Task A_deletion_shows_its_time_and_says_when_all_records_go()
    {
        var topic = await CreateAsync(1, 0);
        var line = $"fastlog topic delete-records {topic} --before 2999-01-01T01:00:00+01:00";

        var preview = await broker.Shell.SucceedAsync(line);
        Assert.Equal("0 0", await StartsAsync(topic));
        var result = JsonNode.Parse(await broker.Shell.SucceedAsync($"{line} --execute --json"))!;

        Assert.Contains("at or after 2999-01-01T00:00:00Z", preview, StringComparison.Ordinal);
        Assert.Contains("ALL records of 1 partition would be deleted", preview, StringComparison.Ordinal);
        Assert.Equal("2999-01-01T00:00:00Z", (string?)result["time"]);
        Assert.Equal([true, false], result["partitions"]!.AsArray().Select(one => (bool)one!["allRecords"]!));
        Assert.Equal("1 0", await StartsAsync(topic));
    }

    [Fact]
    public async Task A_reset_shows_its_time_and_still_keeps_offsets_within_the_log()
    {
        var topic = await CreateAsync(3);
        var line = $"fastlog group reset-offsets {topic} --topic {topic}";

        var preview = await broker.Shell.SucceedAsync($"{line} --to-timestamp 1700000000000");
        await broker.Shell.SucceedAsync($"{line} --to-offset 99 --execute");

        Assert.Contains("at or after 2023-11-14T22:13:20Z", preview, StringComparison.Ordinal);
        Assert.Equal(3, Assert.Single((await broker.Admin.ListGroupOffsetsAsync([topic]))[topic]).Value.Offset);
    }

    [Fact]
    public async Task Offsets_are_deleted_only_if_the_group_has_all_that_are_named()
    {
        var topic = await CreateAsync(1, 1);
        await broker.Admin.AlterGroupOffsetsAsync(topic, new Dictionary<TopicAndPartition, OffsetAndMetadata>
        {
            [new(topic, 0)] = new(1),
            [new(topic, 1)] = new(1),
        });
        var line = $"fastlog group delete {topic} --topic {topic}";

        Assert.Contains($"no offset for {topic}-9", (await broker.Shell.RunAsync($"{line}:0,9")).Errors);
        Assert.Equal(1, (await broker.Shell.RunAsync($"{line} --topic mistyped")).ExitCode);
        await broker.Shell.SucceedAsync($"{line}:1");

        Assert.Equal(0, Assert.Single((await broker.Admin.ListGroupOffsetsAsync([topic]))[topic]).Key.Partition);
    }

    [Fact]
    public async Task A_transaction_that_its_producer_can_still_commit_is_not_aborted_in_one_partition()
    {
        var topic = await CreateAsync(0);
        await using var producer = new Producer(new() { BootstrapServers = broker.Servers, TransactionalId = topic });
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(topic, new ProducerRecord { Value = "paid"u8.ToArray() });

        var run = await broker.Shell.RunAsync($"fastlog transaction abort --topic {topic} -p 0 --start-offset 0");
        await producer.CommitTransactionAsync();

        Assert.Contains("is not hanging", run.Errors, StringComparison.Ordinal);
        Assert.Equal(1, run.ExitCode);
        Assert.Equal("paid\n", await broker.Shell.SucceedAsync($"fastlog consume {topic} --follow -n 1"));
    }

    [Fact]
    public async Task Kafkas_script_deletes_no_topic_that_was_not_named()
    {
        await broker.Admin.CreateTopicAsync(new NewTopic("orders.eu", 2, 1));
        await broker.Admin.CreateTopicAsync(new NewTopic("orders-eu", 2, 1));
        var line = $"kafka-topics --bootstrap-server {broker.Servers} --delete --topic";

        Assert.Contains("also matches topic orders-eu", (await broker.Shell.RunAsync($"{line} orders.eu")).Output);
        Assert.Equal(1, (await broker.Shell.RunAsync($"{line} orders-eu --partitions 1")).ExitCode);
        Assert.Equal(1, (await broker.Shell.RunAsync($"{line} orders-eu --unavailable-partitions")).ExitCode);
        await broker.Shell.SucceedAsync($"{line} orders[.]eu");

        await Wait.UntilAsync(async () => (await broker.Admin.ListTopicsAsync()).Select(topic => topic.Name)
            .Where(name => name.StartsWith("orders", StringComparison.Ordinal)).SequenceEqual(["orders-eu"]));
    }

    [Theory]
    [InlineData("topic delete t -dry-run", true)]
    [InlineData("topic delete t \u2013dry-run", true)]
    [InlineData("topic delete --dry-run -- t", true)]
    [InlineData("group delete g --topic", true)]
    [InlineData("group delete -- -group --other", false)]
    public void An_option_never_passes_for_a_name(string line, bool isMistake) =>
        Assert.Equal(isMistake, CommandLine.HasMistake(CommandTree.Create().Parse(line)));

    private async Task<string> CreateAsync(params int[] recordsCounts)
    {
        var topic = Guid.NewGuid().ToString();
        await broker.Admin.CreateTopicAsync(new NewTopic(topic, recordsCounts.Length, 1));
        await using var producer = new Producer(new() { BootstrapServers = broker.Servers });
        foreach (var partition in recordsCounts.SelectMany((count, index) => Enumerable.Repeat(index, count)))
        {
            await producer.ProduceAsync(topic, new ProducerRecord { Value = new byte[1], Partition = partition });
        }

        return topic;
    }

    private async Task<string> StartsAsync(string topic)
    {
        var starts = await broker.Admin.ListOffsetsAsync(
            [new(new(topic, 0), StartPosition.Earliest), new(new(topic, 1), StartPosition.Earliest)]);
        return $"{starts[new(topic, 0)].Offset} {starts[new(topic, 1)].Offset}";
    }
}
