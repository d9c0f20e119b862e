using System.Text;
using FastLog.Client;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

/// <summary><c>consume</c> prints exactly the committed records of a range, or fails.</summary>
[Trait("Speed", "Slow")]
public sealed class FaithfulCopyTests(CommandBroker broker) : IClassFixture<CommandBroker>
{
    private readonly string _topic = Guid.NewGuid().ToString();

    [Theory]
    [InlineData("--from -6h30m --until -1h30m", "5 4 3 2")]
    [InlineData("--from -6h30m --until -1h30m --stop-early", "5")]
    [InlineData("--from -3h30m", "0 3 1 2")]
    [InlineData("--from -3h30m --follow -n 4", "0 3 1 2")]
    [InlineData("--until -1h30m --last 2", "3 2")]
    [InlineData("--from 2 --until -3h30m", "4 8")]
    public async Task A_range_of_time_is_exact_when_timestamps_are_out_of_order(string words, string values)
    {
        await SampleRecords.ProduceAsync(broker.Servers, _topic, hoursAgo: [7, 5, 0, 4, 8, 3, 1, 2]);

        Assert.Equal(values, await ConsumeAsync(words));
    }

    [Theory]
    [InlineData("--from")]
    [InlineData("--until")]
    public async Task A_time_in_milliseconds_is_not_taken_for_an_offset(string option)
    {
        await SampleRecords.ProduceAsync(broker.Servers, _topic, hoursAgo: [1]);

        var (exitCode, output, errors) =
            await broker.Shell.RunAsync($"fastlog consume {_topic} {option} 1799165000000");

        Assert.Equal((true, ""), (exitCode != 0, output));
        Assert.Contains("write s@1799165000000", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Records_that_are_deleted_before_their_turn_fail_the_command()
    {
        await using var producer = new Producer(new() { BootstrapServers = broker.Servers });
        await using var admin = new AdminClient(producer.Options);
        for (var i = 0; i < 40; i++)
        {
            await producer.ProduceAsync(_topic, new ProducerRecord { Partition = 0, Value = new byte[300_000] });
        }

        using var output = new WatchedOutput(() => admin.DeleteRecordsAsync(new(_topic, 0), 38).Wait());
        using var printer = new RecordPrinter(output, RecordFormat.Parse("%s"), isJson: false);
        var options = new ConsumerOptions { BootstrapServers = broker.Servers, MaxPartitionFetchBytes = 1 };
        var run = new ConsumeRun(options with { OffsetReset = OffsetReset.Earliest })
        {
            Topic = _topic,
            From = StartPosition.Earliest,
        };

        var failure = await Assert.ThrowsAsync<KafkaException>(() => run.RunAsync(printer, Wait.Timeout()));

        Assert.Contains($"offsets {printer.Count - 2} to 37 of {_topic}-0 were deleted", failure.Message);
    }

    [Fact]
    public async Task Aborted_and_open_transactions_are_left_out_unless_they_are_asked_for()
    {
        await using var producer = await BeginAsync("paid");
        await producer.CommitTransactionAsync();
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(_topic, RecordOf("cancelled"));
        await producer.AbortTransactionAsync();
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(_topic, RecordOf("open"));

        Assert.Equal("paid", await ConsumeAsync("--from start"));
        Assert.Equal("paid", await ConsumeAsync("--last 1"));
        Assert.Equal("paid cancelled open", await ConsumeAsync("--read-uncommitted"));
        Assert.Equal(IsolationLevel.ReadCommitted, new ConsumerOptions().IsolationLevel);
    }

    [Fact]
    public async Task Records_behind_an_open_transaction_fail_the_command_until_it_ends()
    {
        await SampleRecords.ProduceAsync(broker.Servers, _topic, hoursAgo: [2]);
        await using var producer = await BeginAsync("open");
        await SampleRecords.ProduceAsync(broker.Servers, _topic, hoursAgo: [1]);

        var (exitCode, output, errors) = await broker.Shell.RunAsync($"fastlog consume {_topic}");
        var member = await broker.Shell.RunAsync($"fastlog consume {_topic} --group {_topic} --timeout-ms 0");
        await producer.AbortTransactionAsync();

        Assert.Equal((0, "2\n"), (member.ExitCode, member.Output));
        Assert.Contains("until the open transaction", member.Errors, StringComparison.Ordinal);
        Assert.Equal((1, "2\n"), (exitCode, output));
        Assert.Contains("from offset 1 on cannot be read until the open transaction", errors, StringComparison.Ordinal);
        Assert.Equal("2 1", await ConsumeAsync("--from start"));
    }

    private static ProducerRecord RecordOf(string value) => new() { Value = Encoding.UTF8.GetBytes(value) };

    private async Task<Producer> BeginAsync(string value)
    {
        var producer = new Producer(new() { BootstrapServers = broker.Servers, TransactionalId = _topic });
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(_topic, RecordOf(value));
        return producer;
    }

    private async Task<string> ConsumeAsync(string words) =>
        (await broker.Shell.SucceedAsync($"fastlog consume {_topic} {words}")).Trim().Replace('\n', ' ');

    private sealed class WatchedOutput(Action onWrite) : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer) => onWrite();
    }
}
