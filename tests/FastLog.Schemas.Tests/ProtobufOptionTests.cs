using Google.Protobuf;
using Google.Protobuf.Reflection;
using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

/// <summary>A descriptor has all that its text says, and all spellings of a file have one fingerprint.</summary>
public sealed class ProtobufOptionTests
{
    private const string Meta = "import 'confluent/meta.proto';";

    private const string Declared = """
        package p; import 'google/protobuf/descriptor.proto';
        enum E { A = 0; B = 1; }
        message O { sint32 n = 1; double d = 2; E e = 3; bytes b = 4; repeated O more = 5; bool on = 6; }
        extend google.protobuf.FieldOptions { O o = 1000; int32 hint = 1001 [retention = RETENTION_SOURCE]; }
        """;

    [Theory]
    [InlineData(Meta, "(confluent.field_meta) = { tags: 'PII' }")]
    [InlineData(Meta, "(confluent.field_meta).tags = 'PII'")]
    [InlineData(Meta, @"(.confluent.field_meta) = { tags: ['P' '\x49\111']; }")]
    [InlineData(Meta, "(confluent.field_meta) = { typo: 1, tags: 'PII' }, (undeclared) = 1")]
    [InlineData("", "(confluent.field_meta).tags = 'PII'")]
    public void A_tag_reaches_the_descriptor(string import, string option) =>
        Assert.Equal([0x82, 0x44, 5, 0x1A, 3, .. "PII"u8], OptionsOf(import, option));

    [Theory]
    [InlineData("(o).n = -0x10", "C23E02081F")]
    [InlineData("(p.o) = { n: 010 e: B on: true }", "C23E06081018013001")]
    [InlineData("(o).d = -inf", "C23E0911000000000000F0FF")]
    [InlineData(@"(o).b = '\377\n'", "C23E042202FF0A")]
    [InlineData("(o) = { more { n: 1 } more: < n: 2 > more: [{}] }", "C23E0A2A0208022A0208042A00")]
    public void An_option_is_written_by_its_declaration(string option, string hex) =>
        Assert.Equal(hex, Convert.ToHexString(OptionsOf(Declared, option)));

    [Theory]
    [InlineData("File", "option (x) = 7;")]
    [InlineData("Message", "message M { message N { option (x) = 7; } }")]
    [InlineData("Field", "message M { map<int32, M> m = 1 [(x) = 7]; }")]
    [InlineData("Oneof", "message M { oneof o { option (x) = 7; M m = 1; } }")]
    [InlineData("ExtensionRange", "message M { extensions 1 to 5 [(x) = 7]; }")]
    [InlineData("Message", "message M { option (x) = 7; extensions 2, 4 to 6, 9; }")]
    [InlineData("Enum", "enum E { option (x) = 7; A = 0; }")]
    [InlineData("EnumValue", "enum E { A = 0 [(x) = 7]; }")]
    [InlineData("Service", "service S { option (x) = 7; }")]
    [InlineData("Method", "message M {} service S { rpc R (M) returns (M) { option (x) = 7; } }")]
    public void An_option_in_any_place_comes_back_from_the_descriptor(string place, string text)
    {
        var schema = Proto("import 'google/protobuf/descriptor.proto';"
            + $"extend google.protobuf.{place}Options {{ optional int32 x = 5000; }} {text}");
        var back = Proto(schema.Format("serialized"));
        Assert.Contains("(x) = 7", back.Canonical);
        Assert.Equal(schema.Fingerprint, back.Fingerprint);
    }

    [Theory]
    [InlineData(
        true,
        "map<string, int64> items = 1;",
        "repeated .p.M.ItemsEntry items = 1;"
            + "message ItemsEntry { option map_entry = true; string key = 1; int64 value = 2; }")]
    [InlineData(true, "enum F { NONE = 0; ALL = 0xFF; }", "enum F { NONE = 0; ALL = 255; }")]
    [InlineData(true, "M m = 1 [(o) = { n: 1 e: B }];", "M m = 1 [(p.o).e = B, (o).n = 1, json_name = 'm'];")]
    [InlineData(true, "reserved 5, 3; M b = 2; M a = 1;", "M a = 1; M b = 2; reserved 3; reserved 5 to 5;")]
    [InlineData(true, "oneof x { M a = 1; } oneof y { M b = 2; }", "oneof y { M b = 2; } oneof x { M a = 1; }")]
    [InlineData(false, "oneof x { M a = 1; } oneof y { M b = 2; }", "oneof y { M a = 1; } oneof x { M b = 2; }")]
    [InlineData(false, "message X {} message Y {}", "message Y {} message X {}")]
    [InlineData(false, "M m = 1 [(o).n = 1];", "M m = 1 [(o).n = 2];")]
    [InlineData(false, "M m = 1 [(undeclared) = 1];", "M m = 1 [(undeclared) = 2];")]
    [InlineData(false, "int32 n = 1;", "optional int32 n = 1;")]
    public void Only_spellings_of_one_file_share_a_fingerprint(bool isSame, string one, string other) =>
        Assert.Equal(isSame, FingerprintOf(one).Whole == FingerprintOf(other).Whole);

    [Fact]
    public void The_options_of_a_group_stay_in_the_text() =>
        Assert.Contains("[(x) = 7]", Proto("message M { optional group G = 1 [(x) = 7] {} }").Canonical);

    [Fact]
    public void Generated_code_lacks_the_options_that_are_only_for_the_source()
    {
        var (source, generated) = (FingerprintOf("M m = 1 [(hint) = 1];"), FingerprintOf("M m = 1;"));
        Assert.Equal(generated.Whole, source.Compiled);
        Assert.NotEqual(generated.Whole, source.Whole);
    }

    [Theory]
    [InlineData("confluent/type/variant", "confluent.type.Variant")]
    [InlineData("confluent/types/decimal", "confluent.type.Decimal")]
    [InlineData("google/type/decimal", "google.type.Decimal")]
    [InlineData("google/type/interval", "google.type.Interval")]
    [InlineData("google/type/phone_number", "google.type.PhoneNumber")]
    public void A_built_in_file_needs_no_reference_and_can_be_passed_on(string path, string message) =>
        Assert.Equal(message, Proto3($"import public '{path}.proto';").Name);

    private static SchemaFingerprint FingerprintOf(string body) =>
        Proto3($"{Declared} message M {{ {body} }}").Fingerprint;

    private static byte[] OptionsOf(string head, string option) => FileDescriptorProto.Parser
        .ParseFrom(ByteString.FromBase64(
            Proto3($"{head} message M {{ string s = 1 [{option}]; }}").Format("serialized")))
        .MessageType[^1].Field[0].Options.ToByteArray();
}
