using FastLog.Broker.Tests.Harness;

namespace FastLog.Broker.Tests.Shares;

/// <summary>Tests with a broker each, whose share group "g" works off the topic "jobs" from its beginning.</summary>
public abstract class QueueTests : IAsyncLifetime
{
    private static readonly string[] Properties =
    [
        "offsets.topic.num.partitions=1",
        "transaction.state.log.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=1",
        "share.coordinator.write.timeout.ms=30000",
        "group.share.min.record.lock.duration.ms=1000",
    ];

    private readonly List<Worker> _workers = [];

    private protected FaultyFileSystem Disk { get; } = new();

    private protected TestBroker Broker { get; private set; } = null!;

    private protected TestClient Client { get; private set; } = null!;

    private protected Guid TopicId { get; set; }

    public async ValueTask InitializeAsync()
    {
        Broker = await TestBroker.StartAsync(Disk, _ => Properties);
        Client = Broker.Connect();
        TopicId = Client.CreateTopic("jobs");
        Configure("share.auto.offset.reset", "earliest");
        Client.Join("g", "jobs");
    }

    public async ValueTask DisposeAsync()
    {
        await Broker.DisposeAsync();
        _workers.ForEach(worker => worker.Dispose());
        Client.Dispose();
    }

    private protected async Task RestartAsync(params string[] overrides)
    {
        Client.Dispose();
        await Broker.RestartAsync([.. Properties, .. overrides]);
        Client = Broker.Connect();
    }

    private protected Worker NewWorker(string group = "g", int partition = 0)
    {
        _workers.Add(new Worker(Broker.Connect(), group, TopicId, partition));
        return _workers[^1];
    }

    private protected void Produce(params string[] values) => Client.Produce("jobs", TestBatch.Of(values));

    private protected void Configure(string key, string? value) => Client.ConfigureGroup("g", (key, value));
}
