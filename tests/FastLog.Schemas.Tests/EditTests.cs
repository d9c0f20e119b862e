using System.Text;
using System.Text.Json.Nodes;

namespace FastLog.Schemas.Tests;

/// <summary>An edit of a record's JSON changes the edited fields, and no byte of the others.</summary>
public sealed class EditTests
{
    private const string NaNWithPayload = "010000000000f8ff";

    // The item "a" has the field 9, which the schema lacks, and "b" has not. Both lines have it.
    private const string AnnAndBob = "002a050a016148012a030a0162";
    private const string TwoLines = "006a0708011201784801" + "6a0708021201794802";
    private const string TwoLinesInKg = "006a0b08011201781a026b674801" + "6a0b08021201791a026b674802";

    private const string Twins = "[{'type':'record','name':'A','fields':[{'name':'n','type':['int','long']},"
        + "{'name':'t','type':'string'}]},{'type':'record','name':'B','fields':[{'name':'n','type':['int','long']},"
        + "{'name':'t','type':'string'}]}]";

    private static readonly ParsedSchema Avro = Sample.Avro(Sample.Record(
        "{'name':'note','type':'string'},{'name':'n','type':['null','int','long']},"
        + "{'name':'d','type':['null','float','double']},{'name':'s','type':['string','bytes']},"
        + "{'name':'e','type':['string',{'type':'enum','name':'E','symbols':['RED']}]},"
        + $"{{'name':'t','type':['long','double']}},{{'name':'twin','type':{Twins}}},"
        + "{'name':'list','type':{'type':'array','items':['int','long']}},"
        + "{'name':'map','type':{'type':'map','values':['int','long']}},"
        + "{'name':'real','type':'double'},{'name':'large','type':['double','long']}"));

    private static readonly ParsedSchema Proto = Sample.Proto3(
        "message M { string a = 1; int32 b = 2; Part one = 4; repeated Part many = 5; repeated int32 numbers = 6; "
        + "oneof choice { string x = 7; string y = 8; } map<string, Part> named = 10; double real = 11; "
        + "uint64 large = 12; repeated Line lines = 13; } message Part { string t = 1; } "
        + "message Line { int32 id = 1; string t = 2; string unit = 3; }");

    // For each field, ways to store it that encoding its JSON would not give, with a hole for a digit to edit.
    private static readonly Dictionary<string, Func<int, string>[][]> Spellings = new()
    {
        ["avro"] =
        [
            [digit => $"023{digit}"],
            [digit => $"04{2 * digit:x2}", digit => $"02{2 * digit:x2}"],
            [digit => $"02{Hex(BitConverter.GetBytes(digit + 0.5f))}", digit => $"04{DoubleOf(digit + 0.5)}"],
            [digit => $"0204ff3{digit}", digit => $"00023{digit}"],
            [_ => "0200", _ => "0006524544"],
            [digit => $"02{DoubleOf(digit)}", digit => $"00{2 * digit:x2}"],
            [digit => $"02020a023{digit}", digit => $"0002{2 * digit:x2}0261"],
            [digit => $"06020a02{2 * digit:x2}000a00"],
            [digit => $"040261020a026202{2 * digit:x2}00"],
            [_ => NaNWithPayload, _ => DoubleOf(-0.0), digit => DoubleOf(digit / 10.0)],
            [digit => $"02{0x80 + (2 * digit):x2}ffffffffffffffff01"],
        ],
        ["protobuf"] =
        [
            [_ => "00"],
            [digit => $"100{digit}", _ => "1000"],
            [_ => "1a03787878", _ => "f80105"],
            [digit => $"0a013{digit}"],
            [digit => $"220548070a013{digit}"],
            [digit => $"2a050a016148012a050a013{digit}4802"],
            [_ => "30013002", digit => $"3202010{digit}"],
            [digit => $"42013{digit}"],
            [digit => $"520a12050a013{digit}48010a016152030a0162"],
            [_ => $"59{NaNWithPayload}", _ => $"59{DoubleOf(-0.0)}", digit => $"59{DoubleOf(digit / 10.0)}"],
            [digit => $"608{digit}ffffffffffffffff01"],
        ],
        ["json"] =
        [
            [_ => Utf8(" {\r\n"), _ => Utf8("{")],
            [digit => Utf8($"'n' :\t{digit},"), digit => Utf8($"'n':{digit}.50e0 ,")],
            [_ => Utf8("'city':'K\\u00f6ln',\r\n"), digit => Utf8($"'city': 'Köln {digit}',")],
            [digit => Utf8($"'deep': [ 12345678901234567890.0, {{ 'a' : {digit}, 'b':'\\/' }} ]")],
            [_ => Utf8("}\r\n"), _ => Utf8(" }")],
        ],
    };

    [Theory]
    [InlineData("avro")]
    [InlineData("protobuf")]
    [InlineData("json")]
    public void Editing_one_field_leaves_all_others_as_they_are_stored(string format)
    {
        var schema = format switch { "avro" => Avro, "protobuf" => Proto, _ => Sample.JsonSchema("{}") };
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var fields = Array.ConvertAll(Spellings[format], ways => ways[random.Next(ways.Length)]);
            var digits = Array.ConvertAll(fields, _ => random.Next(1, 10));
            var before = Stored();
            var edited = random.Next(fields.Length);
            digits[edited] = (digits[edited] % 9) + 1;
            var after = Stored();

            Assert.Equal((seed, Hex(after)), (seed, Hex(schema.FromEditedJson(before, schema.ToJson(after)))));

            byte[] Stored() => Convert.FromHexString(string.Concat(fields.Select((field, at) => field(digits[at]))));
        }
    }

    [Theory]
    [InlineData("['null','int','long']", "040a", "null", "00")]
    [InlineData("['int','long']", "000a", "4294967296", "028080808020")]
    [InlineData("['float','double']", "000000803f", "1234567.891", "02759318e487d63241")]
    [InlineData(Twins, "02020a0261", "{'A':{'n':5,'t':'a'}}", "00000a0261")]
    [InlineData(Twins, "02020a0261", "{'B':{'n':5,'t':'b'}}", "02020a0262")]
    [InlineData("{'type':'array','items':['int','long']}", "060002000a020a00", "[5,5]", "04000a020a00")]
    [InlineData("{'type':'array','items':['int','long']}", "0308020a000200", "[1,5,7]", "060002020a000e00")]
    [InlineData("{'type':'array','items':'int'}", "020200", "[]", "00")]
    public void An_Avro_value_leaves_its_branch_only_when_it_must(string type, string before, string json, string after)
        => Assert.Equal(after, Hex(Sample.Avro(type).FromEditedJson(Convert.FromHexString(before), Sample.Json(json))));

    [Theory]
    [InlineData("000a016110051a03787878", "{'a':'b','b':5}", "000a016210051a03787878")]
    [InlineData("000a01611a0178", "{'b':5}", "001a01781005")]
    [InlineData("003a0161420162", "{}", "00")]
    [InlineData("02020a01614807", "{'t':'b'}", "02020a01624807")]
    [InlineData(AnnAndBob, "{'many':[{'t':'b'}]}", "002a030a0162")]
    [InlineData(AnnAndBob, "{'many':[{'t':'c'},{'t':'b'},{'t':'a'}]}", "002a030a01632a030a01622a050a01614801")]
    [InlineData(AnnAndBob, "{'many':[{'t':'c'},{'t':'a'}]}", "002a030a01632a050a01614801")]
    [InlineData("002a030a01612a030a0162", "{'many':[{'t':'b'},{'t':'c'}]}", "002a030a01622a030a0163")]
    [InlineData(
        TwoLines, "{'lines':[{'id':1,'t':'z'},{'id':2,'t':'z'}]}", "006a07080112017a4801" + "6a07080212017a4802")]
    [InlineData(
        "00520a0a016112050a01784801" + "520a0a016212050a01794802",
        "{'named':{'b':{'t':'1'},'a':{'t':'2'}}}",
        "00520a0a016212050a01314802" + "520a0a016112050a01324801")]
    [InlineData(
        TwoLinesInKg,
        "{'lines':[{'id':1,'t':'x','unit':'kg'},{'id':2,'t':'z','unit':'kg'}]}",
        "006a0b08011201781a026b674801" + "6a0b080212017a1a026b674802")]
    public void Protobuf_keeps_the_fields_that_its_schema_lacks(string before, string json, string after) =>
        Assert.Equal(after, Hex(Proto.FromEditedJson(Convert.FromHexString(before), Sample.Json(json))));

    [Theory]
    [InlineData(AnnAndBob, "{'many':[{'t':'b'},{'t':'c'}]}")]
    [InlineData(AnnAndBob, "{'many':[{'t':'bb'},{'t':'c'}]}")]
    [InlineData(AnnAndBob, "{'many':[{'t':'aa'}]}")]
    [InlineData("002a050a016148012a030a0161", "{'many':[{'t':'a'}]}")]
    [InlineData(TwoLines, "{'lines':[{'id':3,'t':'z'},{'id':2,'t':'y'}]}")]
    [InlineData(TwoLines, "{'lines':[{'id':2,'t':'x'},{'id':3,'t':'y'}]}")]
    [InlineData(TwoLines, "{'lines':[{'id':2,'t':'y'},{'id':3,'t':'x'}]}")]
    [InlineData(TwoLinesInKg, "{'lines':[{'id':1,'t':'x','unit':'kg'},{'id':3,'t':'z','unit':'kg'}]}")]
    [InlineData("00520a0a016112050a01784801", "{'named':{'b':{'t':'y'}}}")]
    public void Fields_that_the_schema_lacks_go_to_no_item_by_a_guess(string before, string json) => Assert.Contains(
        "unclear which edited item they belong to",
        Sample.Refusal(() => Proto.FromEditedJson(Convert.FromHexString(before), Sample.Json(json))));

    [Theory]
    [InlineData("{\r\n 'a': '\\u00f6'\r\n}", "{'a':'ö','b':1}", "{\r\n 'a': '\\u00f6',\r\n 'b':1\r\n}")]
    [InlineData("{'a': 1, 'b': [ '\\/' ], 'c' : 3 }", "{'b':['/'],'c':4}", "{'b': [ '\\/' ], 'c' : 4 }")]
    [InlineData("{ 'a': { 'x': ',' } }", "{'b':{'x':','}}", "{ 'b':{ 'x': ',' } }")]
    [InlineData("[ '\\/', { 'a': 1 } ]", "[0,'/',{'a':1}]", "[ 0, '\\/', { 'a': 1 } ]")]
    [InlineData("{ 'a': [ 1 ], 'b': [ ], 'c': [ 1 ] }", "{'a':[],'b':[1],'c':2}", "{ 'a': [], 'b': [1], 'c': 2 }")]
    public void JSON_keeps_its_other_members_when_one_is_added_or_removed(string before, string json, string after)
    {
        var stored = Encoding.UTF8.GetBytes(Sample.Json(before));

        var edited = Sample.JsonSchema("{}").FromEditedJson(stored, Sample.Json(json));

        Assert.Equal(Sample.Json(after), Encoding.UTF8.GetString(edited));
    }

    [Theory]
    [InlineData("n", "five", "R.n: expected")]
    [InlineData("nte", "a", "R.nte: record R has no such field")]
    public void An_edit_that_does_not_fit_names_its_field(string field, string value, string reason)
    {
        var stored = Convert.FromHexString(string.Concat(Spellings["avro"].Select(ways => ways[0](1))));
        var json = JsonNode.Parse(Avro.ToJson(stored))!;
        json[field] = value;

        Assert.Contains(reason, Sample.Refusal(() => Avro.FromEditedJson(stored, json.ToJsonString())));
    }

    private static string Hex(byte[] bytes) => Convert.ToHexStringLower(bytes);

    private static string DoubleOf(double number) => Hex(BitConverter.GetBytes(number));

    private static string Utf8(string json) => Hex(Encoding.UTF8.GetBytes(Sample.Json(json)));
}
