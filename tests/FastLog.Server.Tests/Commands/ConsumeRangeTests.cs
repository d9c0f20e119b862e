using FastLog.Hosting;

namespace FastLog.Server.Tests.Commands;

[Trait("Speed", "Slow")]
public sealed class ConsumeRangeTests : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new();
    private NodeHost _node = null!;
    private Executable _shell = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync(
            Path.Combine(_scratch.Path, "data"),
            ["offsets.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0"]);
        _shell = new Executable(_scratch.Path);
        _shell.Variables["FASTLOG_BOOTSTRAP_SERVER"] = _node.BootstrapServers;
        await SampleRecords.ProduceAsync(_node.BootstrapServers, "app.a", hoursAgo: [5, 4, 3, 2, 0]);
        await SampleRecords.ProduceAsync(_node.BootstrapServers, "app.b", hoursAgo: [7]);
        await SampleRecords.ProduceAsync(_node.BootstrapServers, "my.app.c", hoursAgo: [8]);
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _scratch.Dispose();
    }

    [Theory]
    [InlineData("app.a --from -3h30m --until -1h", "2 3")]
    [InlineData("app.a --last 2 --until 3", "3 4")]
    [InlineData(@"-r app\..* -o -2", "0 2 7")]
    [InlineData(@"-r app\.b my.* -g readers -n 2", "7 8")]
    public async Task The_records_in_the_range_are_printed(string words, string values) => Assert.Equal(
        values.Split(' '), (await _shell.SucceedAsync($"fastlog consume {words}")).Trim().Split('\n').Order());

    [Fact]
    public async Task A_pattern_follows_topics_that_come_later()
    {
        using var following = _shell.Start("fastlog consume -r late.* --follow -n 1");
        try
        {
            var notice = await following.StandardError.ReadLineAsync(Wait.Timeout());
            Assert.Contains("no topic matches", notice, StringComparison.Ordinal);
            await SampleRecords.ProduceAsync(_node.BootstrapServers, "later", hoursAgo: [1]);

            Assert.Equal("1\n", await following.StandardOutput.ReadToEndAsync(Wait.Timeout()));
        }
        finally
        {
            following.Kill();
        }
    }
}
