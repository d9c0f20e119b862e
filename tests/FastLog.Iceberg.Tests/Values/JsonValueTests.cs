using System.Globalization;
using System.Text;
using FastLog.Iceberg.Values;
using FastLog.Testing;
using static FastLog.Iceberg.Tests.Values.DecodedTable;

namespace FastLog.Iceberg.Tests.Values;

public sealed class JsonValueTests(ITestOutputHelper output)
{
    private const string Integer = "{'type':'integer'}";
    private const string Number = "{'type':'number'}";
    private const string Text = "{'type':'string'}";
    private const string Open = "{'properties':{'a':{'type':'integer'}}}";
    private const string Closed = "{'properties':{'a':{'type':'integer'}},'additionalProperties':false}";
    private const string Prices = "{'properties':{'a':{'type':'number'},'b':{'type':'number'}}}";
    private const string Counts = "{'type':'object','additionalProperties':{'type':'integer'}}";

    [Theory]
    [InlineData(Integer, "-9223372036854775808", "{value: -9223372036854775808}")]
    [InlineData(Integer, "1.20e3", "{value: 1200}")]
    [InlineData(Number, "0.10000000000000001", "{value: 0.1}")]
    [InlineData(Number, "-0.0", "{value: -0}")]
    [InlineData(Number, "4.9E-324", "{value: 5E-324}")]
    [InlineData(Text, @"'\u00e9'", "{value: 'é'}")]
    [InlineData("{'enum':['a',null]}", "'a'", "{value: 'a'}")]
    [InlineData("{}", " [1e999, 'x'] ", "{value_json: '[1e999, 'x']'}")]
    [InlineData("{'type':'object'}", "{'a':1}", "{value_json: '{'a':1}'}")]
    [InlineData($"{{'type':'array','items':[{Integer}]}}", "[1,'x']", "{value_json: ['1', ''x'']}")]
    [InlineData(Counts, "{'a':1,'b':null}", "{value: {'a': 1, 'b': null}}")]
    [InlineData(Prices, "{'a':99999999999999.99,'b':0.5}", "{a: null, b: 0.5, _other: {'a': '99999999999999.99'}}")]
    [InlineData(Prices, "{'a':null,'b':2}", "{a: null, b: 2, _other: null}")]
    [InlineData(Open, "{}", "{a: null, _other: null}")]
    [InlineData(Open, @"{'x':[1],'\u0061':2,'':'y'}", "{a: 2, _other: {'x': '[1]', '': ''y''}}")]
    [InlineData($"{{'oneOf':[{{'type':'null'}},{Closed}]}}", "{'a':1}", "{a: 1}")]
    [InlineData($"{{'oneOf':[{Open},{Counts}]}}", "{'a':1}", "{value_json: '{'a':1}'}")]
    [InlineData($"{{'allOf':[{Open}],'properties':{{'b':{Text}}}}}", "{'b':'x'}", "{a: null, b: 'x', _other: null}")]
    [InlineData("{'properties':{'a':{'$ref':'#'}}}", "{'a':{'a':{}}}", "{a_json: '{'a':{}}', _other: null}")]
    [InlineData("{'properties':{'kafka':{}}}", "{'kafka':1}", "{value_kafka_json: '1', _other: null}")]
    public void A_value_is_stored_exactly(string schema, string json, string row) =>
        Assert.Equal(row, Decode(schema, json));

    [Theory]
    [InlineData(Integer, "9223372036854775808", "cannot hold exactly")]
    [InlineData(Integer, "1.5", "cannot hold exactly")]
    [InlineData(Integer, "1.00000000000000000000000000001", "cannot hold exactly")]
    [InlineData(Integer, "1e-400", "cannot hold exactly")]
    [InlineData(Number, "9007199254740993", "cannot hold exactly")]
    [InlineData(Number, "1e999", "cannot hold exactly")]
    [InlineData(Number, "1e-999", "cannot hold exactly")]
    [InlineData(Text, @"'\ud800'", "not valid Unicode")]
    [InlineData(Open, @"{'\ud800':1}", "not valid Unicode")]
    [InlineData(Open, "", "not JSON: it is empty")]
    [InlineData(Open, "{'a':1", "not JSON")]
    [InlineData(Open, "{} {}", "not JSON: it has several documents")]
    [InlineData(Open, "{'a':NaN}", "not JSON: it has NaN")]
    [InlineData(Open, "[]", "value is no object")]
    [InlineData(Open, "{'a':'1'}", "a is no integer")]
    [InlineData(Open, "{'a':1,'a':null}", "the property a twice")]
    [InlineData(Open, @"{'b':1,'\u0062':2}", "a key twice")]
    [InlineData(Closed, "{'b':1}", "the property b, which its schema forbids")]
    public void A_value_that_would_change_is_rejected(string schema, string json, string reason) =>
        Assert.Contains(reason, Decode(schema, json));

    [Theory]
    [InlineData("0.12345678901234567891")]
    [InlineData("33333333333333333333e-20")]
    [InlineData("99999999999999.99")]
    public void A_fraction_that_a_double_would_round_is_rejected_where_no_map_can_keep_it(string json) =>
        Assert.Contains("cannot hold exactly", Decode(Number, json));

    [Fact]
    public void Json_never_shares_a_column_with_plain_strings() => Assert.Equal(
        "{value: null, value_json: '1'}",
        new DecodedTable(Json(Text), Json("{'type':['string','integer']}")).Decode([.. "1"u8]));

    [Fact]
    public void A_schema_that_is_only_itself_is_refused() =>
        Assert.Contains("circular", ValueShape.Of(Json("{'anyOf':[{'$ref':'#'},{'$ref':'#'}]}")).Reason);

    [Theory]
    [InlineData("R")]
    [InlineData("G17")]
    [InlineData("E20")]
    public void Every_printed_double_is_read_back(string format)
    {
        var random = TestSeed.Begin(output);
        var numbers = Enumerable.Range(0, 2000).Select(_ => BitConverter.Int64BitsToDouble(random.NextInt64()));
        foreach (var number in numbers.Where(double.IsFinite))
        {
            var numeral = number.ToString(format, CultureInfo.InvariantCulture);
            Assert.Equal(number, JsonNumbers.ToDouble(Encoding.UTF8.GetBytes(numeral)));
        }
    }

    private static string Decode(string schema, string json) =>
        new DecodedTable(Json(schema)).Decode(Encoding.UTF8.GetBytes(Quoted(json)));
}
