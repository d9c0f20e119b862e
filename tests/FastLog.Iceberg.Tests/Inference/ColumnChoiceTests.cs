using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Inference;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Writing;
using FastLog.Iceberg.Values;
using static FastLog.Iceberg.Tests.Inference.JsonTable;

namespace FastLog.Iceberg.Tests.Inference;

public sealed class ColumnChoiceTests : IDisposable
{
    private readonly JsonTable _table = new();

    public void Dispose() => _table.Dispose();

    [Theory]
    [InlineData("2 1.5 3", "a: double")]
    [InlineData("2 3.0", "a: double")]
    [InlineData("1 9007199254740993", "a: long")]
    [InlineData("1 18446744073709551615 9007199254740993", "a: decimal(38, 0)")]
    [InlineData("1.5 9007199254740993 9007199254740995", "a: long, a_double: double")]
    [InlineData("1.5 2.5 1152921504606847000", "a: double, a_long: long")]
    [InlineData("1776 'Up' 'Cars' null", "a: string, a_long: long")]
    [InlineData("[] [1] [2,2.5]", "a: list<double>")]
    [InlineData("[[1]] [1] [2]", "a: list<long>, a_list: list<list<long>>")]
    [InlineData("{} {'b':null} {'b':1} {'b':0.5} true", "a: struct<b: double>, a_boolean: boolean")]
    [InlineData("[1,'x'] 1e999", "")]
    public async Task The_order_of_the_sampled_values_does_not_decide_their_columns(string values, string columns)
    {
        using var reversed = new JsonTable();
        var records = Array.ConvertAll(values.Split(' '), value => $"{{'a':{value}}}");

        await _table.WriteAsync(records);
        await reversed.WriteAsync([.. Enumerable.Reverse(records)]);

        Assert.Equal((columns, columns), (_table.Columns(), reversed.Columns()));
    }

    [Fact]
    public async Task A_field_at_the_end_of_a_sample_waits_for_a_sample_of_its_own()
    {
        const int Last = JsonSample.RecordsMax - 1;

        await _table.WriteAsync([.. Many(Last, _ => "{'a':1}"), "{'late':2}", "{'late':2.5}"]);

        Assert.Equal("a: long, late: double", _table.Columns());
    }

    [Theory]
    [InlineData("1", "1.5", "a_double: 1.5")]
    [InlineData("1", "'1'", "a_string: '1'")]
    [InlineData("1", "9223372036854775808", "a_decimal: 9223372036854775808")]
    [InlineData("1.5", "9007199254740993", "a_long: 9007199254740993")]
    [InlineData("'x'", "{'b': 1}", "a_struct: {b: 1}")]
    [InlineData("[1]", "[1, 2.5]", "a_list: [1, 2.5]")]
    [InlineData("{'b':1}", "[{'b':1}]", "a_list: [{b: 1}]")]
    [InlineData("{'7':1}", "{'8':0.5}", "a_map: {'8': 0.5}")]
    [InlineData("{'7':1}", "{'b':1,'c':true}", "a_struct: {b: 1, c: true}")]
    public async Task A_later_misfit_gets_a_second_column_and_stays_text_too(string first, string later, string second)
    {
        await _table.WriteAsync($"{{'in':{{'a':{first}}}}}");
        await _table.WriteAsync($"{{'in':{{'a':{later}}}}}");
        await _table.WriteAsync($"{{'in':{{'a':{later}}}}}", $"{{'in':{{'a':{first}}}}}");

        var (rows, misfit) = (await _table.Lake.ShowAsync(), $"{{in: {{_other: {{'a': '{later}'}}, {second}}}}}");
        Assert.Equal([rows[0], misfit, misfit, rows[0]], rows);
        Assert.Equal(3, _table.Main.Schemas.Count);
    }

    [Fact]
    public async Task A_second_column_names_its_field_so_that_no_release_takes_it_for_another_property()
    {
        await _table.WriteAsync("{'price':1}");
        await _table.WriteAsync("{'price':1.5}");
        await _table.WriteAsync("{'price':2.0,'price_double':2.5}");

        Assert.Equal("price", ColumnAliases.SourceName(_table.Main.Schema.Find("price_double")!));
        Assert.Equal("{price: 2, price_double_17: 2.5}", (await _table.Lake.ShowAsync())[2]);
    }

    [Theory]
    [InlineData("SKU-1001")]
    [InlineData("cus_NffrFeUfNV2Hib")]
    [InlineData("ann@example.org")]
    [InlineData("/index.html")]
    [InlineData("2026-01-31")]
    public async Task One_name_that_is_plainly_data_makes_a_map(string name)
    {
        await _table.WriteAsync($"{{'items':{{'{name}':{{'qty':1}}}}}}");
        await _table.WriteAsync("{'items':{'any':{'qty':2,'cents':3},'none':null}}", "{'items':{'x':1,'x':2}}");

        var rows = await _table.Lake.ShowAsync();
        Assert.StartsWith("items: map<string, struct<qty: long, cents: long>>", _table.Columns());
        Assert.Equal($"{{items: {{'{name}': {{qty: 1}}}}}}", rows[0]);
        Assert.Equal("{items: {'any': {qty: 2, cents: 3}, 'none': null}}", rows[1]);
        Assert.Equal("{_other: {'items': '{'x':1,'x':2}'}}", rows[2]);
    }

    [Theory]
    [InlineData("{'sha256':'x','ipV4AddressList':'y','address1':'z'}")]
    [InlineData("{'+1':1,'-1':0,'heart':2}")]
    [InlineData("{'status_200':1,'status_404':'x'}")]
    public async Task The_names_of_fields_make_a_struct(string value)
    {
        await _table.WriteAsync(Many(100, _ => $"{{'a':{value}}}"));

        Assert.StartsWith("a: struct<", _table.Columns());
    }

    [Fact]
    public async Task Many_rare_names_make_a_map_unless_the_others_are_there_as_null()
    {
        await _table.WriteAsync(Many(40, at =>
            $"{{'scores':{{'u{at}':{at}}},'wide':{ObjectOf(40, one => $"'u{one}':{(one == at ? "1" : "null")}")}}}"));

        Assert.StartsWith("scores: map<string, long>, wide: struct<u0: long, u1: long", _table.Columns());
    }

    [Fact]
    public async Task Carts_with_ever_new_articles_leave_room_for_a_later_field()
    {
        await _table.WriteAsync(
            Many(200, id => $"{{'id':{id},'items':{{'SKU-{1000 + id}':{{'qty':1,'cents':250}}}}}}"));
        await _table.WriteAsync("{'id':200,'country':'NL'}");

        Assert.Equal("id: long, items: map<string, struct<qty: long, cents: long>>, country: string", _table.Columns());
    }

    [Fact]
    public async Task A_struct_whose_names_turn_out_to_be_data_gets_a_map_beside_it_and_stops_growing()
    {
        await _table.WriteAsync("{'by':{'ann':1}}");
        await _table.WriteAsync(Many(40, at => $"{{'by':{{'u{at}':{at}}}}}"));
        await _table.WriteAsync("{'by':{'ann':4}}", "{'by':{'ann':2,'bob':3}}");

        Assert.Equal("by: struct<ann: long>, by_map: map<string, long>", _table.Columns());
        Assert.Equal(
            "{by: {_other: {'bob': '3'}, ann: 2}, by_map: {'ann': 2, 'bob': 3}}", (await _table.Lake.ShowAsync())[^1]);
        Assert.StartsWith("41 value(s) did not fit the column by: query by_map", Assert.Single(_table.MisfitTexts));
    }

    [Fact]
    public async Task Names_that_come_one_in_a_sample_turn_out_to_be_data_too()
    {
        foreach (var record in Many(20, at => $"{{'by':{{'u{at}':1}}}}"))
        {
            await _table.WriteAsync(record);
        }

        Assert.EndsWith("u14: long>, by_map: map<string, long>", _table.Columns());
    }

    [Fact]
    public async Task A_full_struct_gets_a_map_for_further_names()
    {
        await _table.WriteAsync($"{{'by':{ObjectOf(ColumnRoom.NestedWidthMax, at => $"'u{at}':1")}}}");
        await _table.WriteAsync("{'by':{'u0':1,'ann':2}}");

        Assert.EndsWith("u299: long>, by_map: map<string, long>", _table.Columns());
    }

    [Fact]
    public async Task One_plain_name_among_many_ids_makes_no_struct()
    {
        await _table.WriteAsync(["{'by':{'default':1}}", .. Many(100, at => $"{{'by':{{'{at:x32}':1}}}}")]);

        Assert.Equal("by: map<string, long>", _table.Columns());
    }

    [Fact]
    public async Task Objects_that_each_have_one_odd_value_get_no_map_that_would_hold_none()
    {
        var items = ObjectOf(20, at => at == 0 ? "'currency':'EUR'" : $"'SKU-{1000 + at}':1");

        await _table.WriteAsync(Many(3, _ => $"{{'items':{items}}}"));

        Assert.StartsWith("items: struct<currency: string, SKU_1001: long", _table.Columns());
        Assert.Empty(_table.MisfitTexts);
    }

    [Fact]
    public async Task One_large_map_neither_fills_the_sample_nor_hides_the_fields_after_it()
    {
        var map = ObjectOf(1_500, at => $"'u{at}':{ObjectOf(6, field => $"'f{field}':1")}");

        await _table.WriteAsync($"{{'by':{map},'meta':{{'a':1}}}}", "{'meta':{'a':1.5}}");

        Assert.StartsWith("by: map<string, struct<f0: long", _table.Columns());
        Assert.EndsWith("meta: struct<a: double>", _table.Columns());
    }

    [Fact]
    public async Task A_field_that_a_sample_had_no_room_for_gets_its_column_from_a_smaller_record()
    {
        var maps = ObjectOf(110, one => $"'SKU-{1000 + one}':{ObjectOf(110, at => $"'SKU-{1000 + at}':1")}");

        await _table.WriteAsync($"{{'by':{maps},'meta':{{'a':1}}}}", "{'meta':{'a':2}}");

        Assert.Equal("{meta: {a: 2}}", (await _table.Lake.ShowAsync())[^1]);
    }

    [Fact]
    public async Task Ids_at_the_top_leave_room_for_a_later_field_and_stay_out_of_reports()
    {
        await _table.WriteAsync(Many(Planner.ColumnsMax, at => $"{{'SKU-{1000 + at}':1}}"));
        await _table.WriteAsync("{'ann@example.org':1,'country':'NL'}");

        Assert.EndsWith("SKU_1199: long, country: string", _table.Columns());
        Assert.Equal(
            ["801 row(s) have fields for which no more columns were allowed: query their JSON text, as in _other"],
            _table.MisfitTexts);
    }

    [Fact]
    public async Task Fields_near_the_top_come_first_in_one_sample_and_have_room_after_it()
    {
        var inner = ObjectOf(30, at => $"'f{at}':1");
        var deep = ObjectOf(60, at => $"'o{at}':{inner}");

        await _table.WriteAsync($"{{'deep':{deep},'last':{{'a':1}}}}");
        await _table.WriteAsync("{'country':'NL','last':{'b':1},'deep':{'o0':{'f0':1,'more':1}}}");

        Assert.EndsWith("last: struct<a: long, b: long>, country: string", _table.Columns());
        Assert.DoesNotContain("more", _table.Columns());
        Assert.StartsWith("2 row(s) have fields for which no more columns", Assert.Single(_table.MisfitTexts));

        await _table.WriteAsync("{'deep':{'o0':{'f0':0.5}}}");
        Assert.Contains("f0_double: double", _table.Columns());
    }

    [Fact]
    public async Task The_last_columns_go_to_the_fields_with_the_most_values()
    {
        var rare = ObjectOf(Planner.ColumnsMax, at => $"'p{at}':1");

        await _table.WriteAsync(rare, "{'often':1}", "{'often':2}");

        Assert.Equal(Planner.ColumnsMax, _table.Main.Schema.AllFields.Count());
        Assert.Equal("{often: 2}", (await _table.Lake.ShowAsync())[^1]);
    }

    [Fact]
    public async Task A_value_that_no_column_can_help_asks_once_and_blocks_no_other_field()
    {
        var appender = await _table.WriteAsync("{'a':[[1],['x']]}");

        Assert.True(appender.TryAppend(0, 0, RecordOf("{'a':[[2],['y']]}").View with { Offset = 1 }));
        await TestLake.FeedAsync(appender, [RecordOf("{'b':1}")]);

        Assert.Equal("{b: 1}", (await _table.Lake.ShowAsync())[^1]);
    }

    [Fact]
    public async Task Keys_and_values_are_sampled_together()
    {
        var options = TestLake.Table with { Keys = ValueMode.Json, Values = ValueMode.Json };
        var appender = await _table.Lake.OpenAsync(options);
        TestRecord[] records = [RecordOf("{'a':1}"), RecordOf("{'a':1.5}")];

        await TestLake.FeedAsync(appender, records.Select(record => record with { Key = record.Value }));

        Assert.EndsWith("kafka_key_fields: {a: 1.5}, a: 1.5}", (await _table.Lake.ShowAsync())[^1]);
    }
}
