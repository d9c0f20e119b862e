using FastLog.Client;
using FastLog.Load.Consuming;
using FastLog.Load.Judging;
using FastLog.Load.Loads;
using FastLog.Load.Payloads;
using FastLog.Load.Producing;
using FastLog.Load.Tests.Groups;
using FastLog.Security.Quotas;

namespace FastLog.Load.Tests;

/// <summary>The loads that move records with the client, against a whole broker.</summary>
[Trait("Speed", "Slow")]
public sealed class RecordLoadTests
{
    private static readonly LoadExtent Extent = new() { RecordsCount = 200, WarmupRecordsCount = 20 };
    private static readonly ConsumeSettings Patient = new() { IdleMsMax = 120_000 };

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

    [Theory]
    [InlineData(8)]
    [InlineData(100)]
    public async Task Only_the_runs_own_records_are_counted_and_timed(int sizeBytes)
    {
        await using var broker = await LoadedBroker.StartAsync();
        var (target, own) = (broker.Target(1), new ProduceSettings { Sizes = RecordSizes.Fixed(sizeBytes) });
        await LoadTopic.EnsureAsync(target, default);
        using var stop = new LoadStop(default);
        await using var consumers = new ConsumerFleet(target, Patient, stop) { Stamp = new(own.Sizes) };
        await consumers.StartAsync(atEnd: true);

        await ProduceAsync(own, null);
        await ProduceAsync(own with { Sizes = RecordSizes.Fixed(3) }, null);
        await ProduceAsync(own, new SendStamp(own.Sizes));
        await ProduceAsync(own, consumers.Stamp);
        await consumers.ReachAsync(10);

        Assert.Equal((10, 30), (consumers.RecordsCount, consumers.ForeignRecordsCount));
        Assert.Equal(10, consumers.Latency.Total().Count);

        async Task ProduceAsync(ProduceSettings settings, SendStamp? stamp)
        {
            await using var producers = new ProducerFleet(target, settings, stop);
            await producers.OpenAsync(stamp);
            await producers.RunAsync(LoadQuota.Of(10));
        }
    }

    [Fact]
    public async Task A_topic_with_fewer_records_than_offsets_is_read_to_its_end()
    {
        await using var broker = await LoadedBroker.StartAsync();
        await new TransactionLoad(broker.Target(2), new() { RecordsPerTransaction = 60 }, Extent).RunAsync(default);
        var (groups, extent) = (Patient with { GroupsCount = 2 }, Extent with { WarmupRecordsCount = 999 });

        var result = await new ConsumeLoad(broker.Target(0), groups, extent) { StopsAtEnd = true }.RunAsync(default);

        Assert.Equal((440, 220), (result.RecordsCount, result.WarmupRecordsCount));
        Assert.Contains(RunWarnings.Of(result), warning => warning.Contains("offsets had no record"));
    }

    [Fact]
    public async Task A_quota_that_throttles_the_run_is_named()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var load = new ProduceLoad(broker.Target(1), new(), new() { RecordsCount = 1 });
        Assert.Null((await load.RunAsync(default)).Quota);
        await using var admin = new AdminClient(broker.Target(1).Client);
        await admin.AlterClientQuotasAsync(
            new(ClientId: QuotaName.Default), new Dictionary<string, double?> { [QuotaKeys.ProducerByteRate] = 1 });

        // The broker may apply the quota a moment after its answer.
        using var patience = new CancellationTokenSource(Patient.IdleMsMax);
        var result = await load.RunAsync(patience.Token);
        while (result.Quota is null)
        {
            result = await load.RunAsync(patience.Token);
        }

        Assert.StartsWith("A quota (producer_byte_rate", RunWarnings.Of(result).First());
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
