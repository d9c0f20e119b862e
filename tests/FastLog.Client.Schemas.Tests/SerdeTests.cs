using System.Buffers;
using System.Net.Http.Json;
using Avro;
using Avro.Generic;
using Avro.Specific;
using Confluent.Kafka;
using Confluent.SchemaRegistry.Serdes;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static FastLog.Client.Schemas.Tests.RegistryNode;
using TheirRegistry = Confluent.SchemaRegistry.CachedSchemaRegistryClient;

namespace FastLog.Client.Schemas.Tests;

public sealed class SerdeTests(RegistryNode node) : IClassFixture<RegistryNode>
{
    private const string OrderSchema = """
        {"type":"record","name":"Order","namespace":"shop","fields":[
          {"name":"id","type":"long"},
          {"name":"note","type":["null","string"]},
          {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":8,"scale":2}},
          {"name":"tags","type":{"type":"array","items":"string"}}]}
        """;

    private const string OrderJson = """{"id":7,"note":"é","price":-12.50,"tags":["a","b"]}""";

    [Fact]
    public async Task Avro_has_the_bytes_of_Confluents_serializer_and_each_reads_the_other()
    {
        using var registry = Theirs();
        var order = new GenericRecord((RecordSchema)Schema.Parse(OrderSchema));
        order.Add("id", 7L);
        order.Add("note", "é");
        order.Add("price", new AvroDecimal(-12.50m));
        order.Add("tags", new object[] { "a", "b" });
        var serde = new AvroSerde<GenericRecord>(node.Client);

        var theirs = await new AvroSerializer<GenericRecord>(registry).SerializeAsync(order, Value("avro"));
        var ours = await WriteAsync(serde, "avro", order);

        Assert.Equal(theirs, ours);
        Assert.Equal(order, await ReadAsync(serde, theirs));
        Assert.Equal(
            order, await new AvroDeserializer<GenericRecord>(registry).DeserializeAsync(ours, false, Value("avro")));
        var decoded = (await node.Client.DecodeAsync(theirs))!;
        Assert.Equal(OrderJson, decoded.Json);
        Assert.Equal(theirs, await node.Client.EncodeAsync(decoded.SchemaId!.Value, OrderJson));
    }

    [Fact]
    public async Task A_header_that_named_the_schema_of_another_record_is_not_passed_on()
    {
        RecordHeaders headers = new() { { "__key_schema_id", "kept" }, { "__value_schema_id", "stale" } };

        await new AvroSerde<string>(node.Client)
            .SerializeAsync("tea", new ArrayBufferWriter<byte>(), new("passed-on", IsKey: false, headers), default);

        Assert.Equal("__key_schema_id", Assert.Single(headers).Key);
    }

    [Fact]
    public async Task Every_primitive_has_the_bytes_of_Confluents_serializer()
    {
        using var registry = Theirs();
        await CompareAsync("boolean", true, "true");
        await CompareAsync("int", int.MinValue, "-2147483648");
        await CompareAsync("long", long.MaxValue, "9223372036854775807");
        await CompareAsync("float", 0.1f, "0.1");
        await CompareAsync("double", -0.1, "-0.1");
        await CompareAsync("string", "é", "\"é\"");
        await CompareAsync<byte[]>("bytes", [2, 65], "\"\\u0002A\"");
        await CompareAsync<byte[]>("bytes", [], "\"\"");

        async Task CompareAsync<T>(string topic, T value, string json)
        {
            var serde = new AvroSerde<T>(node.Client);
            var theirs = await new AvroSerializer<T>(registry).SerializeAsync(value, Value(topic));
            var decoded = (await node.Client.DecodeAsync(theirs))!;
            Assert.Equal(theirs, await WriteAsync(serde, topic, value));
            Assert.Equal(value, await ReadAsync(serde, theirs));
            Assert.Equal(json, decoded.Json);
            Assert.Equal(theirs, await node.Client.EncodeAsync(decoded.SchemaId!.Value, json));
        }
    }

    [Fact]
    public async Task Bytes_of_an_earlier_release_lose_their_length_on_request()
    {
        var serde = new AvroSerde<byte[]>(node.Client, new() { DropAvroBytesLength = true });
        var id = await WriteAsync(serde, "old-bytes", []);
        Assert.Equal("abc"u8.ToArray(), await ReadAsync(serde, [.. id, 6, .. "abc"u8]));
        Assert.Equal("abc"u8.ToArray(), await ReadAsync(serde, [.. id, .. "abc"u8]));
    }

    [Fact]
    public async Task A_generated_class_and_a_primitive_go_both_ways_too()
    {
        using var registry = Theirs();
        var serde = new AvroSerde<Visit>(node.Client);
        var ours = await WriteAsync(serde, "visits", new Visit { Page = "/" });
        Assert.Equal(
            await new AvroSerializer<Visit>(registry).SerializeAsync(new() { Page = "/" }, Value("visits")), ours);
        Assert.Equal(
            "/", (await new AvroDeserializer<Visit>(registry).DeserializeAsync(ours, false, Value("visits"))).Page);

        var older = await node.Client.RegisterAsync(
            "old",
            new(SchemaType.Avro, Visit.Text.Replace("""{"name":"page","type":"string","default":"home"}""", "")));
        Assert.Equal("home", (await ReadAsync(serde, await node.Client.EncodeAsync(older, "{}"))).Page);

        var number = await new AvroSerializer<long>(registry).SerializeAsync(-3, Value("numbers"));
        Assert.Equal(number, await WriteAsync(new AvroSerde<long>(node.Client), "numbers", -3));
        Assert.Equal(-3, await ReadAsync(new AvroSerde<long>(node.Client), number));
    }

    [Fact]
    public async Task JSON_goes_both_ways_with_Confluents_serializer()
    {
        using var registry = Theirs();
        var (serde, person) = (new JsonSchemaSerde<Person>(node.Client), new Person { Name = "Zoë", Age = 3 });

        var theirs = await new JsonSerializer<Person>(registry).SerializeAsync(person, Value("their-json"));
        var ours = await WriteAsync(serde, "our-json", person);

        Assert.Equal(person, await ReadAsync(serde, theirs));
        Assert.Equal(
            person, await new JsonDeserializer<Person>(registry).DeserializeAsync(ours, false, Value("our-json")));
        var decoded = (await node.Client.DecodeAsync(theirs))!;
        Assert.Equal(theirs, await node.Client.EncodeAsync(decoded.SchemaId!.Value, decoded.Json));
    }

    [Fact]
    public async Task A_value_that_breaks_its_JSON_Schema_is_not_written()
    {
        var serde = new JsonSchemaSerde<Person>(
            node.Client, schema: new(SchemaType.Json, """{"properties":{"Age":{"minimum":0}}}"""));
        var refusal = await Assert.ThrowsAsync<SchemaException>(() => WriteAsync(serde, "ages", new() { Age = -1 }));
        Assert.StartsWith("/Age: ", refusal.Message);
    }

    [Fact]
    public async Task Protobuf_names_its_nested_message_and_is_decoded_by_the_registered_file()
    {
        var serde = new ProtobufSerde<DescriptorProto.Types.ReservedRange>(node.Client);
        var range = new DescriptorProto.Types.ReservedRange { Start = 1, End = 5 };

        var bytes = await WriteAsync(serde, "ranges", range);

        Assert.Equal([4, 4, 2, .. range.ToByteArray()], bytes[5..]);
        Assert.Equal(range, await ReadAsync(serde, bytes));
        Assert.Equal("""{"start":1,"end":5}""", (await node.Client.DecodeAsync(bytes))!.Json);
    }

    [Fact]
    public async Task The_options_choose_subject_and_version()
    {
        var byName = new SchemaSerdeOptions { SubjectNameStrategy = SubjectNameStrategy.TopicRecord };
        await WriteAsync(new ProtobufSerde<Api>(node.Client, byName), "t", new Api { Name = "x" });
        Assert.Equal([1], await node.Client.ListVersionsAsync("t-google.protobuf.Api"));

        var strict = new AvroSerde<Visit>(node.Client, new() { AutoRegisterSchemas = false });
        await Assert.ThrowsAsync<SchemaRegistryException>(() => WriteAsync(strict, "latest", new()));

        await node.Client.RegisterAsync(
            "latest-value",
            new(SchemaType.Avro, Visit.Text.Replace("[", """[{"name":"n","type":"int","default":1},""")));
        var bytes =
            await WriteAsync(new AvroSerde<Visit>(node.Client, new() { UseLatestVersion = true }), "latest", new());
        Assert.Equal("""{"n":1,"page":""}""", (await node.Client.DecodeAsync(bytes))!.Json);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_schema_with_a_rule_of_encryption_is_not_written_in_clear(bool usesLatest)
    {
        using var http = new HttpClient { BaseAddress = node.Url };
        var ruleSet = new { domainRules = new[] { new { name = "hide", type = "ENCRYPT" } } };
        using var answer = await http.PostAsJsonAsync(
            "subjects/secret-value/versions", new { schema = Visit._SCHEMA.ToString(), ruleSet });
        answer.EnsureSuccessStatusCode();
        var serde = new AvroSerde<Visit>(node.Client, new() { UseLatestVersion = usesLatest });

        var refusal = await Assert.ThrowsAsync<SchemaException>(() => WriteAsync(serde, "secret", new()));

        Assert.Contains("the encryption rule 'hide'", refusal.Message);
    }

    [Fact]
    public async Task A_class_does_not_read_a_decimal_of_another_scale()
    {
        var serde = new AvroSerde<Payment>(node.Client);
        var finer = await node.Client.RegisterAsync(
            "finer-value", new(SchemaType.Avro, Payment.Text.Replace("\"scale\":2", "\"scale\":4")));
        var same = await node.Client.RegisterAsync("same-value", new(SchemaType.Avro, Payment.Text));
        const string json = """{"amount":12.34}""";

        var refusal = await Assert.ThrowsAsync<SchemaException>(
            async () => await ReadAsync(serde, await node.Client.EncodeAsync(finer, json)));

        Assert.Contains("decimal(9, 4) read as decimal(9, 2)", refusal.Message);
        Assert.Equal(12.34m, (decimal)(await ReadAsync(serde, await node.Client.EncodeAsync(same, json))).Amount);
    }

    [Fact]
    public async Task Bytes_at_fault_throw_a_FormatException()
    {
        var serde = new AvroSerde<string>(node.Client);
        var good = await WriteAsync(serde, "texts", "hello");
        byte[][] bad = [[1, 2], [0, 0, 1, 0, 0], good[..^1], [.. good[..5], 0xFE, 0xFF, 0xFF, 0xFF, 0x07]];
        foreach (var bytes in bad)
        {
            await Assert.ThrowsAnyAsync<FormatException>(() => ReadAsync(serde, bytes));
        }

        await Assert.ThrowsAnyAsync<FormatException>(() => ReadAsync(new AvroSerde<Visit>(node.Client), good));
        await Assert.ThrowsAnyAsync<FormatException>(() => ReadAsync(new ProtobufSerde<Api>(node.Client), good));
    }

    private static SerializationContext Value(string topic) => new(MessageComponentType.Value, topic, []);

    private TheirRegistry Theirs() =>
        new(new Confluent.SchemaRegistry.SchemaRegistryConfig { Url = node.Url.ToString() });

    public sealed record Person
    {
        public string Name { get; set; } = "";

        public int Age { get; set; }
    }
}

/// <summary>What avrogen would generate.</summary>
public sealed class Visit : ISpecificRecord
{
    public const string Text = """
        {"type":"record","name":"Visit","namespace":"FastLog.Client.Schemas.Tests",
         "fields":[{"name":"page","type":"string","default":"home"}]}
        """;

#pragma warning disable IDE1006 // Confluent's serializer looks for this name.
    public static readonly Schema _SCHEMA = Schema.Parse(Text);
#pragma warning restore IDE1006

    public string Page { get; set; } = "";

    public Schema Schema => _SCHEMA;

    public object Get(int fieldPos) => Page;

    public void Put(int fieldPos, object fieldValue) => Page = (string)fieldValue;
}
