using System.Net;
using FastLog.Iceberg.Values;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Values;

public sealed class ValueSchemasTests : IDisposable
{
    private const string Ints = """{"schema":"\"int\""}""";
    private const string NotFound = """{"error_code":40403,"message":"Schema not found"}""";
    private const string Messages = """
        {"schemaType":"PROTOBUF","schema":"message A { optional bool a = 1; } message B { optional bool b = 1; }"}
        """;

    private static readonly byte[] Value = WireFormat.Frame(7, [0]);

    private readonly FakeRegistry _registry = new();
    private readonly ManualClock _clock = new();
    private readonly SchemaRegistryClient _client;
    private readonly ValueSchemas _schemas;

    public ValueSchemasTests()
    {
        _client = new(new() { Urls = [new("http://registry.invalid")], Handler = _registry });
        _schemas = new(_client, "orders", _clock);
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_schema_is_fetched_once_and_then_found_without_allocation()
    {
        Assert.Null(_schemas.Find(Value, default));

        var shape = await FindAsync(Value);
        _clock.Advance(TimeSpan.FromDays(1));

        Assert.Same(shape, _schemas.Find(Value, default));
        Assert.Equal(["/schemas/ids/7?subject=orders-value"], _registry.Requests);
        Assert.Equal(0, Allocations.OfSteadyState(() => _schemas.Find(Value, default)));
    }

    [Theory]
    [InlineData("", "the value is empty, so it has no schema id")]
    [InlineData("7B2261223A317D", "the value has no schema id")]
    [InlineData("00FFFFFFFF00", "the value has no schema id")]
    public void A_value_without_an_id_is_rejected(string hex, string reason) =>
        Assert.Equal(reason, _schemas.Find(Convert.FromHexString(hex), default)?.Reason);

    [Theory]
    [InlineData(404, NotFound)]
    [InlineData(200, """{"schema":"nonsense"}""")]
    public async Task An_unknown_or_invalid_schema_rejects_values_for_a_while(int status, string body)
    {
        _registry.Answer = (status, body);

        var shape = await FindAsync(Value);

        Assert.Contains("no usable schema 7", shape.Reason);
        Assert.Same(shape, _schemas.Find(Value, default));
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Null(_schemas.Find(Value, default));
    }

    [Theory]
    [InlineData(503, "")]
    [InlineData(429, "{}")]
    [InlineData(403, """{"error_code":40301}""")]
    [InlineData(404, "<html>")]
    [InlineData(200, "<html>")]
    public async Task A_failing_registry_rejects_nothing(int status, string body)
    {
        _registry.Answer = (status, body);

        await Assert.ThrowsAsync<SchemaRegistryException>(() => FindAsync(Value));

        Assert.Null(_schemas.Find(Value, default));
    }

    [Fact]
    public async Task A_lagging_registry_rejects_nothing()
    {
        _registry.Override = _ => _clock.NowMs < ManualClock.StartMs + 2_000 ? (404, NotFound) : null;

        Assert.Null((await FindAsync(Value)).Reason);
    }

    [Fact]
    public async Task Many_unknown_ids_cost_one_wait()
    {
        _registry.Answer = (404, NotFound);

        for (var id = 0; id < 5; id++)
        {
            Assert.NotNull((await FindAsync(WireFormat.Frame(id, []))).Reason);
        }

        Assert.Equal(ManualClock.StartMs + 3_000, _clock.NowMs);
    }

    [Fact]
    public async Task A_refusal_waits_for_its_record_and_then_gives_way_to_an_imported_schema()
    {
        _registry.Answer = (404, NotFound);
        var refusal = await FindAsync(Value);
        _clock.Advance(TimeSpan.FromSeconds(2));
        _registry.Answer = (200, Ints);

        Assert.Same(refusal, _schemas.Find(Value, default));
        Assert.Null((await FindAsync(Value)).Reason);
    }

    [Fact]
    public async Task A_forbidden_schema_rejects_its_values_only_if_that_of_the_topic_can_be_read()
    {
        _registry.Answer = (200, """{"subject":"orders-value","version":1,"id":1,"schema":"\"int\""}""");
        Forbid("/schemas/ids/");
        await Assert.ThrowsAsync<SchemaRegistryException>(() => FindAsync(Value));

        Forbid("/schemas/ids/7");

        Assert.Contains("no usable schema 7", (await FindAsync(Value)).Reason);

        void Forbid(string prefix) => _registry.Override =
            path => path.StartsWith(prefix, StringComparison.Ordinal) ? (403, """{"error_code":40301}""") : null;
    }

    [Fact]
    public async Task Each_message_of_a_file_has_its_own_shape()
    {
        _registry.Answer = (200, Messages);
        byte[] header = [1, .. Guid.AllBitsSet.ToByteArray(), 2, 2];

        Assert.Same(ValueShape.NoMessage, await FindAsync(WireFormat.Frame(7, [])));
        Assert.Same(ValueShape.NoMessage, await FindAsync(WireFormat.Frame(7, [2, 4])));
        Assert.Equal("a", (await FindAsync(Value)).Columns.Fields[0].Name);
        Assert.Equal("b", (await FindAsync(WireFormat.Frame(7, [2, 2, 8, 1]))).Columns.Fields[0].Name);
        Assert.Equal("b", (await FindAsync([8, 1], header)).Columns.Fields[0].Name);
    }

    [Fact]
    public async Task The_cache_is_bounded_and_keeps_the_newest_schema()
    {
        for (var id = 0; id <= ValueSchemas.CachedMax; id++)
        {
            var value = WireFormat.Frame(id, []);
            var shape = await FindAsync(value);
            Assert.Same(shape, _schemas.Find(value, default));
        }

        Assert.Null(_schemas.Find(WireFormat.Frame(0, []), default));
    }

    private async Task<ValueShape> FindAsync(byte[] value, byte[]? idHeader = null)
    {
        var search = _schemas.FindAsync(value, idHeader, TestContext.Current.CancellationToken).AsTask();
        await Wait.UntilAsync(() => search.IsCompleted || _clock.TryRunWithin(3_000));
        return await search;
    }

    private sealed class FakeRegistry : HttpMessageHandler
    {
        public (int Status, string Body) Answer { get; set; } = (200, Ints);

        public Func<string, (int, string)?>? Override { get; set; }

        public List<string> Requests { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests.Add(request.RequestUri!.PathAndQuery);
            var (status, body) = Override?.Invoke(Requests[^1]) ?? Answer;
            return Task.FromResult(
                new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) });
        }
    }
}
