using FastLog.Broker.Memory;
using FastLog.Broker.Tests.Harness;
using FastLog.Platform.Memory;
using FastLog.Protocol;

namespace FastLog.Broker.Tests.Memory;

/// <summary>Compares what a census counts with what the heap holds. The output has the figures of the manual.</summary>
public sealed class StateCostsTests(ITestOutputHelper output)
{
    private const int PartitionsCount = 100;

    // It is slow. In a shared process, the pools that other tests have filled would shrink while it measures.
    [Fact(Explicit = true)]
    public Task Each_kind_of_state_is_counted_at_about_the_heap_that_it_takes() =>
        OwnProcess.RunAsync(output, CompareWithHeapAsync);

    private async Task CompareWithHeapAsync()
    {
        await using var broker = await TestBroker.StartAsync(
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            "log.append.buffer.bytes=1048576");
        using var client = broker.Connect();
        var topicId = client.CreateTopic("orders", PartitionsCount);
        client.AwaitCoordinators("orders");
        var (budget, all) = (broker.Server.Budget!, Enumerable.Range(0, PartitionsCount).ToArray());
        var ratios = new List<(string What, double Ratio)>();

        Measure("producer id in a replica", 500, PartitionsCount, i => client.Write("orders", i, PartitionsCount));
        Measure("transactional id", 4000, 1, i => client.Init($"transaction-{i}"));
        Measure("group with one offset", 4000, 1, i => client.Commit($"group-of-one-{i}", "orders", 0));
        Measure("offset", 300, PartitionsCount, i => client.Commit($"group-of-all-{i}", "orders", all));
        Measure("fetched partition", 200, PartitionsCount, _ => client.FetchInSession("orders", PartitionsCount));
        Measure("stored share partition", 60, PartitionsCount, i =>
            Wait.Until(() => client.JoinShare($"workers-{i}", "orders") == ErrorCode.None));
        Measure("led share partition", 60, PartitionsCount, i =>
            client.OpenShareSession($"workers-{i}", "m", topicId, PartitionsCount));
        Measure("partition in a share session", 150, PartitionsCount, i =>
            client.OpenShareSession("workers-1", $"m{i}", topicId, PartitionsCount));
        Measure("replica with one producer", 4, PartitionsCount, i =>
        {
            client.CreateTopic($"topic-{i}", PartitionsCount);
            Wait.Until(() => client.Write($"topic-{i}", i, PartitionsCount).All(error => error == ErrorCode.None));
        });

        using var look = new Look(broker.Server.AttachMetrics());
        var bytesBefore = Read().Taken;
        var offsetsCount = (long)look.Now("fastlog.client.state.entries{kind=offsets}");
        var lagBytes = (Read().Taken - bytesBefore) / offsetsCount;
        output.WriteLine($"lag of an offset: {lagBytes} bytes between two measurements");

        Assert.InRange(lagBytes, 1, StateCensus.LagBytesPerOffset);
        Assert.All(ratios, one => Assert.InRange(one.Ratio, 0.6, 1.6));

        void Measure(string what, int count, int entriesEach, Action<int> add)
        {
            // The first ones also fill pools and buffers.
            var warmCount = count / 4;
            AddAll(1, warmCount, add);
            var before = Read();
            AddAll(1 + warmCount, count, add);
            var after = Read();
            var (taken, counted) = (after.Taken - before.Taken, after.Counted - before.Counted);
            var entriesCount = count * entriesEach;
            output.WriteLine($"{what}: {taken / entriesCount} bytes, counted as {counted / entriesCount}");
            ratios.Add((what, (double)counted / taken));
        }

        (long Taken, long Counted) Read()
        {
            budget.Count();
            var census = budget.Report().Census;

            // Nobody has asked for lag yet.
            var unusedBytes = census.Counts[(int)StateKind.Offsets] * StateCensus.LagBytesPerOffset;
            return (
                GC.GetTotalMemory(forceFullCollection: true),
                census.UsedBytes - unusedBytes + ((long)census.ReplicasCount * StateCosts.ReplicaBytes));
        }
    }

    private static void AddAll(int first, int count, Action<int> add)
    {
        foreach (var number in Enumerable.Range(first, count))
        {
            add(number);
        }
    }
}
