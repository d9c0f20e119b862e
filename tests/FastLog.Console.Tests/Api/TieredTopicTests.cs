using System.Text;
using System.Text.Json.Nodes;
using FastLog.Client;

namespace FastLog.WebConsole.Tests.Api;

[Trait("Speed", "Slow")]
public sealed class TieredTopicTests
{
    [Fact]
    public async Task A_tiered_topic_shows_both_tiers_and_its_history_can_be_browsed()
    {
        using var store = new ScratchDirectory(isInMemory: true);
        await using var console = await RunningConsole.StartAsync(
            $"fastlog.remote.storage.url=file://{store.Path}",
            "remote.log.manager.task.interval.ms=50",
            "log.retention.check.interval.ms=50",
            "log.initial.task.delay.ms=0");
        await console.SendAsync("POST topics", "{'name':'plain'}");
        await console.SendAsync(
            "POST topics",
            "{'name':'t','configs':"
                + "{'remote.storage.enable':'true','segment.bytes':'1000','local.retention.bytes':'1000'}}");
        await using var producer = new Producer(new() { BootstrapServers = console.BootstrapServers });
        for (var i = 0; i < 6; i++)
        {
            var value = Encoding.ASCII.GetBytes($"number{i}".PadRight(600));
            await producer.ProduceAsync("t", new ProducerRecord { Value = value });
        }

        await Wait.UntilAsync(async () =>
            PartitionOf(await console.GetAsync("topics/t"))["tiers"] is { } told
            && (long)told["localStartOffset"]! == 4 && (long)told["remoteEndOffset"]! == 5
            && (long)told["uploadLag"]!["sizeInBytes"]! == 0);

        var state = await console.GetAsync("topics/t");
        Assert.Equal(0, (long)PartitionOf(state)["startOffset"]!);
        Assert.Equal((long)state["topic"]!["sizeBytes"]! / 2 * 5, (long)state["topic"]!["remoteBytes"]!);
        Assert.DoesNotMatch("tiers|remote", (await console.SendAsync("GET topics/plain")).Text);
        Assert.Equal([1], await OffsetsAsync("from=newest&search=number1"));
        Assert.Equal([0, 1, 2, 3, 4, 5], await OffsetsAsync("from=oldest"));

        async Task<IEnumerable<long>> OffsetsAsync(string query) =>
            (await console.Http.GetStringAsync($"topics/t/records?{query}"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .SelectMany(line => JsonNode.Parse(line)!["records"]!.AsArray())
                .Select(record => (long)record!["offset"]!);
    }

    private static JsonNode PartitionOf(JsonNode state) => state["partitions"]!["items"]![0]!;
}
