using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Hosting.Tables;
using FastLog.Iceberg.State;
using FastLog.Network;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Security;
using FastLog.Security.Authorization;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Hosting.Tests.Tables;

[Trait("Speed", "Slow")]
public sealed class HostedTablesTests : IDisposable
{
    private const string TableList = "iceberg/v1/namespaces/fastlog/tables";
    private const string ViewList = "iceberg/v1/namespaces/fastlog/views";
    private const string Orders = $"{TableList}/orders";
    private const string Exchange = "urn:ietf:params:oauth:grant-type:token-exchange";
    private const string Credentials = "client_credentials&client_id=";
    private const string PlainUsersKey = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
    private const string AdminLogin =
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"a\"";

    private static readonly string[] Secured =
    [
        "listeners=SASL_PLAINTEXT://127.0.0.1:0",
        "security.inter.broker.protocol=SASL_PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN",
        "sasl.mechanism.inter.broker.protocol=PLAIN",
        $"""{PlainUsersKey}={AdminLogin} user_admin="a" user_bob="b";""",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:admin",
    ];

    private readonly ScratchDirectory _scratch = new(isInMemory: true);

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_catalog_answers_before_there_is_a_table_and_takes_no_change()
    {
        await using var node = await StartAsync();
        using var http = HttpOf(node.HttpEndPoints[0].Port);

        Assert.Contains("\"overrides\"", await http.GetStringAsync("iceberg/v1/config"), StringComparison.Ordinal);
        Assert.Equal("""{"namespaces":[["fastlog"]]}""", await http.GetStringAsync("iceberg/v1/namespaces"));
        Assert.Equal("""{"namespaces":[]}""", await http.GetStringAsync("iceberg/v1/namespaces?parent=fastlog"));
        Assert.Empty(await ListAsync(http));
        Assert.Equal("""{"identifiers":[]}""", await http.GetStringAsync($"{ViewList}?pageToken="));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(http, "GET", $"{ViewList}/orders"));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(http, "GET", "iceberg/v1/namespaces/other/views"));
        Assert.Equal(HttpStatusCode.NoContent, await StatusAsync(http, "HEAD", "iceberg/v1/namespaces/fastlog"));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(http, "GET", "iceberg/v1/namespaces/other/tables"));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(http, "HEAD", Orders));
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(http, "DELETE", Orders));

        http.DefaultRequestHeaders.Host = "rebound.test";
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(http, "GET", TableList));
    }

    [Fact]
    public async Task A_secured_node_writes_by_schema_and_shows_the_table_to_the_readers_of_its_topic()
    {
        await using var node = await StartAsync([.. Secured, "schema.registry.listeners=http://127.0.0.1:0"]);
        var port = node.HttpEndPoints[0].Port;
        using HttpClient admin = HttpOf(port, "admin:a"), bob = HttpOf(port, "bob:b");
        using HttpClient nobody = HttpOf(port), guesser = HttpOf(port, "admin:b");
        using var registry =
            new SchemaRegistryClient(new() { Urls = [node.SchemaRegistryUrl!], BasicUserInfo = "admin:a" });
        var id = await registry.RegisterAsync("orders-value", new SchemaSource(SchemaType.Avro, "\"int\""));
        var client = AdminOf(node);

        await CreateOrdersAsync(client, ValueMode.Schema, id);

        await UntilWrittenAsync(admin);
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(nobody, "GET", Orders));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(guesser, "GET", Orders));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(bob, "GET", Orders));
        Assert.Empty(await ListAsync(bob));

        using var engine = HttpOf(port);
        Assert.Equal("invalid_client", await LogInAsync(engine, "client_credentials&client_id=bob&client_secret=a"));
        Assert.Equal("invalid_client", await LogInAsync(engine, Exchange));
        Assert.Equal("unsupported_grant_type", await LogInAsync(engine, "password"));
        Assert.Null(await LogInAsync(engine, "client_credentials&client_id=bob&client_secret=b"));
        var token = engine.DefaultRequestHeaders.Authorization!.Parameter;
        Assert.Equal("invalid_request", await LogInAsync(engine, $"{Exchange}&subject_token=another"));
        Assert.Null(await LogInAsync(engine, $"{Exchange}&subject_token={token}"));
        Assert.Empty(await ListAsync(engine));
        Assert.Null(await LogInAsync(admin, "client_credentials"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(admin, "GET", Orders));

        await using var acls = new AdminClient(client);
        await acls.CreateAclsAsync(
        [
            new(AclResourceType.Topic, "orders", AclPatternType.Literal, "User:bob", "*", AclOperation.Read,
                AclPermissionType.Allow),
        ]);
        await UntilWrittenAsync(bob);
        Assert.Equal(["orders", "orders_rejected"], await ListAsync(bob));
        Assert.Equal(["orders", "orders_rejected"], await ListAsync(engine));
    }

    [Fact]
    public async Task A_token_ends_with_its_password_whether_PLAIN_or_SCRAM()
    {
        string[] mechanisms = ["SCRAM-SHA-256"];
        await using var node = await StartAsync(Secured);
        await using var admin = new AdminClient(AdminOf(node));
        using HttpClient bob = HttpOf(node.HttpEndPoints[0].Port), eve = HttpOf(node.HttpEndPoints[0].Port);
        await admin.SetPasswordAsync("eve", "e", mechanisms);
        await Wait.UntilAsync(async () => await LogInAsync(eve, $"{Credentials}eve&client_secret=e") is null);
        Assert.Null(await LogInAsync(bob, $"{Credentials}bob&client_secret=b"));
        Assert.Null(await RenewAsync(eve));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(eve, "GET", TableList));

        await admin.SetPasswordAsync("eve", "f", mechanisms);

        await Wait.UntilAsync(async () => await StatusAsync(eve, "GET", TableList) == HttpStatusCode.Unauthorized);
        Assert.Equal("invalid_client", await RenewAsync(eve));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(bob, "GET", TableList));

        await admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker,
            $"{node.Config.NodeId}",
            [new(PlainUsersKey, ConfigChangeKind.Set, $"""{AdminLogin} user_admin="a" user_bob="c";""")]);

        await Wait.UntilAsync(async () => await StatusAsync(bob, "GET", TableList) == HttpStatusCode.Unauthorized);
        Assert.Equal("invalid_client", await RenewAsync(bob));
    }

    [Theory]
    [InlineData("SCRAM-SHA-512", "f")]
    [InlineData("SCRAM-SHA-256", "e")]
    [InlineData("SCRAM-SHA-256", null)]
    public async Task A_token_ends_with_a_stronger_password_the_same_one_set_again_or_its_user(
        string mechanism, string? password)
    {
        await using var node = await StartAsync(Secured);
        await using var admin = new AdminClient(AdminOf(node));
        using var eve = HttpOf(node.HttpEndPoints[0].Port);
        await admin.SetPasswordAsync("eve", "e", ["SCRAM-SHA-256"]);
        await Wait.UntilAsync(async () => await LogInAsync(eve, $"{Credentials}eve&client_secret=e") is null);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(eve, "GET", TableList));

        await (password is null
            ? admin.DeletePasswordAsync("eve", [mechanism])
            : admin.SetPasswordAsync("eve", password, [mechanism]));

        await Wait.UntilAsync(async () => await StatusAsync(eve, "GET", TableList) == HttpStatusCode.Unauthorized);
        Assert.Equal("invalid_client", await RenewAsync(eve));
    }

    [Fact]
    public async Task An_encrypted_token_is_refused_and_the_release_before_is_told_to_issue_none()
    {
        // Release 0.7.0 has issued this token for bob:b.
        const string OldToken = "fastlog-sFCuaUJIIh2fnhWoW5RvjJvj3f78DwTqFxZPPFyjSVRm9orJ62i7tS"
            + "uz3HqYAdj33dAoB5JiONfrSBxwZOXxOA2lMvp6F_1w7rkgDMX4BTloTs-7yw";
        await using var node = await StartAsync(Secured);
        using var engine = HttpOf(node.HttpEndPoints[0].Port);
        engine.DefaultRequestHeaders.Authorization = new("Bearer", OldToken);

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(engine, "GET", TableList));
        Assert.Equal("invalid_client", await RenewAsync(engine));
        Assert.Contains(
            node.Server.Image.FindBroker(node.Config.NodeId)!.Features,
            feature => feature.Name == "fastlog.signed.catalog.tokens");
    }

    [Fact]
    public async Task Records_wait_and_health_says_why_when_the_cluster_has_no_schemas()
    {
        await using var node = await StartAsync();
        using var http = HttpOf(node.HttpEndPoints[0].Port);

        await CreateOrdersAsync(new() { BootstrapServers = node.BootstrapServers }, ValueMode.Schema);

        await Wait.UntilAsync(() => node.Server.AttachMetrics().CheckHealth().Checks.Any(check =>
            check.Name == "tables" && check.Reason.Contains("iceberg.schema.registry.url", StringComparison.Ordinal)));
        Assert.Contains("fastlog_table_failing{", await http.GetStringAsync("metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Several_brokers_without_a_store_ask_for_a_warehouse()
    {
        using var cluster = new LoopbackCluster("made-up", 2);
        var starting = StartAsync([.. cluster.PropertiesOf(2), $"log.dirs={_scratch.Path}/other"]);
        await using var node = await StartAsync([.. cluster.PropertiesOf(1), "controlled.shutdown.enable=false"]);
        await using var other = await starting;
        using var http = HttpOf(node.HttpEndPoints[0].Port);
        await using var ledger = new TableLedger(new ClientOptions { BootstrapServers = node.BootstrapServers });

        await ledger.CreateTopicAsync(Wait.Timeout());

        await Wait.UntilAsync(() => node.Server.AttachMetrics().CheckHealth().Checks.Any(check =>
            check.Name == "tables" && check.Advice!.Contains("iceberg.warehouse.url", StringComparison.Ordinal)));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(http, "GET", TableList));
    }

    [Fact]
    public async Task A_cluster_that_only_reads_the_store_writes_no_table()
    {
        await using var node = await StartAsync();
        var client = new ClientOptions { BootstrapServers = node.BootstrapServers };
        await using var admin = new AdminClient(client);
        await using var ledger = new TableLedger(client);

        await admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker, "", [new(TieringConfig.ClaimKey, ConfigChangeKind.Set, "read-only")]);
        await ledger.CreateTopicAsync(Wait.Timeout());

        await Wait.UntilAsync(() =>
            TablePlan.For(node.Config, node.Server.Image, isActiveController: true) is { Config.IsWriter: false });
    }

    [Fact]
    public async Task A_process_apart_writes_what_it_and_a_broker_serve()
    {
        using var ports = new ReservedPorts(1);
        using var stop = new CancellationTokenSource();
        string[] shared = ["iceberg.writer.enable=false", $"iceberg.warehouse.url=file://{_scratch.Path}/lake"];
        await using var node = await StartAsync(shared);
        using HttpClient apart = HttpOf(ports[0]), broker = HttpOf(node.HttpEndPoints[0].Port);
        var client = new ClientOptions { BootstrapServers = node.BootstrapServers };
        await CreateOrdersAsync(client, ValueMode.Bytes);

        var running = RunApartAsync(client, [.. shared, $"http.listeners=http://127.0.0.1:{ports[0]}"], stop.Token);
        try
        {
            await UntilWrittenAsync(broker);
            await UntilWrittenAsync(apart);
            Assert.Contains("fastlog_table_", await apart.GetStringAsync("metrics"), StringComparison.Ordinal);
            Assert.DoesNotContain("fastlog_table_", await broker.GetStringAsync("metrics"), StringComparison.Ordinal);
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Wait.Limit);
        }
    }

    [Fact]
    public async Task A_process_apart_needs_a_place_and_serves_nothing_that_its_file_protects()
    {
        using var ports = new ReservedPorts(1);
        var client = new ClientOptions { BootstrapServers = $"127.0.0.1:{ports[0]}" };
        string[] serving = [$"iceberg.warehouse.url=file://{_scratch.Path}", "http.listeners=http://127.0.0.1:0"];

        Assert.Contains("iceberg.warehouse.url", await RefusalAsync([]), StringComparison.Ordinal);
        Assert.StartsWith("http.listeners", await RefusalAsync([.. Secured, .. serving]), StringComparison.Ordinal);

        async Task<string> RefusalAsync(string[] lines) =>
            (await Assert.ThrowsAsync<ConfigException>(() => RunApartAsync(client, lines, Wait.Timeout()))).Message;
    }

    // Tables of bytes never ask the registry.
    private static Task RunApartAsync(ClientOptions client, string[] lines, CancellationToken stop) =>
        TableProcess.RunAsync(
            ServerProperties.Empty.With(lines),
            client,
            new SchemaRegistryOptions { Urls = [new Uri($"http://{client.BootstrapServers}")] },
            NullLoggerFactory.Instance,
            stop);

    private static async Task CreateOrdersAsync(ClientOptions client, ValueMode values, int schemaId = 1)
    {
        await using var producer = new Producer(
            new ProducerOptions { BootstrapServers = client.BootstrapServers, Security = client.Security });
        byte[] value = [0, 0, 0, 0, (byte)schemaId, 42];
        await producer.ProduceAsync("orders", new ProducerRecord { Value = value });
        await using var ledger = new TableLedger(client);
        await ledger.CreateTopicAsync(Wait.Timeout());
        await ledger.PutAsync(
            new TableDefinition("orders", "orders") { Values = values, CommitIntervalMs = 1000 }, Wait.Timeout());
    }

    private static ClientOptions AdminOf(NodeHost node) => new()
    {
        BootstrapServers = node.BootstrapServers,
        Security = ClientSecurity.FromProperties(new Dictionary<string, string>
        {
            ["security.protocol"] = "SASL_PLAINTEXT",
            ["sasl.mechanism"] = "PLAIN",
            ["sasl.jaas.config"] = $"{AdminLogin};",
        }),
    };

    private static HttpClient HttpOf(int port, string? login = null) => new()
    {
        BaseAddress = new Uri($"http://127.0.0.1:{port}"),
        DefaultRequestHeaders =
        {
            Authorization = login is null ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login))),
        },
    };

    /// <summary>Makes the client use a new token, or returns OAuth's error.</summary>
    private static async Task<string?> LogInAsync(HttpClient http, string grant)
    {
        using var form = new StringContent($"grant_type={grant}", null, "application/x-www-form-urlencoded");
        using var response = await http.PostAsync("iceberg/v1/oauth/tokens", form);
        var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        if (!response.IsSuccessStatusCode)
        {
            return answer["error"]!.ToString();
        }

        http.DefaultRequestHeaders.Authorization = new("Bearer", (string)answer["access_token"]!);
        return null;
    }

    private static Task<string?> RenewAsync(HttpClient http) =>
        LogInAsync(http, $"{Exchange}&subject_token={http.DefaultRequestHeaders.Authorization!.Parameter}");

    private static Task UntilWrittenAsync(HttpClient http) => Wait.UntilAsync(async () =>
    {
        using var response = await http.GetAsync(Orders);
        var snapshots = JsonNode.Parse(await response.Content.ReadAsStringAsync())!["metadata"]?["snapshots"];
        return snapshots?.AsArray().Any(one => (string?)one!["summary"]!["added-records"] == "1") == true;
    });

    private static async Task<IEnumerable<string>> ListAsync(HttpClient http) =>
        JsonNode.Parse(await http.GetStringAsync(TableList))!["identifiers"]!.AsArray()
            .Select(table => (string)table!["name"]!);

    private static async Task<HttpStatusCode> StatusAsync(HttpClient http, string method, string path)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        using var response = await http.SendAsync(request);
        return response.StatusCode;
    }

    private Task<NodeHost> StartAsync(params string[] lines) => NodeHost.StartAsync(
        Path.Combine(_scratch.Path, "data"),
        [
            "http.listeners=http://127.0.0.1:0",
            "offsets.topic.num.partitions=1",
            "group.initial.rebalance.delay.ms=0",
            .. lines,
        ]);
}
