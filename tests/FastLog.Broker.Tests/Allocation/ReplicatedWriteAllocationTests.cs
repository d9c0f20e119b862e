using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Replication;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Allocation;

/// <summary>Counts what a leader and its two followers allocate together for one write with acks=all.</summary>
[Collection(AloneInTheProcess.Name)]
[Trait("Speed", "Slow")]
public sealed class ReplicatedWriteAllocationTests(ITestOutputHelper output)
{
    private const int WritesCount = 500;
    private const int WindowsMax = 40;

#if DEBUG
    // The compiler makes async state machines classes in debug builds.
    private const int WriteBytesMax = 10_000;
#else
    // Less than the smallest object, which has 24 bytes.
    private const int WriteBytesMax = 20;
#endif

    [Fact]
    public async Task A_replicated_write_allocates_nothing_on_the_leader_or_its_followers()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var controller = new TestController();
        await using var leader = new ReplicaBroker(1, Path.Combine(scratch.Path, "1"), controller);
        await using var second = new ReplicaBroker(2, Path.Combine(scratch.Path, "2"), controller);
        await using var third = new ReplicaBroker(3, Path.Combine(scratch.Path, "3"), controller);
        controller.Create("t", [1, 2, 3]);
        using var client = leader.Connect();
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 30_000 };
        var topic = request.TopicData.Add();
        topic.Name = "t";
        topic.PartitionData.Add().Records = new RecordsField(TestBatches.Make());
        var frame = client.Frame(request, version: 9);

        // What a write allocates shows in every window. The compiler and the growth of the caches show only in some.
        var (leastBytes, windowsCount) = (long.MaxValue, 0);
        for (; windowsCount < WindowsMax && leastBytes > WritesCount * WriteBytesMax; windowsCount++)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            for (var i = 0; i < WritesCount; i++)
            {
                client.SendBytes(frame);
            }

            leastBytes = Math.Min(leastBytes, GC.GetTotalAllocatedBytes(precise: true) - before);
        }

        output.WriteLine($"{(double)leastBytes / WritesCount} bytes for each write, after {windowsCount} windows");
        Assert.InRange(leastBytes, 0, WritesCount * WriteBytesMax);
        Assert.All(
            [leader, second, third],
            broker => Assert.Equal(windowsCount * WritesCount, broker.Replicas.Replicas.Single().Log.DurableEndOffset));
    }
}
