using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;

namespace FastLog.Server.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class PromotionCostTests(ITestOutputHelper output) : TwoSites
{
    [Fact]
    public async Task Four_times_the_topics_and_groups_cost_at_most_five_times_the_traffic()
    {
        await StartMirroringAsync();

        var (small, large) = (await MeasureAsync("small", 10), await MeasureAsync("large", 40));

        output.WriteLine($"{small} and {large} bytes");
        Assert.InRange(large, small, 5 * small);
    }

    /// <summary>Promotes new topics, each with a group of its own.</summary>
    /// <returns>The bytes that it sent to the source for each look. A busy machine may need more looks.</returns>
    private async Task<long> MeasureAsync(string name, int count)
    {
        // Long names let a request that names all topics stand out with few of them.
        var topics = Enumerable.Range(0, count).Select(number => $"{name}{number}".PadRight(200, '-')).ToList();
        foreach (var (number, topic) in topics.Index())
        {
            await Source.Admin.CreateTopicAsync(new(topic));
            await Source.WriteAsync(1, topic);
            await Source.Admin.AlterGroupOffsetsAsync(
                $"g{number}", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(topic, 0)] = new(1) });
        }

        await Here.UntilComparedAsync();
        await using var source = new AdminClient(new() { BootstrapServers = Source.Relay.Address, ClientId = name });
        var report = await new Promotion(new(Site.MirrorName, Here.Admin, source), topics, new())
            .RunAsync(Wait.Timeout());

        Assert.Empty(report.Warnings);
        return Source.Relay.PassedBytes[name] / Source.Relay.Passed.Count(one => one == (ApiKey.ListGroups, name));
    }
}
