using System.Text;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Client.Share;
using FastLog.Protocol;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Server.Commands.Demo;

/// <summary>A little shop that keeps a demo busy: orders, a group that keeps up with them, one that lags, a queue
/// of mails with a worker, and half a megabyte of clicks a second. It goes on when nodes die.</summary>
internal sealed class SampleTraffic : IAsyncDisposable
{
    public const string Orders = "orders";
    public const string LaggingGroup = "analytics";
    public const string Workers = "mailers";

    /// <summary>A broker estimates its capacity only from a tenth of a known limit on, and a demo should not load a
    /// real disk that much. Producers are not held to this limit.</summary>
    public const int DiskMBPerSecond = 4;

    private const string Mails = "mails";
    private const string Clicks = "clicks";
    private const int ClicksPerBurst = 200;
    private const int CookieBytes = 330;
    private const int CommitIntervalMs = 500;
    private const int CloseTimeoutMs = 1000;
    private const int CatchUpSeconds = 300;

    private static readonly TimeSpan OrderPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan BurstPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(1);
    private static readonly string[] Customers = ["ada", "bjarne", "grace", "ken", "leslie", "niklaus", "radia"];
    private static readonly (string Name, int Cents)[] Items = [("tea", 450), ("kettle", 3900), ("mug", 1200)];

    private static readonly SchemaSource OrderSchema = new(SchemaType.Avro, """
        {"type": "record", "name": "Order", "namespace": "shop", "fields": [
          {"name": "id", "type": "long"}, {"name": "customer", "type": "string"},
          {"name": "item", "type": "string"}, {"name": "cents", "type": "int"}]}
        """);

    private static readonly Dictionary<string, string> KeepOneDay =
        new() { ["retention.ms"] = "86400000", ["segment.ms"] = "3600000" };

    private static readonly Dictionary<string, string> KeepFewMegabytes =
        new() { ["retention.bytes"] = "4194304", ["segment.bytes"] = "4194304", ["file.delete.delay.ms"] = "1000" };

    private static readonly NewTopic[] Topics =
    [
        new(Orders, 3) { Configs = KeepOneDay },
        new(Mails, 1) { Configs = KeepOneDay },
        new(Clicks, 3) { Configs = KeepFewMegabytes },
    ];

    private readonly CancellationTokenSource _stop = new();
    private readonly string _servers;
    private readonly int _schemaId;
    private readonly Task _running;
    private long _lastOrder;

    private SampleTraffic(string servers, int schemaId)
    {
        _servers = servers;
        _schemaId = schemaId;
        _running = Task.WhenAll(
            RepeatAsync(OrderAsync),
            RepeatAsync(() => ConsumeAsync("billing", Orders, lags: false)),
            RepeatAsync(() => ConsumeAsync(LaggingGroup, Orders, lags: true)),
            RepeatAsync(MailAsync),
            RepeatAsync(ClickAsync),
            RepeatAsync(() => ConsumeAsync("recommendations", Clicks, lags: false)));
    }

    public static string[] BrokerProperties =>
        [$"log.disk.bytes.per.second={DiskMBPerSecond * 1_000_000}", "log.disk.iops=1000"];

    /// <summary>Creates the topics and the schema unless an earlier demo has, and begins.</summary>
    public static async Task<SampleTraffic> StartAsync(DemoCluster cluster, CancellationToken cancellationToken)
    {
        var servers = cluster.BootstrapServers;
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
        foreach (var topic in Topics)
        {
            try
            {
                await admin.CreateTopicAsync(topic, cancellationToken: cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
            {
                // The demo runs on data that was kept.
            }
        }

        using var registry = new SchemaRegistryClient(new() { Urls = [new(cluster.RegistryAddress)] });
        var schemaId = await registry
            .RegisterAsync(WireFormat.Subject(Orders, isKey: false), OrderSchema, cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        return new SampleTraffic(servers, schemaId);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private static ProducerRecord RecordOf(string key, byte[] value) =>
        new() { Key = Encoding.UTF8.GetBytes(key), Value = value };

    private static ProducerRecord NextClick()
    {
        Span<byte> cookie = stackalloc byte[CookieBytes];
        Random.Shared.NextBytes(cookie);
        var page = Items[Random.Shared.Next(Items.Length)].Name;
        var click = $$"""{"page":"/{{page}}","cookie":"{{Convert.ToBase64String(cookie)}}"}""";
        return RecordOf($"visitor-{Random.Shared.Next(1000)}", Encoding.UTF8.GetBytes(click));
    }

    // The user may kill any node and delete any topic: that is what a demo is for.
    private async Task RepeatAsync(Func<Task> workAsync)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await workAsync().ConfigureAwait(false);
            }
            catch (Exception e) when (e is KafkaException or OperationCanceledException)
            {
                await Task.Delay(FailurePause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task OrderAsync()
    {
        var schema = ParsedSchema.Parse(OrderSchema);
        var producer = new Producer(new ProducerOptions { BootstrapServers = _servers, ClientId = "shop" });
        try
        {
            while (true)
            {
                var id = ++_lastOrder;
                var customer = Customers[Random.Shared.Next(Customers.Length)];
                var (item, cents) = Items[Random.Shared.Next(Items.Length)];
                var order = new JsonObject { ["id"] = id, ["customer"] = customer, ["item"] = item, ["cents"] = cents };
                var mail = new JsonObject { ["to"] = $"{customer}@example.com", ["order"] = id };
                var avro = WireFormat.Frame(_schemaId, schema.FromJson(order.ToJsonString()));
                var json = Encoding.UTF8.GetBytes(mail.ToJsonString());
                await producer.ProduceAsync(Orders, RecordOf(customer, avro), _stop.Token)
                    .WaitAsync(_stop.Token).ConfigureAwait(false);
                await producer.ProduceAsync(Mails, RecordOf(customer, json), _stop.Token)
                    .WaitAsync(_stop.Token).ConfigureAwait(false);
                await Task.Delay(OrderPause, _stop.Token).ConfigureAwait(false);
            }
        }
        finally
        {
            await producer.AbortAsync().ConfigureAwait(false);
        }
    }

    private async Task ClickAsync()
    {
        // A deleted topic would come back without its retention, and fill the disk.
        var producer = new Producer(
            new ProducerOptions { BootstrapServers = _servers, ClientId = "website", AllowAutoCreateTopics = false });
        try
        {
            using var timer = new PeriodicTimer(BurstPeriod);
            while (await timer.WaitForNextTickAsync(_stop.Token).ConfigureAwait(false))
            {
                var burst = Enumerable.Range(0, ClicksPerBurst)
                    .Select(_ => producer.ProduceAsync(Clicks, NextClick(), _stop.Token));
                await Task.WhenAll(burst).WaitAsync(_stop.Token).ConfigureAwait(false);
            }
        }
        finally
        {
            await producer.AbortAsync().ConfigureAwait(false);
        }
    }

    // One that lags takes half as many orders as come, and hurries for a moment every few minutes.
    private async Task ConsumeAsync(string group, string topic, bool lags)
    {
        await using var consumer = new Consumer(new ConsumerOptions
        {
            BootstrapServers = _servers,
            ClientId = group,
            GroupId = group,
            AutoCommitIntervalMs = CommitIntervalMs,
            CloseTimeoutMs = CloseTimeoutMs,
        });
        consumer.Subscribe([topic]);
        var started = TimeProvider.System.GetTimestamp();
        await foreach (var _ in consumer.RecordsAsync(_stop.Token).ConfigureAwait(false))
        {
            if (lags && TimeProvider.System.GetElapsedTime(started).TotalSeconds % CatchUpSeconds < CatchUpSeconds - 2)
            {
                await Task.Delay(2 * OrderPause, _stop.Token).ConfigureAwait(false);
            }
        }
    }

    // Every tenth mail fails at its first attempt.
    private async Task MailAsync()
    {
        var options = new ShareConsumerOptions
        {
            BootstrapServers = _servers,
            ClientId = Workers,
            GroupId = Workers,
            CloseTimeoutMs = CloseTimeoutMs,
        };
        await using var worker = new ShareConsumer(options, [Mails]);
        await foreach (var mail in worker.RecordsAsync(_stop.Token).ConfigureAwait(false))
        {
            var fails = mail.Offset % 10 == 9 && mail.DeliveryCount == 1;
            mail.Acknowledge(fails ? AcknowledgeType.Release : AcknowledgeType.Accept);
        }
    }
}
