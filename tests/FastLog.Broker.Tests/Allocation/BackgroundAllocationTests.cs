using FastLog.Broker.Tests.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Allocation;

/// <summary>Counts what a whole broker allocates for the work that it does by the clock.</summary>
[Collection(AloneInTheProcess.Name)]
public sealed class BackgroundAllocationTests
{
    private readonly ManualClock _clock = new() { NowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() };

    [Fact]
    public async Task Measuring_lag_makes_no_object_for_each_offset()
    {
        const int GroupsCount = 40;
        const int PartitionsCount = 100;
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        OffsetRequests.Prepare(client);
        client.CreateTopic("t", PartitionsCount);
        (int, long)[] offsets = [.. Enumerable.Range(0, PartitionsCount).Select(index => (index, 0L))];
        for (var group = 0; group < GroupsCount; group++)
        {
            var answer = client.Send(OffsetRequests.Commit($"group-{group}", "t", offsets), 8);
            Assert.All(OffsetRequests.ErrorsOf(answer), error => Assert.Equal(ErrorCode.None, error));
        }

        var history = broker.Server.History!;
        var allocated = await LeastOfAsync(() => history.SampleAsync(TestContext.Current.CancellationToken));

        // The smallest object has 24 bytes.
        Assert.InRange(allocated, 1, 24 * GroupsCount * PartitionsCount);
        Assert.Equal(PartitionsCount, history.LagOf("group-7")[^1].Known.PartitionsCount);
    }

    [Fact]
    public async Task Going_through_all_replicas_allocates_nothing_for_each_topic_and_sees_every_change()
    {
        const int TopicsCount = 50;
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var replicas = broker.Server.Node.Replicas;
        for (var count = 1; count <= TopicsCount; count++)
        {
            client.CreateTopic($"topic-{count}");
            Assert.Equal(count, replicas.Replicas.Count());
        }

        var allocated = Allocations.OfSteadyState(() => _ = replicas.Partitions.Count(), warmUps: 1, rounds: 1);

        Assert.InRange(allocated, 0, 8 * TopicsCount);
        client.DeleteTopic("topic-1");
        Assert.Equal(TopicsCount - 1, replicas.Replicas.Count());
    }

    // What the work allocates shows every time; what other threads do now and then does not.
    private static async Task<long> LeastOfAsync(Func<Task> work)
    {
        var least = long.MaxValue;
        for (var round = 0; round < 10; round++)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            await work();
            least = Math.Min(least, GC.GetTotalAllocatedBytes(precise: true) - before);
        }

        return least;
    }

    private Task<TestBroker> StartAsync() =>
        TestBroker.StartAsync(new PosixFileSystem(), _ => ["offsets.topic.num.partitions=1"], _clock);
}
