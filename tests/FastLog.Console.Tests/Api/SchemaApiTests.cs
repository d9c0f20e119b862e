using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace FastLog.WebConsole.Tests.Api;

[Trait("Speed", "Slow")]
public sealed class SchemaApiTests
{
    [Fact]
    public async Task A_subject_is_checked_referred_to_locked_and_found_after_its_deletion()
    {
        await using var console = await RunningConsole.StartAsync("schema.registry.listeners=http://127.0.0.1:0");
        async Task<string> AskAsync(string line, string? body = null) =>
            (await console.SendAsync(line, body)).Text.Replace('"', '\'');
        const string Other = "{'type':'PROTOBUF','text':'message Other {}'}";
        await AskAsync("POST subject?name=:.east:item", "{'type':'PROTOBUF','text':'message Item {}'}");
        await AskAsync(
            "POST subject?name=:.east:cart",
            @"{'type':'PROTOBUF','text':'import \'i\';','references':[{'name':'i','subject':'item','version':1}]}");

        Assert.Contains("MESSAGE_REMOVED", await AskAsync("POST subject/check?name=:.east:item", Other));
        Assert.Contains("'isCompatible':true", await AskAsync("POST subject/check?name=new", Other));
        Assert.Contains("'total':0", await AskAsync("GET subjects?context=."));
        Assert.Equal("['.','.east']", await AskAsync("GET schema-contexts"));
        Assert.Contains(":.east:cart", await AskAsync("GET subject/referrers?name=:.east:item&version=1"));
        Assert.Contains("'name':'_schemas','internal':true", await AskAsync("GET topics/_schemas"));

        await AskAsync("PUT subject/mode?name=:.east:item", "{'mode':'READONLY'}");
        Assert.Contains("'mode':'READONLY'", await AskAsync("GET subject?name=:.east:item"));

        await AskAsync("DELETE subject?name=:.east:cart");
        var deleted = Assert.Single((await console.GetAsync("subjects?deleted=true"))["items"]!.AsArray())!;
        Assert.Contains("'deletedVersions':[1]", await AskAsync($"GET subject?name={deleted["subject"]}&deleted=true"));
    }

    [Fact]
    public async Task Avro_defaults_must_follow_the_specification_unless_a_program_has_stored_them()
    {
        await using var console = await RunningConsole.StartAsync("schema.registry.listeners=http://127.0.0.1:0");
        const string Colour = "{'type':'enum','name':'C','symbols':['RED']}";
        const string Pair = "{'type':'record','name':'P','fields':[{'name':'a','type':'int'},"
            + "{'name':'b','type':'int','default':0}]}";
        (string Type, string Valid, string Invalid)[] cases =
        [
            ("'null'", "null", "'null'"),
            ("'boolean'", "true", "1"),
            ("'int'", "-1", "'x'"),
            ("'int'", "2147483647", "2147483648"),
            ("'long'", "2147483648", "1.5"),
            ("'double'", "1", "'1'"),
            ("'string'", "''", "null"),
            ("'bytes'", "'ÿ'", "'€'"),
            ("{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}", "'a'", "1.5"),
            ("{'type':'fixed','name':'F','size':2}", "'ab'", "'a'"),
            (Colour, "'RED'", "'BLUE'"),
            ("{'type':'array','items':'int'}", "[1]", "[1,'x']"),
            ("{'type':'map','values':'int'}", "{'a':1}", "{'a':null}"),
            (Pair, "{'a':1}", "{'b':1}"),
            (Pair, "{'a':1,'c':1}", "{'a':'x'}"),
            ("['null','int']", "null", "'x'"),
            ("['null','int']", "1", "{'int':1}"),
        ];
        foreach (var (type, valid, invalid) in cases)
        {
            Assert.Contains("\"isCompatible\":true", (await SendAsync("subject/check", RecordOf(type, valid))).Text);
            Assert.Contains("the default of R.f", (await SendAsync("subject/check", RecordOf(type, invalid))).Text);
            Assert.Equal(422, (await SendAsync("subject", RecordOf(type, invalid))).Status);
        }

        Assert.Contains("one of its symbols", (await SendAsync("subject", Colour.Replace("}", ",'default':1}"))).Text);

        // Connectors register such schemas, as they do with Confluent's registry.
        var stored = RecordOf("'int'", "'x'");
        using var answer = await console.Http.PostAsJsonAsync(
            new Uri(console.RegistryUrl!, "subjects/s/versions"), new { schema = stored.Replace('\'', '"') });
        var id = (int)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["id"]!;
        Assert.Equal((200, $"{id}"), await SendAsync("subject", stored));
        Assert.Equal(id, (int)(await console.GetAsync("subject?name=s"))["id"]!);
        Assert.Equal(200, (await SendAsync("subject", RecordOf("'int'", "0"))).Status);

        static string RecordOf(string type, string value) =>
            $"{{'type':'record','name':'R','fields':[{{'name':'f','type':{type},'default':{value}}}]}}";

        Task<(int Status, string Text)> SendAsync(string path, string schema) =>
            console.SendAsync($"POST {path}?name=s", $"{{'type':'AVRO','text':'{schema.Replace("'", @"\'")}'}}");
    }
}
