using FastLog.Load.Loads;
using FastLog.Load.Tests.Groups;

namespace FastLog.Load.Tests;

/// <summary>The loads that move records with the client, against a whole broker.</summary>
[Trait("Speed", "Slow")]
public sealed class RecordLoadTests
{
    private static readonly LoadExtent Extent = new() { RecordsCount = 200, WarmupRecordsCount = 20 };

    [Fact]
    public async Task Each_group_reads_as_many_records_as_were_asked_for()
    {
        await using var broker = await LoadedBroker.StartAsync();
        await new ProduceLoad(broker.Target(2), new() { BatchRecordsMax = 2 }, Extent).RunAsync(default);
        var settings = new ConsumeSettings { GroupsCount = 3, PartitionFetchMaxBytes = 1 };

        var result = await new ConsumeLoad(broker.Target(0), settings, Extent with { RecordsCount = 220 })
            .RunAsync(default);

        Assert.Equal((660, 66_000, 2), (result.RecordsCount, result.BytesCount, result.PartitionsCount));
    }

    [Fact]
    public async Task A_group_at_the_tail_times_every_record_that_is_produced_beside_a_backlog()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var load = new MixedLoad(broker.Target(2), new(), new(), 1_000, Extent) { HasTailGroup = true };

        var result = await load.RunAsync(default);

        Assert.InRange(result.Consumed!.RecordsCount, 1_000, 1_220);
        Assert.Equal(result.Produced!.RecordsCount, result.EndToEndLatency?.Count ?? 0);
    }

    [Fact]
    public async Task Transactions_of_the_warm_up_do_not_count()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var settings = new TransactionSettings { RecordsPerTransaction = 60, RestingIdsCount = 2 };

        var result = await new TransactionLoad(broker.Target(2), settings, Extent).RunAsync(default);

        Assert.Equal((200, 20_000, 20), (result.RecordsCount, result.BytesCount, result.WarmupRecordsCount));
        Assert.Equal((4, 4), (result.Transactions!.TransactionsCount, result.Transactions.CommitLatency!.Count));
    }
}
