using FastLog.Interop.Harness;
using FastLog.Interop.Metrics;

namespace FastLog.Interop.Commands;

/// <summary>Mistakes that a command keeps from doing harm, or names by their cause.</summary>
public sealed class MistakeTests
{
    [Fact]
    public async Task They_are_refused_with_their_cause()
    {
        await using var broker = await BrokerProcess.StartInMemoryAsync(
            "http.listeners=http://127.0.0.1:0", "offsets.topic.num.partitions=1");
        var http = await MetricsTests.AddressAsync(broker);
        await RefusedAsync("group describe g", "GROUP_ID_NOT_FOUND");

        await RefusedAsync("topic delete __consumer_offsets", "lose every group's offsets: add --force");
        await RefusedAsync("topic add-partitions __consumer_offsets --partitions 2", "add --force");
        await RefusedAsync("topic alter __consumer_offsets --partitions 2", "add --force");
        await RefusedAsync("consume nowhere", "topic nowhere: The topic or partition does not exist.");
        await RefusedAsync("cluster unregister 7", "Broker 7 is not registered.");
        await RefusedAsync("topic list", "this port speaks HTTP", http.Authority);

        Assert.Equal(0, (await RunAsync("topic delete __consumer_offsets --force", broker.Address)).ExitCode);

        async Task RefusedAsync(string line, string cause, string? address = null)
        {
            var result = await RunAsync(line, address ?? broker.Address);
            Assert.Contains(cause, result.Errors, StringComparison.Ordinal);
            Assert.Equal(1, result.ExitCode);
        }
    }

    private static Task<ProgramResult> RunAsync(string line, string address) =>
        ExternalProgram.RunAsync(TestRunPaths.Server, [.. line.Split(' '), "-b", address]);
}
