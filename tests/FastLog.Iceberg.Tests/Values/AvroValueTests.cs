using FastLog.Iceberg.Values;
using static FastLog.Iceberg.Tests.Values.DecodedTable;

namespace FastLog.Iceberg.Tests.Values;

public sealed class AvroValueTests
{
    private const string Ints = "{'type':'array','items':'int'}";
    private const string Money = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private const string Node = "{'type':'record','name':'N','fields':[{'name':'next','type':['null','N']}]}";

    [Theory]
    [InlineData("int", "date", "01", "date", -1)]
    [InlineData("int", "time-millis", "02", "string", "'00:00:00.001000'")]
    [InlineData("long", "time-micros", "02", "string", "'00:00:00.000001'")]
    [InlineData("long", "time-micros", "FEFFBADD8305", "string", "'23:59:59.999999'")]
    [InlineData("long", "timestamp-millis", "01", "timestamptz", -1000)]
    [InlineData("long", "timestamp-micros", "02", "timestamptz", 1)]
    [InlineData("long", "local-timestamp-millis", "02", "timestamp", 1000)]
    [InlineData("long", "local-timestamp-micros", "02", "timestamp", 1)]
    [InlineData("long", "timestamp-nanos", "02", "long", 1)]
    [InlineData("long", "date", "02", "long", 1)]
    public void Times_keep_every_digit(string kind, string logical, string hex, string column, object stored)
    {
        var table = new DecodedTable(Avro($"{{'type':'{kind}','logicalType':'{logical}'}}"));

        Assert.Equal(column, table.Rows.Schema.Fields[0].Type.ToString());
        Assert.Equal($"{{value: {stored}}}", table.Decode(Bytes(hex)));
    }

    [Theory]
    [InlineData("'null'", "", "null")]
    [InlineData("'long'", "FFFFFFFFFFFFFFFFFF01", "-9223372036854775808")]
    [InlineData("'float'", "0000C07F", "NaN")]
    [InlineData("'bytes'", "02FF", "0x02FF")]
    [InlineData("['bytes','null']", "00 02FF", "0xFF")]
    [InlineData("['bytes','null']", "02", "null")]
    [InlineData("['int','null','string']", "04 0261", "{int: null, string: 'a'}")]
    [InlineData("['int',{'type':'record','name':'x.E','fields':[]}]", "02", "{int: null, E: {_present: true}}")]
    [InlineData("{'type':'fixed','name':'F','size':2}", "0102", "0x0102")]
    [InlineData("{'type':'enum','name':'E','symbols':['A','B']}", "02", "'B'")]
    [InlineData(Money, "FF38", "-200")]
    [InlineData(Money, "FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF38", "-200")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':40,'scale':2}", "FF38", "'-2.00'")]
    [InlineData("{'type':'bytes','logicalType':'big-decimal'}", "020F 02", "'1.5'")]
    [InlineData(Ints, "02 02 03 04 0406 00", "[1, 2, 3]")]
    [InlineData("{'type':'array','items':'null'}", "04 00", "[null, null]")]
    [InlineData($"{{'type':'array','items':{Node}}}", "04 020200 00 00", "[{next: 0x0200}, {next: null}]")]
    public void A_value_is_stored_exactly(string schema, string hex, string stored) =>
        Assert.Equal($"{{value: {stored}}}", new DecodedTable(Avro(schema)).Decode(Bytes(hex)));

    [Theory]
    [InlineData("'int'", "", "ends too early")]
    [InlineData("'int'", "02 00", "1 more bytes")]
    [InlineData("'int'", "8080808010", "out of range")]
    [InlineData("'long'", "FFFFFFFFFFFFFFFFFF02", "more than 64 bits")]
    [InlineData("'boolean'", "02", "out of range")]
    [InlineData("'string'", "01", "ends too early")]
    [InlineData("'string'", "02FF", "UTF-8")]
    [InlineData("['null','int']", "04", "out of range")]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "01", "out of range")]
    [InlineData("{'type':'long','logicalType':'timestamp-micros'}", "FEFFFFFFFFFFFFFFFF01", "years 1 to 9999")]
    [InlineData("{'type':'long','logicalType':'local-timestamp-millis'}", "FFFFFFFFFFFF7F", "years 1 to 9999")]
    [InlineData("{'type':'int','logicalType':'date'}", "FEFFFFFF0F", "years 1 to 9999")]
    [InlineData("{'type':'long','logicalType':'timestamp-millis'}", "FEFFFFFFFFFFFFFFFF01", "out of range")]
    [InlineData(Money, "2710", "digits")]
    [InlineData(Money, "0100000000000000000000000000000001", "no decimal")]
    [InlineData("{'type':'map','values':'int'}", "04 026102 026104 00", "a key twice")]
    [InlineData("{'type':'array','items':'null'}", "FFFFFFFFFFFFFFFFFF01 00", "more than 1000000 elements")]
    public void A_value_that_would_change_is_rejected(string schema, string hex, string reason) =>
        Assert.Contains(reason, new DecodedTable(Avro(schema)).Decode(Bytes(hex)));

    [Fact]
    public void Endless_recursion_is_rejected() =>
        Assert.Contains("levels deep", new DecodedTable(Avro(Node)).Decode([.. Enumerable.Repeat((byte)2, 100_000)]));

    [Fact]
    public void Old_and_new_values_find_a_renamed_and_widened_column()
    {
        var first = Avro(Record("R", "{'name':'a','type':'int'},{'name':'b','type':'null'}"));
        var second = Avro(Record("R", "{'name':'b','type':'string'},{'name':'c','type':'long','aliases':['a']}"));

        Assert.Equal("{c: 2, b: 'x'}", new DecodedTable(first, second).DecodeJson("{'b':'x','c':2}"));
        Assert.Equal("{c: 1, b: null}", new DecodedTable(first, second, first).DecodeJson("{'a':1,'b':null}"));
    }

    [Fact]
    public void No_name_or_alias_reaches_the_columns_of_the_envelope()
    {
        var schema = Avro(Record("R", "{'name':'kafka_key','type':'int','aliases':['kafka_partition']}"));

        var column = Assert.Single(ValueShape.Of(schema).Columns.Fields);

        Assert.Equal("value_kafka_key", column.Name);
        Assert.EndsWith(" value_kafka_partition", column.Doc);
    }

    [Fact]
    public void Names_that_engines_reserve_or_confuse_get_other_columns()
    {
        const string fields = "{'name':'_deleted','type':'int'},{'name':'e','type':'int'},{'name':'E','type':'int'}";
        var table = new DecodedTable(Avro(Record("R", $"{fields},{{'name':'n','type':{Record("N", fields)}}}")));

        Assert.Equal(
            "{value__deleted: 1, e: 2, E_3: 3, n: {_deleted: 4, e: 5, E_7: 6}}", table.Decode([2, 4, 6, 8, 10, 12]));
    }

    [Fact]
    public void A_schema_that_doubles_at_each_level_is_refused()
    {
        var schema = Enumerable.Range(1, 30).Aggregate(
            Record("R0", ""),
            (inner, n) => Record($"R{n}", $"{{'name':'a','type':{inner}}},{{'name':'b','type':'R{n - 1}'}}"));

        Assert.Contains("more than 1000 columns", ValueShape.Of(Avro(schema)).Reason);
    }

    [Fact]
    public void Nesting_is_limited()
    {
        var deepest = Enumerable.Range(1, Planner.NestingMax - 1).Aggregate("'int'", (inner, _) => ArrayOf(inner));

        Assert.Equal("{value: []}", new DecodedTable(Avro(deepest)).Decode([0]));
        Assert.Contains("more than 32 levels", ValueShape.Of(Avro(ArrayOf(deepest))).Reason);
    }

    private static string ArrayOf(string items) => $"{{'type':'array','items':{items}}}";

    private static string Record(string name, string fields) =>
        $"{{'type':'record','name':'{name}','fields':[{fields}]}}";
}
