using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Inference;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Writing;
using FastLog.Iceberg.Values;
using FastLog.Iceberg.Writing;
using FastLog.Testing;
using static FastLog.Iceberg.Tests.Inference.JsonTable;

namespace FastLog.Iceberg.Tests.Inference;

public sealed class PlainJsonTests : IDisposable
{
    private readonly JsonTable _table = new();
    private readonly TestLake _lake;

    public PlainJsonTests() => _lake = _table.Lake;

    public void Dispose() => _table.Dispose();

    [Theory]
    [InlineData("{'a':1,'b':1.5,'c':true,'d':'\\u00e9','e':null}", "{a: 1, b: 1.5, c: true, d: 'é'}")]
    [InlineData("{'a':{'b':[[],[1,null]]},'c':[{'d':1},{'e':2}]}", "{a: {b: [[], [1, null]]}, c: [{d: 1}, {e: 2}]}")]
    [InlineData("\uFEFF { 'a' : [1, 2.5] } ", "{a: [1, 2.5]}")]
    [InlineData("{'a':[],'b':{}}", "{_other: {'a': '[]', 'b': '{}'}}")]
    [InlineData("{'2026-01-31':1,'':2}", "{_other: {'2026-01-31': '1', '': '2'}}")]
    [InlineData("{'0123456789abcdef':1}", "{_other: {'0123456789abcdef': '1'}}")]
    [InlineData("{'kafka_offset':1,'_file':2,'@t':3}", "{value_kafka_offset: 1, value__file: 2, _t: 3}")]
    [InlineData("{'_other':1,'_json':2,'a, #b':3}", "{value__other: 1, _json_16: 2, a___b: 3}")]
    [InlineData("{'a.b':1,'a_b':2,'Kafka':3,'kafka':4}", "{a_b_15: 1, a_b: 2, Kafka: 3, kafka_18: 4}")]
    [InlineData("{'a':{'SKU-1001':1,'SKU-1002':null}}", "{a: {'SKU-1001': 1, 'SKU-1002': null}}")]
    [InlineData("[1]", "{_json: '[1]'}")]
    [InlineData("null", "{_json: 'null'}")]
    [InlineData("{'a':1,'a':2}", "{_json: '{'a':1,'a':2}'}")]
    [InlineData("{'a':{'1':1,'1':2}}", "{_other: {'a': '{'1':1,'1':2}'}}")]
    public async Task Every_value_becomes_a_row_and_the_next_writer_finds_its_columns(string json, string row)
    {
        var first = await WriteAsync(json);
        var next = await WriteAsync(json);

        Assert.Equal([row, row], await _lake.ShowAsync());
        Assert.Equal(first.Tables.Main.Schema, next.Tables.Main.Schema);
    }

    [Theory]
    [InlineData("1", "[]")]
    [InlineData("1", "123456789012345678901234567890123456789")]
    [InlineData("1.5", "1e999")]
    [InlineData("1.5", "99999999999999.99")]
    [InlineData("1.5", "1.123456789012345678")]
    [InlineData("[1.5]", "[2.5, 0.12345678901234567891]")]
    [InlineData("'x'", "'\\ud800'")]
    [InlineData("[1]", "[1, 2, true]")]
    public async Task What_no_column_can_hold_is_kept_as_text_beside_it(string first, string later)
    {
        await WriteAsync($"{{'in':{{'a':{first}}}}}");
        await WriteAsync($"{{'in':{{'a':{later},'z':1}}}}");

        Assert.Equal($"{{in: {{_other: {{'a': '{later}'}}, z: 1}}}}", (await _lake.ShowAsync())[1]);
    }

    [Theory]
    [InlineData("10000000000000000")]
    [InlineData("1152921504606847000")]
    [InlineData("-100000000000000000000")]
    public async Task A_stored_double_takes_large_digits_that_it_prints_the_same(string digits)
    {
        await WriteAsync("{'a':1.5,'b':[1.5]}");
        await WriteAsync($"{{'a':{digits},'b':[{digits}]}}", $"{{'a':{digits}.0,'b':[{digits}.0]}}");

        var rows = await _lake.ShowAsync();
        Assert.Equal("a: double, b: list<double>", _table.Columns());
        Assert.Equal(rows[2], rows[1]);
        Assert.Empty(_table.MisfitTexts);
    }

    [Fact]
    public async Task One_change_serves_a_whole_fetch_and_only_what_is_not_JSON_is_rejected()
    {
        var appender = await WriteAsync("{'price':10}", "{'price", "", "{} {}", "{'price':10.5,'b':1}");

        Assert.Equal(["{price: 10}", "{price: 10.5, b: 1}"], await _lake.ShowAsync());
        Assert.Equal((2, 3L), (appender.Tables.Main.Schemas.Count, appender.Tables.Progress.Rejected));
        Assert.All(await _lake.ShowAsync(TestLake.RejectedName), row => Assert.Contains("is not JSON", row));
    }

    [Fact]
    public async Task Two_writers_that_meet_a_property_with_different_types_share_the_first_column()
    {
        var slower = await _lake.OpenAsync(ValueMode.Json);
        _lake.Catalog.BeforeCommit = _ =>
        {
            _lake.Catalog.BeforeCommit = null;
            return WriteAsync("{'a':1}");
        };

        await TestLake.FeedAsync(slower, [RecordOf("{'a':true,'b':2}")], partition: 1);

        Assert.Equal(["{a: 1}", "{_other: {'a': 'true'}, a_boolean: true, b: 2}"], await _lake.ShowAsync());
    }

    [Fact]
    public async Task Properties_beyond_the_limits_are_kept_as_text()
    {
        var many = string.Join(',', Enumerable.Range(0, Planner.ColumnsMax).Select(index => $"'p{index}':1"));
        var mixed = ObjectOf(400, index => $"'p{index}':{(index % 2 == 0 ? "1" : "true")}");
        var deep = $"{new string('[', Planner.NestingMax)}1{new string(']', Planner.NestingMax)}";

        await WriteAsync($"{{'deep':{deep},'in':{mixed}}}");
        var table = (await WriteAsync($"{{{many}}}", "{'late':1}")).Tables.Main;

        var rows = await _lake.ShowAsync();
        Assert.Equal(Planner.ColumnsMax, table.Schema.AllFields.Count());
        Assert.Equal(ColumnRoom.NestedWidthMax + 1, table.Schema.Find("in")!.Type.Children.Count);
        Assert.StartsWith($"{{_other: {{'deep': '{deep}'}}, ", rows[0]);
        Assert.Equal("{_other: {'late': '1'}}", rows[2]);
        var old = table with { Schema = table.Schemas[0], Schemas = [.. Enumerable.Repeat(table.Schema, 30)] };
        Assert.False(ColumnRoom.In(old).Allows(JsonColumn.RootOf(old.Schema.Root), first: null, "a"u8));
    }

    [Fact]
    public async Task A_long_array_whose_list_has_grown_wide_is_kept_as_text()
    {
        var wide = string.Join(',', Enumerable.Range(0, 260).Select(index => $"'p{index}':1"));
        var items = $"[{string.Join(',', Enumerable.Repeat("{}", 4_000))}]";

        await WriteAsync($"{{'a':[{{{wide}}}]}}", $"{{'a':{items}}}");

        Assert.Equal($"{{_other: {{'a': '{items}'}}}}", (await _lake.ShowAsync())[1]);
    }

    [Fact]
    public async Task A_catalog_that_refuses_columns_rejects_no_record()
    {
        var appender = await _lake.OpenAsync(ValueMode.Json);
        _lake.Catalog.BeforeCommit = _ =>
        {
            _lake.Catalog.BeforeCommit = null;
            throw new CommitRefusedException("too wide");
        };

        await TestLake.FeedAsync(appender, [RecordOf("{'a':1}"), RecordOf("{'a':2}")]);

        Assert.Equal(["{_other: {'a': '1'}}", "{_other: {'a': '2'}}"], await _lake.ShowAsync());
    }

    [Fact]
    public async Task Appending_to_a_warm_buffer_allocates_nothing()
    {
        const string Json = "{'a':[{'b':1.5,'c':'\\n'},{'c':1}],'7':true,'m':{'1':2}}";
        var (record, offset) = (RecordOf(Json), 5_000);
        var appender = await WriteAsync([.. Enumerable.Repeat(Json, offset)]);

        Assert.Equal(0, Allocations.OfSteadyState(() => Assert.True(Append())));

        bool Append() => appender.TryAppend(0, 0, record.View with { Offset = offset++ });
    }

    private Task<TableAppender> WriteAsync(params string[] values) => _table.WriteAsync(values);
}
