using System.Diagnostics.Metrics;
using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.WebConsole.Browsing;

namespace FastLog.WebConsole.Tests.Api;

public sealed class ApiTests(RunningConsole console) : IClassFixture<RunningConsole>
{
    [Theory]
    [InlineData("Host: other.example", "http.console.hosts")]
    [InlineData("Origin: http://other.example", "another site")]
    [InlineData("Origin: null", "another site")]
    [InlineData("Sec-Fetch-Site: same-site", "another site")]
    [InlineData("X-FastLog-Token: wrong", "token")]
    public async Task Another_site_changes_nothing(string header, string reason)
    {
        var (status, text) = await console.SendAsync("POST topics", "{'name':'forged'}", header);

        Assert.Equal(403, status);
        Assert.Contains(reason, text, StringComparison.Ordinal);
        Assert.Equal(404, (await console.SendAsync("GET topics/forged")).Status);
    }

    [Theory]
    [InlineData("GET nothing", null, 404, "/api")]
    [InlineData("GET topics?size=501", null, 400, "500")]
    [InlineData("GET topics?page=x", null, 400, "page")]
    [InlineData("GET topics/t/records?cursor=1", null, 400, "cursor")]
    [InlineData("GET topics/t/records?from=middle", null, 400, "oldest")]
    [InlineData("GET topics/t/records", null, 404, "UNKNOWN_TOPIC")]
    [InlineData("GET reassignments/plan?plan=drain&broker=9", null, 400, "no broker 9")]
    [InlineData("GET reassignments/plan?plan=partition&topic=t&partition=0&replicas=1,1", null, 400, "different")]
    [InlineData("GET reassignments/plan?plan=topic&topic=t", null, 404, "no topic t")]
    [InlineData("GET topics/t/records/export?format=xls", null, 400, "csv")]
    [InlineData("GET topics/t/records/export?from=tail", null, 400, "no end")]
    [InlineData("GET topics/t/records/export", null, 404, "UNKNOWN_TOPIC")]
    [InlineData("GET topics/t/consumers", null, 404, "UNKNOWN_TOPIC")]
    [InlineData("GET groups?sort=age", null, 400, "lag")]
    [InlineData("GET subjects", null, 501, "schema.registry.listeners")]
    [InlineData("POST subject?name=s", "{'type':'XML','text':''}", 400, "PROTOBUF")]
    [InlineData("GET brokers/9", null, 404, "no broker 9")]
    [InlineData("POST group/dead-letters?id=g", "[null]", 400, "partition and offset")]
    [InlineData("POST group/dead-letters?id=g", "[{'partition':0,'offset':0}]", 400, "no dead letter topic")]
    [InlineData("POST topics", "{}", 400, "name")]
    [InlineData("POST topics", "{'name':null}", 400, "name")]
    [InlineData("POST topics", "{'name':'a b'}", 400, "INVALID_TOPIC")]
    [InlineData("POST topics/t/records", "{'value':'v'}", 404, "UNKNOWN_TOPIC")]
    [InlineData("POST group/reset?id=g", "[null]", 400, "offsets")]
    [InlineData("POST reassignments", "{'partitions':[null]}", 400, "replicas")]
    [InlineData(
        "POST reassignments",
        "{'partitions':[{'topic':'t','partition':0,'replicas':[2],'newReplicas':[1],'error':null}]}",
        409,
        "since the preview")]
    public async Task A_mistake_is_named(string request, string? body, int expected, string reason)
    {
        var (status, text) = await console.SendAsync(request, body);

        Assert.Contains(reason, text, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(expected, status);
    }

    [Theory]
    [InlineData("from=oldest", 0, 100)]
    [InlineData("from=newest", 0, 100)]
    [InlineData("from=time&at=1020&until=1075", 20, 55)]
    [InlineData("from=time&at=5000", 0, 0)]
    [InlineData("search=value-3", 30, 10)]
    [InlineData("search=value-3&in=key", 0, 0)]
    [InlineData("from=newest&search=VALUE-3", 0, 0)]
    [InlineData("from=newest&search=VALUE-&ignoreCase=true", 0, 100)]
    [InlineData("from=newest&search=value&since=1020&until=1075", 20, 55)]
    public async Task Pages_bring_every_record_once(string query, int first, int count)
    {
        var topic = Guid.NewGuid().ToString();
        await console.SendAsync("POST topics", $"{{'name':'{topic}','partitions':4}}");
        await using var producer = new Producer(new() { BootstrapServers = console.BootstrapServers });
        await producer.ProduceAsync(topic, RecordOf(0));
        await Task.WhenAll(Enumerable.Range(1, 99).Select(number => producer.ProduceAsync(topic, RecordOf(number))));

        var goesBack = query.StartsWith("from=newest", StringComparison.Ordinal);
        List<int> read = [];
        for (var cursor = ""; cursor is not null;)
        {
            var steps = (await console.Http.GetStringAsync($"topics/{topic}/records?limit=7&{query}{cursor}"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonSerializer.Deserialize<ScanStep>(line, JsonSerializerOptions.Web)!).ToList();
            var page = steps.SelectMany(step => step.Records).Select(record => (int)record.TimestampMs - 1000).ToList();
            Assert.InRange(page.Count, 0, 7);
            read.InsertRange(goesBack ? 0 : read.Count, page.Order());
            cursor = steps[^1].Next is { } next ? $"&cursor={next}" : null;
        }

        // Only a search forwards brings records as it finds them; other pages follow each other in time.
        var isAsFound = query.Contains("search") && !goesBack;
        Assert.Equal(Enumerable.Range(first, count), isAsFound ? [.. read.Order()] : read);

        static ProducerRecord RecordOf(int number) => new()
        {
            Value = Encoding.UTF8.GetBytes($"value-{number:00}"),
            Partition = number % 7 % 3,
            TimestampMs = 1000 + number,
        };
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_long_value_is_cut_in_a_page_and_whole_in_a_download()
    {
        var value = new string('x', 100_000);
        await console.SendAsync("POST topics", "{'name':'long'}");
        await console.SendAsync("POST topics/long/records", $"{{'value':'{value}'}}");

        var page = await console.Http.GetStringAsync("topics/long/records");

        Assert.Contains("\"key\":null,\"value\":{\"size\":100000,\"cut\":true", page, StringComparison.Ordinal);
        Assert.Equal((200, value), await console.SendAsync("GET topics/long/records/0/0/value"));
        Assert.Equal(404, (await console.SendAsync("GET topics/long/records/0/1/value")).Status);
    }

    [Fact]
    public async Task Client_metrics_are_only_those_that_clients_pushed()
    {
        using var meter = new Meter(new MeterOptions("FastLog.Clients") { Scope = console.Broker.AttachMetrics() });
        meter.CreateObservableGauge("producer.queue", () => 7);

        var metric = Assert.Single((await console.GetAsync("client-metrics"))["items"]!.AsArray())!;

        Assert.Equal(("producer_queue", 7), ((string?)metric["name"], (int)metric["value"]!));
    }

    [Fact]
    public async Task The_routes_that_need_a_controller_exist()
    {
        var routes =
            from path in (await console.GetAsync("/api"))["paths"]!.AsObject()
            from operation in path.Value!.AsObject()
            select $"{operation.Key.ToUpperInvariant()} {path.Key.Replace("/api/v1", "")}";

        Assert.Empty(WebConsole.Api.ControllerGate.Routes.Except(routes));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Every_operation_is_documented_and_guarded()
    {
        await using var readOnly = await RunningConsole.StartAsync("http.console=read-only");
        await using var secured = await RunningConsole.StartAsync(
            "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-256");
        var paths = (await console.GetAsync("/api"))["paths"]!.AsObject();

        Assert.Contains("/api/v1/topics/{topic}/records", paths.Select(path => path.Key));
        foreach (var (path, operations) in paths.Where(path => path.Key != "/api/v1/session"))
        {
            foreach (var (method, operation) in operations!.AsObject())
            {
                var request = $"{method.ToUpperInvariant()} {path}";
                Assert.True(operation!["summary"] is not null, request);
                Assert.Equal((request, 401), (request, (await secured.SendAsync(request, "{}")).Status));
                var isRefused = (await readOnly.SendAsync(request, "{}")).Status == 403;
                Assert.Equal((request, method != "get"), (request, isRefused));
            }
        }
    }

    [Fact]
    public async Task Switched_off_it_leaves_the_metrics()
    {
        await using var off = await RunningConsole.StartAsync("http.console=off");

        Assert.Equal(404, (await off.SendAsync("GET topics")).Status);
        Assert.Equal(404, (await off.SendAsync("GET /index.html")).Status);
        Assert.Equal(200, (await off.SendAsync("GET /metrics")).Status);
    }
}
