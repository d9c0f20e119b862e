using FastLog.Iceberg.Administration;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Inference;
using FastLog.Iceberg.Tests.Writing;
using FastLog.Schemas;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Rows;

public sealed class TableOptionsTests : IDisposable
{
    private const string OneOf = "{'oneOf':[{'properties':{'a':{'type':'integer'}}},{'properties':{'b':{}}}]}";

    private readonly ManualClock _clock = new();
    private readonly TestLake _lake;

    public TableOptionsTests() => _lake = new TestLake(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _lake.Dispose();

    [Fact]
    public async Task A_row_names_its_schema_and_event_types_may_differ_in_a_field()
    {
        _lake.Schemas.Add(TestLake.Avro("shop.Cancelled", "{'name':'a','type':'string'}"));
        _lake.Schemas.Add(Proto("package shop; message Paid { int32 a = 1; } message Sent { int32 a = 1; }"));

        await WriteAsync(Typed(), TestLake.Narrow, WireFormat.Frame(4, [2, 120]), WireFormat.Frame(5, [2, 2, 8, 1]));

        string[] rows =
        [
            "{kafka_schema_name: 'Order', kafka_schema_id: 1, a: 1}",
            "{kafka_schema_name: 'shop.Cancelled', kafka_schema_id: 4, a_string: 'x'}",
            "{kafka_schema_name: 'shop.Sent', kafka_schema_id: 5, a: 1}",
        ];
        Assert.Equal(rows, await _lake.ShowAsync());
    }

    [Fact]
    public async Task A_table_of_an_earlier_release_goes_on_and_names_schemas_once_its_catalog_allows_it()
    {
        var fresh = Envelope.TableOf(RowKind.Of(Typed()), TestLake.Name, TimeGrain.Day);
        Field[] columns = [.. fresh.Schema.Fields.Take(7), new(0, "a", PrimitiveType.Int, false)];
        Dictionary<string, string> properties = new() { ["fastlog.topic"] = TestLake.Name };
        await _lake.Catalog.CreateAsync(
            TestLake.Name, new(TableSchema.WithFreshIds(new(columns)), fresh.Partitioning, properties), Token);
        var commits = 0;
        _lake.Catalog.BeforeCommit = _ => ++commits == 2 ? throw new CommitRefusedException("no") : Task.CompletedTask;

        await WriteAsync(Typed(), TestLake.Narrow);
        await WriteAsync(Typed(), TestLake.Narrow);

        Assert.Equal(["{a: 1}", "{a: 1, kafka_schema_name: 'Order', kafka_schema_id: 1}"], await _lake.ShowAsync());
        Assert.Equal([(0, 0L), (0, 1L)], await _lake.PlacesAsync());
        await Assert.ThrowsAsync<InvalidDataException>(() => _lake.OpenAsync(ValueMode.Json));
        await Assert.ThrowsAsync<InvalidDataException>(() => _lake.OpenAsync(Typed() with { Keys = ValueMode.Schema }));
    }

    [Theory]
    [InlineData("Text", "6B", "kafka_key: 'k'", "'kafka_key' takes only text")]
    [InlineData("Json", "7B2261223A317D", "kafka_key_fields: {a: 1}", "its key does not fit: it is not JSON")]
    [InlineData("Schema", "000000000102", "kafka_key_fields: {a: 1}", "its key does not fit: it has no schema id")]
    public async Task Keys_are_read_like_values_also_in_a_tombstone(string mode, string hex, string key, string reason)
    {
        var appender =
            await _lake.OpenAsync(TestLake.Table with { Keys = Enum.Parse<ValueMode>(mode), Values = ValueMode.Text });

        await TestLake.FeedAsync(
            appender, [new(0, null) { Key = Convert.FromHexString(hex) }, new(1, [118]), new(2, []) { Key = [0xFF] }]);

        var rows = await _lake.ShowAsync();
        Assert.Contains(key, rows[0]);
        Assert.Equal("{value: 'v'}", rows[1]);
        Assert.Contains(reason, Assert.Single(await _lake.ShowAsync(TestLake.RejectedName)));
    }

    [Fact]
    public async Task Avro_of_a_schema_file_may_begin_like_a_schema_id()
    {
        var text = TestLake.Avro("Bare", "{'name':'a','type':'int'},{'name':'b','type':'string'}").Text;

        await WriteAsync(Typed(new(SchemaType.Avro) { Text = text }), [[0, 6, .. "tea"u8]]);

        Assert.Equal(["{kafka_schema_name: 'Bare', a: 0, b: 'tea'}"], await _lake.ShowAsync());
    }

    [Fact]
    public async Task Values_without_an_id_follow_their_subject_and_others_their_id()
    {
        _lake.Schemas.Add(Proto("message M { message In { int32 a = 1; } }"));
        var appender = await _lake.OpenAsync(Typed(new(SchemaType.Protobuf) { Subject = "s", Message = "In" }));
        await TestLake.FeedAsync(appender, [new(0, [8, 7]), new(1, TestLake.Narrow), new(2, [0xFF])]);

        _lake.Schemas.Add(Proto("message M { message In { int32 a = 1; int32 b = 2; } }"));
        await TestLake.FeedAsync(appender, [new(3, [8, 7, 16, 9])]);

        string[] rows =
        [
            "{kafka_schema_name: 'M.In', kafka_schema_id: 4, a: 7}",
            "{kafka_schema_name: 'Order', kafka_schema_id: 1, a: 1}",
            "{kafka_schema_name: 'M.In', kafka_schema_id: 5, a: 7, b: 9}",
        ];
        Assert.Equal(rows, await _lake.ShowAsync());
    }

    [Fact]
    public async Task A_named_schema_that_cannot_be_used_stops_the_table_and_rejects_nothing()
    {
        _lake.Schemas.Add(Proto("message M {}"));
        var table = Typed(new(SchemaType.Protobuf) { Subject = "s", Message = "N" });

        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => WriteAsync(table, [[8, 7]]));

        Assert.Equal("message N of subject s cannot be used: its messages are M", failure.Message);
        Assert.Empty(await _lake.RowsAsync(TestLake.RejectedName));
    }

    [Fact]
    public async Task A_trial_says_what_the_options_would_reject()
    {
        byte[] json = [.. "{}"u8];

        Assert.Empty(await TryAsync(hasRegistry: true, TestLake.Narrow, TestLake.Wide));
        Assert.Matches("1 of 2 .* years 1 to 9999", await TryAsync(hasRegistry: true, TestLake.Narrow, TestLake.Unfit));
        Assert.Matches("1 of 2 .* no schema id. Rejected", await TryAsync(hasRegistry: false, TestLake.Unfit, json));
        Assert.Contains("--values json would take them all. ", await TryAsync(hasRegistry: false, json));

        Task<string> TryAsync(bool hasRegistry, params byte[][] values) =>
            WarningsAsync(Typed(), values.Select(value => new TestRecord(0, value)), hasRegistry);
    }

    [Theory]
    [InlineData(null, "{'a':1} [1]", "^$")]
    [InlineData(null, "", "^$")]
    [InlineData(null, "[{'a':1}] [] {'a':1}", "^2 of 3 sampled value.s. get no columns.* _json")]
    [InlineData(null, "{'4711':1} {}", "^the sampled values give no columns.* _other")]
    [InlineData("{'properties':{'a':{'type':'integer'}}}", "{'a':1}", "^$")]
    [InlineData("{'properties':{'a':{'type':'integer'}}}", "", "^$")]
    [InlineData(OneOf, "{'a':1}", "^the schema of the values gives only columns of JSON text")]
    [InlineData(OneOf, "", "^the schema of the values gives only columns of JSON text")]
    public async Task A_trial_warns_if_no_column_is_useful(string? schema, string values, string warning)
    {
        var table = schema is null
            ? TestLake.Table with { Values = ValueMode.Json }
            : Typed(new(SchemaType.Json) { Text = schema.Replace('\'', '"') });
        var records = values.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(JsonTable.RecordOf);

        Assert.Matches(warning, await WarningsAsync(table, records));
    }

    [Fact]
    public async Task A_trial_warns_of_keys_that_are_no_objects() => Assert.StartsWith(
        "1 of 1 sampled key(s) get no columns",
        await WarningsAsync(TestLake.Table with { Keys = ValueMode.Json }, [new(0, null) { Key = [.. "7"u8] }]));

    private static SchemaSource Proto(string text) => new(SchemaType.Protobuf, $"syntax = \"proto3\"; {text}");

    private static TableDefinition Typed(NamedSchema? schema = null) =>
        TestLake.Table with { Values = ValueMode.Schema, ValueSchema = schema };

    private async Task<string> WarningsAsync(
        TableDefinition table, IEnumerable<TestRecord> records, bool hasRegistry = false)
    {
        var samples = records.Select(record => new RecordSample(record.View)).ToList();
        var registry = hasRegistry ? _lake.Registry : null;
        return string.Join('\n', await TableTrial.FindWarningsAsync(table, samples, registry, _clock, Token));
    }

    private async Task WriteAsync(TableDefinition table, params byte[][] values) =>
        await TestLake.FeedAsync(await _lake.OpenAsync(table), values.Select(value => new TestRecord(0, value)));
}
