using System.Text;
using FastLog.Testing;
using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

/// <summary>A schema or a record that would take all stack, memory or time is refused.</summary>
[Trait("Speed", "Slow")]
public sealed class LimitTests(ITestOutputHelper output)
{
    [Fact]
    public void Deep_or_long_schemas_are_refused()
    {
        Refusal(() => Sample.Avro(Repeat("{'type':'array','items':", 20_000) + "'int'" + Repeat("}", 20_000)));
        Refusal(() => JsonSchema(Repeat("{'not':", 20_000) + "{}" + Repeat("}", 20_000)));
        TooLarge(() => Proto3(Repeat("message A {", 9000) + Repeat("}", 9000)));
        TooLarge(() => Proto3("option (a) = " + Repeat("{ a ", 9000) + Repeat("}", 9000) + ";"));
        TooLarge(() => Sample.Avro(Repeat(" ", SchemaLimits.TextCharsMax) + "'int'"));
        Refusal(() => Proto(Repeat("message A { optional group ; }", 9000)));
    }

    [Fact]
    public void An_Avro_schema_may_be_deeper_than_Apaches_parser_goes() =>
        Assert.Equal(
            "[]", Sample.Avro(Repeat("{'type':'array','items':", 90) + "'int'" + Repeat("}", 90)).ToJson(new byte[1]));

    [Fact]
    public void The_nesting_limit_counts_types_and_not_brackets()
    {
        static string Records(int count) => Enumerable.Range(0, count).Aggregate(
            "'int'", (inner, i) => Record($"{{'name':'f','type':['null',{inner}]}}").Replace("'R'", $"'R{i}'"));
        static string Objects(int count) =>
            Repeat("{'properties':{'f':{'anyOf':[{'type':'null'},", count) + "{}" + Repeat("]}}}", count);
        var record = Json(Repeat("{'f':", 100) + "1" + Repeat("}", 100));
        var messages = Proto3(Repeat("message A {", 100) + Repeat("}", 100));

        Assert.All(
            [Sample.Avro(Records(100)), JsonSchema(Objects(100))],
            schema => Assert.Equal(record, schema.ToJson(schema.FromJson(record))));
        Assert.Equal(messages.Canonical, Proto(messages.Format("serialized")).Canonical);
        TooLarge(() => Sample.Avro(Records(101)));
        TooLarge(() => JsonSchema(Objects(101)));
    }

    [Fact]
    public void References_and_imports_may_form_a_cycle()
    {
        SchemaSource File(string name, string other) => new(
            SchemaType.Protobuf, $"import public \"{other}\"; message {name} {{}}", [new(other, other, 1)]);
        Assert.Equal(
            "A", ParsedSchema.Parse(File("A", "b"), wanted => File(wanted.Name.ToUpperInvariant() + "2", "b")).Name);
        TooLarge(() => ParsedSchema.Parse(File("A", "b"), wanted => File("B", wanted.Name + "x")));
    }

    [Fact]
    public void A_few_bytes_cannot_stand_for_a_huge_or_deep_record()
    {
        byte[] huge = [0xFE, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F];
        TooLarge(() => Sample.Avro("{'type':'array','items':'null'}").ToJson(huge));
        Assert.Contains("ends too early", Refusal(() => Sample.Avro("['bytes']").ToJson((byte[])[0, .. huge])));
        TooLarge(() => Sample.Avro(Record("{'name':'self','type':'R'}")).ToJson(new byte[1]));
        TooLarge(() => Proto3("message A {}").ToJson((byte[])[0, .. Enumerable.Repeat((byte)0x0B, 100_000)]));
    }

    [Fact]
    public void A_search_through_unions_ends()
    {
        var schema = Sample.Avro(
            "{'type':'record','name':'A','fields':[{'name':'n','type':['A',"
            + "{'type':'record','name':'B','fields':[{'name':'n','type':['A','B']}]}]}]}");
        TooLarge(() => schema.FromJson(Json(Repeat("{'n':", 60) + "1" + Repeat("}", 60))));
    }

    [Fact]
    public void Validation_ends_however_a_schema_refers_to_itself()
    {
        TooLarge(() => JsonSchema("{'anyOf':[{'$ref':'#'}]}").FromJson("1"));
        TooLarge(() => JsonSchema(Chain(60, next => $"{{'allOf':[{next},{next}]}}")).FromJson("1"));
        TooLarge(() => JsonSchema(Chain(5000, next => next)).FromJson("1"));
    }

    [Fact]
    public void A_chain_of_refs_may_be_as_long_as_the_limit_of_subschemas_allows()
    {
        Assert.Equal(SchemaType.Json, JsonSchema(Chain(SchemaLimits.PartsMax - 2, next => next)).Type);
        TooLarge(() => JsonSchema(Chain(SchemaLimits.PartsMax - 1, next => next)));
    }

    [Theory]
    [InlineData("{'pattern':'^(a+)+\\\\1$'}", "'TEXT'")]
    [InlineData("{'additionalProperties':false,'patternProperties':{'^(a+)+\\\\1$':{}}}", "{'TEXT':1}")]
    public void A_pattern_that_backtracks_is_stopped(string text, string record) =>
        TooLarge(() => JsonSchema(text).FromJson(Json(record).Replace("TEXT", Repeat("a", 80) + "!")));

    [Theory]
    [InlineData("(a?){2000000000}")]
    [InlineData("((((a?[(]?){99}){99,}){99}){99}")]
    [InlineData("(a?)\\\\1{2000000000}")]
    [InlineData("(?x)(a?) {2000000000}")]
    public void A_pattern_that_would_fill_the_memory_is_refused(string pattern) =>
        Assert.StartsWith("a pattern ", Refusal(() => JsonSchema($"{{'pattern':'{pattern}'}}")));

    [Fact]
    public void Ordinary_counts_in_a_pattern_are_taken() =>
        Assert.Equal(
            Json("'1.2.3.4'"),
            Encoding.UTF8.GetString(JsonSchema("{'pattern':'^([0-9]{1,3}[.]){3}[0-9](a{9000})?(b){0,90000}$'}")
                .FromJson(Json("'1.2.3.4'"))));

    [Fact]
    public void A_long_namespace_cannot_be_multiplied_by_aliases() => TooLarge(() => Sample.Avro(
        $"{{'type':'fixed','size':1,'name':'{Repeat("n", 900)}.F','aliases':[{Repeat("'a',", 15_000)}'a']}}"));

    [Fact]
    public void Damaged_records_and_descriptors_give_nothing_but_a_SchemaException()
    {
        var random = TestSeed.Begin(output);
        var proto = Proto3("message A { map<string, A> m = 1; repeated sint64 n = 2; oneof o { string s = 3; } }");
        var avro = Sample.Avro(Record("{'name':'m','type':{'type':'map','values':['string','R']}}"));
        (byte[] Bytes, Action<byte[]> Read)[] cases =
        [
            (proto.FromJson(Json("{'m':{'k':{'n':[1,-2],'s':'x'}}}")), bytes => JsonNodeOf(proto.ToJson(bytes))),
            (avro.FromJson(Json("{'m':{'k':{'m':{'j':'x'}}}}")), bytes => JsonNodeOf(avro.ToJson(bytes))),
            (Convert.FromBase64String(proto.Format("serialized")), bytes => Proto(Convert.ToBase64String(bytes))),
        ];
        for (var i = 0; i < 1000; i++)
        {
            var (original, read) = cases[i % 20 == 0 ? 2 : i % 2];
            var bytes = original.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var thrown = Xunit.Record.Exception(() => read(bytes));
            Assert.True(thrown is null or SchemaException, thrown?.ToString());
        }
    }

    private static string Chain(int count, Func<string, string> link) =>
        "{'$ref':'#/definitions/0','definitions':{"
        + string.Concat(Enumerable.Range(0, count)
            .Select(i => $"'{i}':{link($"{{'$ref':'#/definitions/{i + 1}'}}")},"))
        + $"'{count}':{{}}}}}}";

    private static void JsonNodeOf(string json) => System.Text.Json.JsonDocument.Parse(json).Dispose();

    private static void TooLarge(Action action) => Assert.Throws<SchemaTooLargeException>(action);
}
