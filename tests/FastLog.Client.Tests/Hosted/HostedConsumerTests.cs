using System.Collections.Concurrent;
using FastLog.Client.Hosting;
using FastLog.Client.Serialization;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace FastLog.Client.Tests.Hosted;

public sealed class HostedConsumerTests : IAsyncLifetime
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly Handler _handler = new();
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    public HostedConsumerTests()
    {
        ConsumerTests.Fill(_cluster.Create("t")[0], 1, 4);
        _builder.Configuration.AddInMemoryCollection();
        Kafka["bootstrap.servers"] = _cluster.BootstrapServers;
        Kafka["retry.backoff.ms"] = "1";
        Kafka["Consumer:group.id"] = "g";
        _builder.Services.AddSingleton(_handler);
    }

    private IConfigurationSection Kafka => _builder.Configuration.GetSection("Kafka");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task A_stop_commits_the_record_at_hand_only_if_the_handler_finishes(bool finishes, long committed)
    {
        var work = new TaskCompletionSource();
        _handler.Work = (offset, aborting) => offset == 1 ? work.Task.WaitAsync(aborting) : Task.CompletedTask;
        var service = Build(Serdes.Utf8);
        await service.StartAsync(CancellationToken.None);
        await Wait.UntilAsync(() => _handler.Seen.Count == 2);

        var stop = service.StopAsync(new CancellationToken(canceled: !finishes));
        if (finishes)
        {
            work.SetResult();
        }

        await Task.WhenAll(stop, service.ExecuteTask!).WaitAsync(Wait.Limit);
        Assert.Equal([0, 1], _handler.Seen);
        Assert.Equal(committed, await CommittedAsync());
    }

    [Fact]
    public async Task A_handler_that_returns_because_it_is_cancelled_commits_nothing()
    {
        _handler.Work = async (offset, aborting) => await Task.Delay(offset == 1 ? Timeout.Infinite : 0, aborting)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var service = Build(Serdes.Utf8);
        await service.StartAsync(CancellationToken.None);
        await Wait.UntilAsync(() => _handler.Seen.Count == 2);

        await service.StopAsync(new CancellationToken(canceled: true));
        await service.ExecuteTask!.WaitAsync(Wait.Limit);

        Assert.Equal(1, await CommittedAsync());
    }

    [Fact]
    public async Task A_record_that_fails_is_tried_again_until_the_handler_skips_it()
    {
        _handler.Work = (offset, _) => offset == 1 ? throw new TimeoutException() : Task.CompletedTask;
        _handler.Skips = failed => failed.Attempts == 3;
        var service = Build(Serdes.Utf8);
        await service.StartAsync(CancellationToken.None);
        await Wait.UntilAsync(() => _handler.Seen.Contains(3));
        await service.StopAsync(Wait.Timeout());

        Assert.Equal([0, 1, 1, 1, 2, 3], _handler.Seen);
        Assert.Equal(4, await CommittedAsync());
    }

    [Fact]
    public async Task A_consumer_that_ends_with_an_exception_does_not_commit_its_record()
    {
        _handler.Work = (offset, _) => offset == 2 ? throw new TimeoutException() : Task.CompletedTask;
        _handler.Skips = failed => throw failed.Exception;
        var service = Build(Serdes.Utf8);
        await service.StartAsync(CancellationToken.None);

        await Assert.ThrowsAsync<TimeoutException>(() => service.ExecuteTask!.WaitAsync(Wait.Limit));
        Assert.Equal(2, await CommittedAsync());
    }

    [Fact]
    public async Task Malformed_bytes_may_be_skipped_but_not_a_record_whose_registry_is_down()
    {
        var outages = 2;
        _handler.Skips = _ => true;
        var service = Build(Serdes.Of<string>((_, _) => { }, bytes => bytes[1] switch
        {
            (byte)'1' => throw new FormatException(),
            (byte)'2' when outages-- > 0 => throw new HttpRequestException(),
            _ => "",
        }));
        await service.StartAsync(CancellationToken.None);
        await Wait.UntilAsync(() => _handler.Seen.Contains(3));
        await service.StopAsync(Wait.Timeout());

        Assert.Equal([0, 2, 3], _handler.Seen);
    }

    [Fact]
    public async Task A_property_of_a_producer_that_has_no_effect_stops_the_start()
    {
        Kafka["Producer:ssl:truststore:location"] = "ca.pem";
        _builder.Services.AddFastLogProducer(Kafka, Serdes.Utf8, Serdes.Utf8);
        using var host = _builder.Build();

        var failure = await Assert.ThrowsAsync<FormatException>(() => host.StartAsync());
        Assert.StartsWith("ssl.truststore.location: it is set, but", failure.Message);
    }

    [Fact]
    public void A_variable_counts_above_the_file_and_a_subsection_above_both()
    {
        (Kafka["client.id"], Kafka["CLIENT_ID"], Kafka["Producer:client.id"]) = ("file", "variable", "own");

        Assert.Equal(("variable", "own"), (Kafka.ToConsumerOptions().ClientId, Kafka.ToProducerOptions().ClientId));
    }

    [Fact]
    public async Task The_health_check_names_a_partition_without_a_leader()
    {
        _builder.Services.AddHealthChecks().AddFastLog(Kafka, ["t"]);
        _builder.Services.Configure<HealthCheckServiceOptions>(all => all.Registrations.Single().Timeout = Wait.Limit);
        using var host = _builder.Build();
        var health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);

        _cluster.Partition("t", 0)!.LeaderId = -1;

        var entry = (await health.CheckHealthAsync()).Entries["kafka"];
        Assert.Equal((HealthStatus.Unhealthy, "t-0 has no leader"), (entry.Status, entry.Description));
    }

    private BackgroundService Build(IDeserializer<string> values) => (BackgroundService)_builder.Services
        .AddFastLogConsumer<string, string, Handler>(Kafka, ["t"], Serdes.Utf8, values)
        .BuildServiceProvider()
        .GetRequiredService<IHostedService>();

    private async Task<long> CommittedAsync()
    {
        await using var consumer = new Consumer(GroupConsumerTests.Options(_cluster));
        return (await consumer.CommittedAsync([First]))[First].Offset;
    }

    private sealed class Handler : IRecordHandler<string, string>
    {
        public ConcurrentQueue<long> Seen { get; } = [];

        public Func<long, CancellationToken, Task> Work { get; set; } = (_, _) => Task.CompletedTask;

        public Func<FailedRecord, bool> Skips { get; set; } = _ => false;

        public Task HandleAsync(ConsumedRecord<string, string> record, CancellationToken cancellationToken)
        {
            Seen.Enqueue(record.Offset);
            return Work(record.Offset, cancellationToken);
        }

        public Task<bool> TrySkipAsync(FailedRecord failed, CancellationToken cancellationToken) =>
            Task.FromResult(Skips(failed));
    }
}
