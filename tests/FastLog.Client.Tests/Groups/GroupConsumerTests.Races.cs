using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;

namespace FastLog.Client.Tests.Groups;

public partial class GroupConsumerTests
{
    [Fact]
    public async Task A_pattern_that_comes_while_other_topics_are_asked_for_finds_its_own()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("other");
        ConsumerTests.Fill(cluster.Create("t1")[0], 1, 10);
        // Another member leads, since a leader asks for metadata again in each rebalance.
        await using var leader = new Consumer(Options(cluster));
        leader.Subscribe(["missing"]);
        await Wait.UntilAsync(() => !leader.IsRebalancing);
        await using var consumer = new Consumer(Options(cluster));
        cluster.OnMetadata = request =>
        {
            if (request.Topics is [{ Name: "other" }])
            {
                cluster.OnMetadata = null;
                consumer.SubscribePattern("t[0-9]");
            }
        };

        consumer.Subscribe(["other"]);

        Assert.All(await TakeAsync(consumer, 10), record => Assert.Equal("t1", record.Topic));
    }
}
