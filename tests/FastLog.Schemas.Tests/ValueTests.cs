using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

/// <summary>A value is stored as it was meant, or refused.</summary>
public sealed class ValueTests
{
    private const string Money = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private const string Big = "{'type':'bytes','logicalType':'big-decimal'}";

    private static readonly ParsedSchema Event = Proto("""
        import 'google/protobuf/any.proto'; import 'google/protobuf/duration.proto';
        import 'google/protobuf/descriptor.proto';
        message A { optional google.protobuf.Any v = 1; optional google.protobuf.Duration d = 2; optional E e = 3; }
        enum E { ONE = 1; }
        """);

    [Theory]
    [InlineData(Money, "'19.99'", "0407CF")]
    [InlineData(Money, "'12'", "0404B0")]
    [InlineData(Big, "'19.99'", "080407CF04")]
    [InlineData("['double'," + Money + "]", "19.99", "020407CF")]
    [InlineData("['double','string']", "'NaN'", "02064E614E")]
    [InlineData("'bytes'", "'ab'", "046162")]
    [InlineData("'float'", "'NaN'", "0000C07F")]
    [InlineData(
        "{'type':'fixed','name':'U','size':16,'logicalType':'uuid'}",
        "'00112233-4455-6677-8899-aabbccddeeff'",
        "00112233445566778899AABBCCDDEEFF")]
    public void An_Avro_field_gets_the_value_that_was_meant(string type, string json, string hex)
    {
        var bytes = Field(type).FromJson(Json($"{{'f':{json}}}"));
        Assert.Equal(hex, Convert.ToHexString(bytes));
        Assert.Equal(bytes, Field(type).FromJson(Field(type).ToJson(bytes)));
    }

    [Theory]
    [InlineData(Money, "'1,5'")]
    [InlineData(Money, "''")]
    [InlineData(Money, "'1.999'")]
    [InlineData(Money, "'100'")]
    [InlineData(Big, "'abc'")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':2000}", "'12'")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "'7'")]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "86400000")]
    [InlineData("{'type':'long','logicalType':'time-micros'}", "-1")]
    [InlineData("{'type':'fixed','name':'D','size':12,'logicalType':'duration'}", "'P1Y2M3DT4H5S'")]
    public void A_value_that_its_logical_type_lacks_is_refused(string type, string json) =>
        Assert.StartsWith("R.f: ", Refusal(() => Field(type).FromJson(Json($"{{'f':{json}}}"))));

    [Fact]
    public void The_default_of_a_decimal_is_its_bytes() =>
        Assert.Equal([2, 0x31], Field(Money + ",'default':'1'").FromJson("{}"));

    [Fact]
    public void A_time_is_not_rewritten_in_another_unit() => Assert.Contains("another time", Refusal(() =>
        Field("{'type':'long','logicalType':'timestamp-micros'}")
            .FromRecord(Field("{'type':'long','logicalType':'timestamp-millis'}"), new byte[] { 2 })));

    [Fact]
    public void A_length_of_an_earlier_release_is_dropped_only_where_it_cannot_be_data()
    {
        Assert.Equal("19.99", Sample.Avro(Money).ToJson(new byte[] { 4, 0x07, 0xCF }));
        Assert.Equal("5.13", Sample.Avro(Money).ToJson(new byte[] { 2, 1 }));
        Assert.Equal(Json("'\\u0002a'"), Sample.Avro("'bytes'").ToJson(new byte[] { 2, 0x61 }));
    }

    [Theory]
    [InlineData("{'f':'é',}", "it is not JSON: unexpected } at column 10, after {'f':'é',")]
    [InlineData("{'f':", "it is not JSON: it ends too early at column 6, after {'f':")]
    [InlineData("{'f':'a','f':'b'}", "f: it is given twice")]
    [InlineData(@"{'f':'\ud800'}", @"f: '\ud800' has half of a surrogate pair")]
    public void Bad_JSON_is_refused_with_its_place(string json, string message) =>
        Assert.Equal(Json(message), Refusal(() => Field("'string'").FromJson(Json(json))));

    [Theory]
    [InlineData("Duration','value':'3s'")]
    [InlineData("OneofDescriptorProto','name':'a'")]
    public void An_Any_has_the_JSON_that_Googles_library_gives_it(string rest)
    {
        var json = Json($"{{'@type':'type.googleapis.com/google.protobuf.{rest}}}");
        var types = TypeRegistry.FromMessages(Duration.Descriptor, OneofDescriptorProto.Descriptor);
        var bytes = new JsonParser(new(10, types)).Parse<Any>(json).ToByteArray();
        byte[] body = [0, 10, (byte)bytes.Length, .. bytes];
        Assert.Equal(body, Event.FromJson($"{{\"v\":{json}}}"));
        Assert.Equal($"{{\"v\":{json}}}", Event.ToJson(body));
    }

    [Theory]
    [InlineData("{'v':{'type_url':'x/Unknown','value':'CAE='}}")]
    [InlineData("{'v':{'type_url':'x/A','value':'/w=='}}")]
    public void An_Any_that_cannot_be_unpacked_keeps_its_bytes(string json) =>
        Assert.Equal(Json(json), Event.ToJson(Event.FromJson(Json(json))));

    [Theory]
    [InlineData("{'v':{'@type':'x/Unknown'}}", "@type: x/Unknown is not")]
    [InlineData("{'d':'315576000001s'}", "A.d: expected")]
    [InlineData("{'e':2}", "A.e: expected")]
    public void A_value_that_Protobufs_readers_would_not_get_is_refused(string json, string start) =>
        Assert.StartsWith(start, Refusal(() => Event.FromJson(Json(json))));

    private static ParsedSchema Field(string type) => Sample.Avro(Record($"{{'name':'f','type':{type}}}"));
}
