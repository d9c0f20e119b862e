using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Tables;

[Trait("Speed", "Slow")]
public sealed class TableCommandTests : IAsyncLifetime
{
    private const string Topic = "Shop.orders";

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _node = null!;
    private Executable _shell = null!;

    private ClientOptions Client => new() { BootstrapServers = _node.BootstrapServers };

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync(
            Path.Combine(_scratch.Path, "data"),
            [
                ScratchDirectory.SmallJournal, "offsets.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0",
                "http.listeners=http://127.0.0.1:0",
            ]);
        _shell = new Executable(_scratch.Path);
        _shell.Variables["FASTLOG_BOOTSTRAP_SERVER"] = _node.BootstrapServers;
        await using var producer = new Producer(new() { BootstrapServers = _node.BootstrapServers });
        await producer.ProduceAsync(Topic, new ProducerRecord { Value = "tea"u8.ToArray() });
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_table_is_created_paused_resumed_and_deleted_and_its_files_stay()
    {
        await _shell.SucceedAsync($"fastlog table create {Topic} --partition-by hour --commit-interval-ms 100");
        await RefuseAsync($"create {Topic} --values schema", 1, "table shop_orders already exists");
        await RefuseAsync("pause shop_order", 1, "does not exist; did you mean shop_orders?");
        await UntilCaughtUpAsync();

        var table = JsonNode.Parse(await _shell.SucceedAsync("fastlog table describe shop_orders --json"))!;
        Assert.Equal($"{Topic} bytes hour", $"{table["topic"]} {table["values"]} {table["partitionBy"]}");

        await _shell.SucceedAsync("fastlog table pause shop_orders");
        Assert.Matches($@"\nshop_orders +{Topic} +paused +0 +1 +0 ", await _shell.SucceedAsync("fastlog table list"));
        Assert.Equal(HealthStatus.Warning, Assert.Single(await CheckAsync()).Status);
        var (exitCode, health, _) = await _shell.RunAsync("fastlog cluster health --wait 1");
        Assert.Matches("warning  table .*paused", health);
        // The machine may add a warning. That about its free space counts, and those about its load do not.
        var counts = Regex.IsMatch(health, @"warning  (?!(table|group|capacity|disk-saturated|\w+-backlog) )");
        Assert.Equal(counts ? 3 : 0, exitCode);
        Assert.True(await _shell.RunAsync("fastlog cluster health") is (3, _, _));
        await _shell.SucceedAsync("fastlog table resume shop_orders");
        await UntilCaughtUpAsync();

        await _shell.SucceedAsync("fastlog table delete shop_orders");
        Assert.Empty(await CheckAsync());
        var folder = new Uri((string)table["location"]!).LocalPath;
        Assert.NotEmpty(Directory.GetFiles(folder, "*.parquet", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_field_that_often_misses_its_column_is_named_by_describe_and_health()
    {
        const string Warning = "20 value(s) did not fit the column price: query price_double too";
        await using var producer = new Producer(new() { BootstrapServers = _node.BootstrapServers });
        for (var count = 0; count < 10; count++)
        {
            await producer.ProduceAsync("prices", new ProducerRecord { Value = """{"price":20}"""u8.ToArray() });
        }

        await _shell.SucceedAsync("fastlog table create prices --values json --commit-interval-ms 100");
        await using var admin = new AdminClient(Client);
        await Wait.UntilAsync(async () => await TableReports.ReadAsync(admin, Wait.Timeout()) is [{ Rows: 10 }]);

        for (var count = 0; count < 20; count++)
        {
            await producer.ProduceAsync("prices", new ProducerRecord { Value = """{"price":19.99}"""u8.ToArray() });
        }

        await Wait.UntilAsync(async () => await CheckAsync() is [{ Status: HealthStatus.Warning } check]
            && check.Reason.Contains(Warning, StringComparison.Ordinal));
        Assert.Contains($"warning: {Warning}", await _shell.SucceedAsync("fastlog table describe prices"));
    }

    [Fact]
    public async Task Options_that_reject_the_records_are_warned_of_and_change_only_after_a_drop()
    {
        const string Create = $"create {Topic} --commit-interval-ms 100";
        File.WriteAllText(Path.Combine(_scratch.Path, "order.schema.json"), "{}");
        Assert.Contains(
            "warning: these options reject 1 of 1 sampled record(s): the value is not JSON",
            await _shell.SucceedAsync($"fastlog table {Create} --value-schema-file order.schema.json"));
        await Wait.UntilAsync(async () => await CheckAsync() is [{ Status: HealthStatus.Warning } check]
            && check.Reason.Contains("most of the last records were rejected", StringComparison.Ordinal));

        Assert.Contains("add --execute", await _shell.SucceedAsync("fastlog table drop shop_orders"));
        Assert.NotEmpty(Files());
        Assert.StartsWith("dropped table", await _shell.SucceedAsync("fastlog table drop shop_orders --execute"));
        await using var ledger = new TableLedger(Client);
        await Wait.UntilAsync(async () =>
            (await ledger.ReadAsync(Wait.Timeout())).Drops.Values.All(drop => drop.EmptiedMs is not null));
        Assert.Empty(Files());

        Assert.DoesNotContain("reject", await _shell.SucceedAsync($"fastlog table {Create} --values text"));
        await UntilCaughtUpAsync();
        await ledger.DeleteAsync("shop_orders", Wait.Timeout());
        await RefuseAsync($"{Create} --values text --partition-by hour", 1, "--partition-by day: give the same");

        // The warehouse keeps a file of its own beside the namespace.
        IEnumerable<string> Files() => Directory
            .GetFiles($"{_scratch.Path}/data-iceberg", "*", SearchOption.AllDirectories)
            .Where(path => Path.GetDirectoryName(path) != $"{_scratch.Path}/data-iceberg");
    }

    [Fact]
    public async Task A_refused_command_leaves_no_trace()
    {
        await RefuseAsync("create Shop.order", 1, $"did you mean {Topic}?");
        await RefuseAsync($"create {Topic} --name a_rejected", 2, "choose another --name");
        await RefuseAsync($"create {Topic} --commit-interval-ms 0", 2, "expected 100 to");
        await RefuseAsync($"create {Topic} --keys json --key-schema s", 2, "needs --keys schema, not json");
        await RefuseAsync("drop shop_orders --execute", 1, "does not exist");

        await using var admin = new AdminClient(Client);
        Assert.Equal(Topic, Assert.Single(await admin.ListTopicsAsync()).Name);
    }

    [Fact]
    public async Task Doctor_tries_the_warehouse_and_the_catalog_and_changes_neither()
    {
        var lake = Path.Combine(_scratch.Path, "lake");
        var (warehouse, catalog) =
            ($"iceberg.warehouse.url=file://{lake}", $"iceberg.catalog.url=http://{_node.HttpEndPoints[0]}");
        Assert.Empty(await ExamineAsync());
        Assert.Equal([HealthStatus.Warning, HealthStatus.Failed], await ExamineAsync(warehouse, $"{catalog}/typo"));

        Directory.CreateDirectory(lake);
        Assert.Equal([HealthStatus.Ok, HealthStatus.Ok], await ExamineAsync(warehouse, $"{catalog}/iceberg"));
        Assert.Empty(Directory.GetFileSystemEntries(lake));

        static async Task<IEnumerable<HealthStatus>> ExamineAsync(params string[] properties)
        {
            var config = BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config;
            return (await LakeChecks.OfAsync(config, CancellationToken.None)).Select(check => check.Status);
        }
    }

    private async Task RefuseAsync(string line, int expectedExitCode, string reason)
    {
        var (exitCode, _, errors) = await _shell.RunAsync($"fastlog table {line}");
        Assert.Contains(reason, errors);
        Assert.Equal(expectedExitCode, exitCode);
    }

    private async Task UntilCaughtUpAsync() => await Wait.UntilAsync(async () =>
        await CheckAsync() is [{ Status: HealthStatus.Ok, Reason: "shop_orders: running, 0 offset(s) behind" }]);

    private async Task<List<HealthCheck>> CheckAsync()
    {
        var report = await ClusterHealthCommand.CheckAsync(Client, CancellationToken.None);
        return [.. report.Checks.Where(check => check.Name == "table")];
    }
}
