using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Experiments.Tables;

/// <summary>A broker with a topic of <see cref="AvroOrders"/>, whose tables go to a folder beside its logs.</summary>
internal sealed class TableStand(Trial trial) : Stand(trial)
{
    public const string Orders = "orders";

    private const int WindowRecords = 16_000;

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private readonly string _registryUrl = NewUrl();
    private readonly string _httpUrl = NewUrl();
    private BrokerProcess? _worker;
    private int _tablesCount;

    /// <summary>Whether the orders are <see cref="JsonOrders"/> instead.</summary>
    public bool IsJson { get; init; }

    public long OrdersCount { get; private set; }

    public long OrdersBytes { get; private set; }

    private string Warehouse => $"iceberg.warehouse.url=file://{Folder.Below("tables")}";

    public async Task StartWithOrdersAsync(int partitionsCount, double gigabytes, params string[] settings)
    {
        await StartAsync(
            [$"schema.registry.listeners={_registryUrl}", $"http.listeners={_httpUrl}", Warehouse, .. settings]);
        await Admin.CreateTopicAsync(new(Orders, partitionsCount), cancellationToken: Cancellation);
        using var registered = await Http.PostAsJsonAsync(
            $"{_registryUrl}/subjects/{Orders}-value/versions", new { schema = AvroOrders.Schema }, Cancellation);
        var answer = await registered.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Cancellation);
        Func<byte[]> nextOrder = IsJson ? new JsonOrders().Next : new AvroOrders((int)answer!["id"]!).Next;
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = Addresses });
        while (OrdersBytes < Trial.BytesOf(gigabytes))
        {
            await Task.WhenAll(Enumerable.Range(0, WindowRecords).Select(index =>
            {
                var value = nextOrder();
                (OrdersCount, OrdersBytes) = (OrdersCount + 1, OrdersBytes + value.Length);
                var record = new ProducerRecord { Value = value, Partition = index * partitionsCount / WindowRecords };
                return producer.ProduceAsync(Orders, record, Cancellation);
            }));
        }

        Settle();
    }

    /// <summary>Starts <c>fastlog table run</c> with the default limits, and returns the id of its process.</summary>
    public int StartWorker()
    {
        var file = Folder.Below("worker.properties");
        File.WriteAllLines(file, [Warehouse, $"iceberg.schema.registry.url={_registryUrl}"]);
        var start = new ProcessStartInfo(Trial.Plan.Server, ["table", "run", "--config", file, "-b", Addresses]);
        _worker = new BrokerProcess(start, "", Folder.Below("worker.txt"), readyText: "");
        return _worker.Pid;
    }

    /// <summary>Returns the new table's name.</summary>
    public async Task<string> CreateTableAsync(string topic, int commitMs)
    {
        var (name, values) = ($"table_{++_tablesCount}", topic != Orders ? "bytes" : IsJson ? "json" : "schema");
        await CommandAsync("create", topic, "--name", name, "--values", values, $"--commit-interval-ms={commitMs}");
        return name;
    }

    public Task DeleteTableAsync(string table) => CommandAsync("delete", table);

    /// <summary>How many records the table's writers have committed.</summary>
    public async Task<long> PositionAsync(string table) =>
        (await Admin.ListGroupOffsetsAsync([$"fastlog-table-{table}"], Cancellation))
            .Values.SelectMany(offsets => offsets.Values).Sum(committed => committed.Offset);

    /// <summary>Waits until the table has all orders, and returns the size of its files.</summary>
    /// <exception cref="BenchException">Records were rejected, lost or written twice.</exception>
    public async Task<long> UntilCompleteAsync(string table)
    {
        await UntilAsync("the table has caught up", async () => await PositionAsync(table) >= OrdersCount);
        var loaded = await Http.GetFromJsonAsync<JsonNode>(
            $"{_httpUrl}/iceberg/v1/namespaces/fastlog/tables/{table}", Cancellation);
        var summary = loaded!["metadata"]!["snapshots"]!.AsArray()[^1]!["summary"]!;
        return Total("records") == OrdersCount
            ? Total("files-size")
            : throw new BenchException($"the table has {Total("records")} rows for {OrdersCount} records");

        long Total(string what) => long.Parse((string)summary[$"total-{what}"]!, CultureInfo.InvariantCulture);
    }

    public override void ThrowIfEnded()
    {
        base.ThrowIfEnded();
        _worker?.ThrowIfEnded();
    }

    public override async ValueTask DisposeAsync()
    {
        await (_worker?.DisposeAsync() ?? ValueTask.CompletedTask);
        await base.DisposeAsync();
    }

    private static string NewUrl() => $"http://127.0.0.1:{FreePort.Find(1)[0]}";

    private async Task CommandAsync(params string[] arguments) => (await ChildProcess.RunAsync(
        Trial.Plan.Server, ["table", .. arguments, "-b", Addresses], isErrorShown: false, Cancellation))
        .Require($"fastlog table {arguments[0]}");
}
