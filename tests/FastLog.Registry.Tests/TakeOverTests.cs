using System.Text;
using FastLog.Client;
using FastLog.Registry.Rules;
using FastLog.Registry.State;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Registry.Tests;

/// <summary>The topic of another registry, and what this one leaves in it.</summary>
public sealed class TakeOverTests
{
    private const string Reordered = """{"subject":"a","version":1,"magic":0,"keytype":"SCHEMA"}""";

    private static readonly SchemaRecord[] Foreign =
    [
        new("""{"keytype":"NOOP","magic":0}""", null),
        new("""{"keytype":"CONFIG","subject":null,"magic":0}""", """{"compatibilityLevel":"FULL","ts":5}"""),
        new(Reordered, """{"subject":"a","version":1,"id":41,"schema":"{\"type\": \"int\"}","deleted":false}"""),
        Schema("b", 1, 42, "long"),
        new("""{"keytype":"DELETE_SUBJECT","subject":"b","magic":0}""", """{"subject":"b","version":1}"""),
        Schema("b", 2, 43, "string"),
        Schema(":.other:a", 1, 41, "bytes"),
        new("""{"keytype":"ASSOC","resourceName":"a","magic":0}""", """{"id":"x"}"""),
        new("no JSON", "at all"),
        new(
            """{"keytype":"SCHEMA","subject":"c","version":1,"magic":1}""",
            """{"subject":"c","version":1,"id":50,"schemaType":"XML","schema":"<a/>"}"""),
    ];

    [Fact]
    public async Task Its_ids_versions_and_configs_are_served_and_new_ids_follow_them()
    {
        await using var node = await RegistryNode.StartAsync();
        await using (var producer = node.NewProducer())
        {
            await node.Rest.TextAsync("GET subjects");
            foreach (var (key, value) in Foreign)
            {
                await producer.ProduceAsync("_schemas", new ProducerRecord
                {
                    Key = Encoding.UTF8.GetBytes(key),
                    Value = value is null ? null : Encoding.UTF8.GetBytes(value),
                });
            }
        }

        var rest = node.Rest;
        Assert.Equal("""{"compatibilityLevel":"FULL"}""", await rest.TextAsync("GET config"));
        Assert.Equal("""{"type": "int"}""", await rest.TextAsync("GET schemas/ids/41/schema"));
        Assert.Equal("\"bytes\"", await rest.TextAsync("GET schemas/ids/41/schema?subject=:.other:a"));
        Assert.Equal("[2]", await rest.TextAsync("GET subjects/b/versions"));
        Assert.Equal(41, await rest.RegisterAsync("a", "\"int\""));
        Assert.Equal(51, await rest.RegisterAsync("d", "\"double\""));
    }

    [Fact]
    public async Task The_subject_tells_the_context_of_an_id_and_of_its_references()
    {
        await using var node = await RegistryNode.StartAsync();
        var rest = node.Rest;
        await rest.TextAsync("PUT mode", new { mode = "IMPORT" });
        foreach (var (context, subject, field) in new[] { ("", "users", "age"), (":.east:", "pay", "cents") })
        {
            var references = new[] { new { name = "R", subject = "r", version = 1 } };
            await rest.TextAsync(
                $"POST subjects/{context}r/versions", new { id = 1, schema = Rest.Record("R", field) });
            await rest.TextAsync(
                $"POST subjects/{context}{subject}/versions", new { id = 2, schema = "[\"R\"]", references });
        }

        using var client = new SchemaRegistryClient(new() { Urls = [rest.Url] });
        byte[] body = [0, 84];
        Assert.Equal("""{"age":42}""", (await client.GetParsedInAsync("users", 2)).ToJson(body));
        Assert.Equal("""{"cents":42}""", (await client.GetParsedInAsync("pay", 2)).ToJson(body));
        var latest = await client.GetVersionAsync("pay");
        await rest.TextAsync("POST subjects/:.alps:pay/versions", new { id = 1, schema = "\"int\"" });
        Assert.Equal(":.east:pay", (await client.LookUpAsync("pay", latest.Source)).Subject);
    }

    [Fact]
    public void A_stored_name_with_a_hyphen_stays_usable_and_a_new_one_needs_the_config()
    {
        static Registration Of(params string[] fields) =>
            new("a", new SchemaContent(new(SchemaType.Avro, Rest.Record("R", fields))));
        var stored = new StoredSchema("a", 1, 7, Of("a-b").Content, Guid.NewGuid());
        var state = Replay([SchemaRecord.Of(stored)]);

        Assert.Equal(7, Of("a-b").Decide(state).Answer.Id);
        Assert.Equal(8, Of("c?").Decide(state).Answer.Id);
        Assert.Contains("is not a name", Assert.Throws<SchemaException>(() => Of("a-b", "c?").Decide(state)).Message);

        var config = Settings.SetConfig(state, "a", new() { ["validateNewSchemas"] = false });
        Assert.Equal(8, Of("a-b", "c?").Decide(Replay([SchemaRecord.Of(stored), .. config.Records])).Answer.Id);
    }

    [Fact]
    public void Each_switch_of_a_mirror_begins_above_the_ids_of_the_source_and_of_a_drill()
    {
        const long DrillMs = 1_800_000_000_000;
        var registration = new Registration("b", new SchemaContent(new(SchemaType.Avro, "\"long\"")));
        var copied = Replay([Schema("a", 1, 7, "int")]);

        Assert.Equal(100_008, NextId(copied.AfterSwitch(unixMs: 1)));
        Assert.Equal(NextId(copied.AfterSwitch(DrillMs)) + 3_600, NextId(copied.AfterSwitch(DrillMs + 3_600_000)));
        Assert.InRange(NextId(copied.AfterSwitch(long.MaxValue)), 100_008, (int.MaxValue / 2) + 1);

        int NextId(RegistryState state) => registration.Decide(state).Answer.Id;
    }

    [Fact]
    public void Records_are_written_byte_for_byte_as_confluent_has_its_keys()
    {
        var state = RegistryState.Empty;
        var registered = new Registration("a", new SchemaContent(new(SchemaType.Avro, "\"int\""))).Decide(state);

        Assert.Equal([Schema("a", 1, 1, "int")], registered.Records);
        Assert.Equal(
            [new("""{"keytype":"DELETE_SUBJECT","subject":"a","magic":0}""", """{"subject":"a","version":1}""")],
            Deletion.OfSubject(Replay(registered.Records), "a", isPermanent: false).Records);
        Assert.Equal(
            [new("""{"keytype":"CONFIG","subject":null,"magic":0}""", """{"compatibilityLevel":"FULL"}""")],
            Settings.SetConfig(state, null, new() { ["compatibility"] = "FULL" }).Records);
        Assert.Equal(
            [new("""{"keytype":"MODE","subject":"a","magic":0}""", """{"subject":"a","mode":"READONLY"}""")],
            Settings.SetMode(state, "a", "READONLY", isForced: false).Records);
    }

    [Fact]
    public void A_schema_under_a_key_of_another_spelling_stays_deleted_after_compaction()
    {
        List<SchemaRecord> log = [Foreign[2]];
        log.AddRange(Deletion.OfVersion(Replay(log), "a", 1, isPermanent: false).Records);
        log.AddRange(Deletion.OfVersion(Replay(log), "a", 1, isPermanent: true).Records);

        var compacted = Replay(log.GroupBy(one => one.Key).Select(key => key.Last()).Where(one => one.Value != null));

        Assert.Empty(compacted.All);
        Assert.Equal(41, compacted.HighestId);
    }

    private static SchemaRecord Schema(string subject, int version, int id, string type) => new(
        $$"""{"keytype":"SCHEMA","subject":"{{subject}}","version":{{version}},"magic":1}""",
        $$"""{"subject":"{{subject}}","version":{{version}},"id":{{id}},"schema":"\"{{type}}\"","deleted":false}""");

    private static RegistryState Replay(IEnumerable<SchemaRecord> records) =>
        records.Aggregate(RegistryState.Empty, (state, record) => state.Apply(record, out _));
}
