using FastLog.Iceberg.Values;
using static FastLog.Iceberg.Tests.Values.DecodedTable;

namespace FastLog.Iceberg.Tests.Values;

public sealed class ProtobufValueTests
{
    private const string Pair = "message P { int32 x = 1; int32 y = 2; }";
    private const string Proto2 = "syntax = 'proto2';";
    private const string Edition = "edition = '2023';";

    [Theory]
    [InlineData("int32", "-2147483648", "-2147483648")]
    [InlineData("sint32", "-2147483648", "-2147483648")]
    [InlineData("sfixed32", "-1", "-1")]
    [InlineData("uint32", "4294967295", "4294967295")]
    [InlineData("fixed32", "4294967295", "4294967295")]
    [InlineData("sint64", "-9223372036854775808", "-9223372036854775808")]
    [InlineData("sfixed64", "-1", "-1")]
    [InlineData("uint64", "18446744073709551615", "18446744073709551615")]
    [InlineData("fixed64", "18446744073709551615", "18446744073709551615")]
    [InlineData("float", "1.5", "1.5")]
    [InlineData("bytes", "'/w=='", "0xFF")]
    [InlineData("google.protobuf.Int32Value", "0", "0")]
    [InlineData("google.protobuf.Int32Value", "null", "null")]
    [InlineData("google.protobuf.Timestamp", "'1969-12-31T23:59:59.000001002Z'", "{time: -999999, extra_nanos: 2}")]
    [InlineData("google.protobuf.Struct", "{'a':[1.5,null,true],'':{}}", "'{'a':[1.5,null,true],'':{}}'")]
    [InlineData("google.protobuf.Value", @"'é\n\\'", @"''é\u000a\\''")]
    public void A_value_is_stored_exactly(string type, string json, string stored) =>
        Assert.Equal($"{{a: {stored}}}", TableOf($"{type} a = 1;").DecodeJson($"{{'a':{json}}}"));

    [Theory]
    [InlineData("string a = 1; optional int32 b = 2; repeated bool c = 3;", "", "{a: '', b: null, c: []}")]
    [InlineData("int32 a = 1;", "0801 0802", "{a: 2}")]
    [InlineData("repeated int32 a = 1; bool b = 2;", "0801 1001 0A020203 0804", "{a: [1, 2, 3, 4], b: true}")]
    [InlineData($"P a = 1; {Pair}", "0A020801 0A021002", "{a: {x: 1, y: 2}}")]
    [InlineData($"repeated P a = 1; {Pair}", "0A020801 0A021002", "{a: [{x: 1, y: 0}, {x: 0, y: 2}]}")]
    [InlineData($"oneof o {{ P a = 1; bool b = 2; }} {Pair}", "0A020801 1001 0A021002", "{a: {x: 0, y: 2}, b: null}")]
    [InlineData("map<int32, string> a = 1;", "0A00 0A05 120178 0801", "{a: {0: '', 1: 'x'}}")]
    [InlineData("repeated E a = 1; enum E { NONE = 0; }", "0A020007", "{a: ['NONE', '7']}")]
    [InlineData("E a = 1; message E {}", "0A00", "{a: {_present: true}}")]
    [InlineData("M a = 1; int32 b = 2;", "0A021001 1003 0A020A00", "{a: 0x10010A00, b: 3}")]
    [InlineData("map<int32, M> a = 1;", "0A06 0801 12020A00", "{a: {1: 0x0A00}}")]
    public void Every_legal_encoding_is_read(string fields, string hex, string row) =>
        Assert.Equal(row, TableOf(fields).Decode([0, .. Bytes(hex)]));

    [Theory]
    [InlineData(Proto2, "optional int32 a = 1 [default = 5];", "", "{a: null}")]
    [InlineData(Proto2, "required int32 a = 1;", "", "a is required, but missing")]
    [InlineData(Proto2, "repeated group G = 1 { optional int32 x = 2; }", "0B10010C", "{g: [{x: 1}]}")]
    [InlineData(Proto2, "extensions 2; extend M { optional int32 e = 2; }", "1001", "{M_e: 1}")]
    [InlineData(Edition, "int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT];", "", "{a: null, b: 0}")]
    [InlineData($"{Edition} option features.field_presence = IMPLICIT;", "int32 a = 1;", "", "{a: 0}")]
    public void Other_syntaxes_keep_their_rules(string header, string fields, string hex, string outcome) =>
        Assert.Equal(outcome, new DecodedTable(Proto(fields, header)).Decode([0, .. Bytes(hex)]));

    [Theory]
    [InlineData("int32", "1001", "the field 2, which its schema of M lacks")]
    [InlineData("int32", "0A00", "not encoded as its type")]
    [InlineData("int32", "088080808010", "out of range")]
    [InlineData("int32", "00", "not Protobuf")]
    [InlineData("string", "0A01FF", "UTF-8")]
    [InlineData("repeated fixed32", "0A03010203 0A00", "ends too early")]
    [InlineData("map<int32, int32>", "0A00 0A020800", "a key twice")]
    [InlineData("google.protobuf.Timestamp", "0A07 08FFFFFFFFFF7F", "years 1 to 9999")]
    [InlineData("google.protobuf.Timestamp", "0A06 108094EBDC03", "out of range")]
    [InlineData("google.protobuf.Value", "0A09 11000000000000F87F", "JSON cannot express")]
    [InlineData("google.protobuf.Value", "0A03 1A01FF", "UTF-8")]
    public void A_value_that_would_change_is_rejected(string type, string hex, string reason) =>
        Assert.Contains(reason, TableOf($"{type} a = 1;").Decode([0, .. Bytes(hex)]));

    [Fact]
    public void Endless_groups_are_rejected() =>
        Assert.Contains("levels deep", TableOf("").Decode([0, .. Enumerable.Repeat((byte)0x0B, 100_000)]));

    [Fact]
    public void A_renamed_field_keeps_its_column() => Assert.Equal(
        "{c: 7, b: true}",
        new DecodedTable(Proto("int32 a = 2;"), Proto("bool b = 1; int64 c = 2;")).DecodeJson("{'b':true,'c':7}"));

    [Fact]
    public void The_message_indexes_may_be_in_the_header()
    {
        var table = TableOf("int32 a = 1;");

        Assert.Null(table.Add(Bytes("0801"), [1, .. Guid.AllBitsSet.ToByteArray(), 0]));
        Assert.Equal(["{a: 1}"], table.ShowRows());
    }

    [Fact]
    public void Fields_never_share_a_column() => Assert.Contains(
        "both be the column value_kafka_a",
        ValueShape.Of(Proto("int32 kafka_a = 1; int32 value_kafka_a = 2;")).Reason);

    private static DecodedTable TableOf(string fields)
    {
        string[] files = fields.Contains("google") ? ["struct", "timestamp", "wrappers"] : [];
        var imports = string.Concat(files.Select(file => $" import 'google/protobuf/{file}.proto';"));
        return new(Proto(fields, $"syntax = 'proto3';{imports}"));
    }
}
