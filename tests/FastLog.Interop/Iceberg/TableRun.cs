using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Iceberg;

/// <summary>A broker with a topic in every format, their producer, and the writers of their tables.</summary>
/// <param name="scripts">The producer and the engine.</param>
/// <param name="catalogUrl">Where the tables are found, if not in the broker's catalog.</param>
internal sealed class TableRun(LakeScripts scripts, string? catalogUrl = null) : IAsyncDisposable
{
    private static readonly string[] Topics = ["raw", "avro", "protobuf", "json"];

    // The processes are killed before recompiling their code would pay.
    private static readonly Dictionary<string, string> ShortLived = new() { ["DOTNET_TC_CallCountThreshold"] = "8000" };

    private readonly string _registryUrl = $"http://127.0.0.1:{LoopbackPort.Free()}";
    private readonly string _httpUrl = $"http://127.0.0.1:{LoopbackPort.Free()}";
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        // A kill would break a pooled connection.
        DefaultRequestHeaders = { ConnectionClose = true },
    };

    private readonly ScratchDirectory _files = new();
    private readonly ConcurrentQueue<string> _answers = [];
    private Dictionary<string, long> _rowsWanted = [];
    private int _roundsCount;
    private BrokerProcess? _broker;
    private RunningProgram? _producer;
    private RunningProgram? _worker;

    private string Servers => _broker!.Address;

    private string CatalogUrl => catalogUrl ?? $"{_httpUrl}/iceberg";

    private string WorkerFile => Path.Combine(_files.Path, "worker.properties");

    /// <summary>Starts the broker, writes the first records, and only then creates the tables.</summary>
    public async Task StartAsync(params string[] settings)
    {
        _broker = await BrokerProcess.StartWithVariablesAsync(ShortLived,
        [
            $"http.listeners={_httpUrl}", $"schema.registry.listeners={_registryUrl}", "log.retention.ms=-1",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", ScratchDirectory.SmallJournal,
            "group.initial.rebalance.delay.ms=0", .. settings,
        ]);
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = Servers });
        await Task.WhenAll(Topics.Select(topic => admin.CreateTopicAsync(new NewTopic(topic, 3))));
        _producer = scripts.StartProducer(Servers, _registryUrl, line =>
        {
            if (line.StartsWith('{'))
            {
                _answers.Enqueue(line);
            }
        });
        await ProduceAsync(1);
        foreach (var topic in Topics)
        {
            var values = topic == "raw" ? "bytes" : "schema";
            await ExternalProgram.SucceedAsync(
                TestRunPaths.Server,
                ["table", "create", topic, "--values", values, "--commit-interval-ms", "200", "-b", Servers]);
        }

        await CatchUpAsync();
    }

    /// <summary>Starts a writer in a process of its own.</summary>
    public Task StartWorkerAsync(params string[] settings)
    {
        File.WriteAllLines(WorkerFile, [$"iceberg.schema.registry.url={_registryUrl}", .. settings]);
        return LaunchWorkerAsync();
    }

    /// <summary>Writes a round of transactions, whose records take these versions of the schemas in turn.</summary>
    public async Task ProduceAsync(params int[] versions)
    {
        string? answer = null;
        await _producer!.TryWriteLineAsync(string.Join(' ', versions));
        await UntilAsync("the producer's round", () => Task.FromResult(_answers.TryDequeue(out answer)));
        _rowsWanted = JsonSerializer.Deserialize<Dictionary<string, long>>(answer!)!;
    }

    /// <summary>Writes a round, and returns when one table has grown. The others commit at about that time.</summary>
    public async Task ProduceUntilCommitAsync(params int[] versions)
    {
        var table = Topics[_roundsCount++ % Topics.Length];
        var before = await RowsAsync(table);
        await ProduceAsync(versions);
        await UntilAsync("a commit", async () => await RowsAsync(table) > before);
    }

    public async Task KillAndRestartWorkerAsync()
    {
        await _worker!.DisposeAsync();
        await LaunchWorkerAsync();
    }

    public async Task KillAndRestartBrokerAsync()
    {
        await _broker!.KillAsync();
        await _broker.RestartAsync();
    }

    /// <summary>Has the engine compare the tables with the topics.</summary>
    public async Task CheckAsync(JsonObject engineProperties)
    {
        await CatchUpAsync();
        engineProperties["uri"] = CatalogUrl;
        var compared = await scripts.CheckAsync(Servers, _registryUrl, engineProperties.ToJsonString());
        Assert.Equal(_rowsWanted, JsonSerializer.Deserialize<Dictionary<string, long>>(compared.Text));
    }

    public async ValueTask DisposeAsync()
    {
        using (_http)
        using (_files)
        await using (_broker)
        await using (_producer)
        await using (_worker)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"Broker:\n{_broker?.Output}\nWorker:\n{_worker?.Output}\nProducer:\n{_producer?.Output}");
        }
    }

    // Killing a worker that has no partitions yet would interrupt nothing.
    private async Task LaunchWorkerAsync()
    {
        string[] arguments = ["table", "run", "--config", WorkerFile, "-b", Servers];
        _worker = RunningProgram.Start(TestRunPaths.Server, arguments, _ => { }, ShortLived);
        var name = $"-{_worker.ProcessId}-";
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = Servers });
        foreach (var topic in Topics)
        {
            await UntilAsync($"the worker's share of {topic}", async () =>
                (await admin.DescribeGroupAsync($"fastlog-table-{topic}")).Members.Any(member =>
                    member.InstanceId!.Contains(name, StringComparison.Ordinal) && member.Assignment.Count > 0));
        }
    }

    private async Task CatchUpAsync()
    {
        foreach (var (table, wanted) in _rowsWanted)
        {
            await UntilAsync($"{wanted} rows in {table}", async () => await RowsAsync(table) >= wanted);
        }
    }

    // 0 while the catalog lacks the table, or is starting.
    private async Task<long> RowsAsync(string table)
    {
        using var answer = await _http.GetAsync($"{CatalogUrl}/v1/namespaces/fastlog/tables/{table}");
        if (!answer.IsSuccessStatusCode)
        {
            return 0;
        }

        var metadata = JsonNode.Parse(await answer.Content.ReadAsByteArrayAsync())!["metadata"]!;
        var current = metadata["snapshots"]?.AsArray()
            .FirstOrDefault(snapshot => (long?)snapshot!["snapshot-id"] == (long?)metadata["current-snapshot-id"]);
        return long.Parse((string?)current?["summary"]!["total-records"] ?? "0", CultureInfo.InvariantCulture);
    }

    private async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        for (var watch = Stopwatch.StartNew(); !await condition(); await Task.Delay(200))
        {
            Assert.True(_broker!.IsRunning && _producer!.IsRunning && _worker?.IsRunning != false, "A process ended.");
            Assert.True(watch.Elapsed < 6 * Wait.Limit, $"Waited in vain for {what}.");
        }
    }
}
