using System.Net.Sockets;
using System.Text;
using FastLog.Client;
using FastLog.Registry.State;
using static FastLog.Registry.Tests.Rest;

namespace FastLog.Registry.Tests;

[Trait("Speed", "Slow")]
public sealed class RestApiTests : IAsyncLifetime
{
    private static readonly string First = Record("Order", "id");
    private static readonly string Second = Record("Order", "id", "count?");
    private static readonly string Breaking = Record("Order", "id", "price");

    private RegistryNode _node = null!;

    private Rest Rest => _node.Rest;

    public async ValueTask InitializeAsync() =>
        _node = await RegistryNode.StartAsync("http.listeners=http://127.0.0.1:0");

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task A_schema_has_one_id_in_all_subjects_and_after_a_restart()
    {
        Assert.Equal(1, await Rest.RegisterAsync("a-value", First));
        Assert.Equal(1, await Rest.RegisterAsync("a-value", First.Replace(",", " ,\n")));
        Assert.Equal(2, await Rest.RegisterAsync("a-value", Second));
        Assert.Equal(2, await Rest.RegisterAsync("x%2Fy.proto", Second));
        await _node.RestartAsync();

        Assert.Equal("""["a-value","x/y.proto"]""", await Rest.TextAsync("GET subjects"));
        Assert.Equal("""["x/y.proto"]""", await Rest.TextAsync("GET subjects?offset=1&limit=1"));
        Assert.Equal("""["a-value"]""", await Rest.TextAsync("GET subjects?subjectPrefix=a"));
        Assert.Equal("[1,2]", await Rest.TextAsync("GET subjects/a-value/versions"));
        Assert.Equal(First, await Rest.TextAsync("GET subjects/a-value/versions/1/schema"));
        Assert.Equal(Second, (string?)(await Rest.AskAsync("GET schemas/ids/2"))["schema"]);
        Assert.Equal(
            """[{"subject":"a-value","version":2},{"subject":"x/y.proto","version":1}]""",
            await Rest.TextAsync("GET schemas/ids/2/versions"));
        Assert.Equal(2, (await Rest.AskAsync("GET schemas?latestOnly=True")).AsArray().Count);
        var found = await Rest.AskAsync("POST subjects/a-value?normalize=False", new { schema = First });
        Assert.Equal((1, 1), ((int)found["id"]!, (int)found["version"]!));
        Assert.Equal(First, (string?)(await Rest.AskAsync($"GET schemas/guids/{found["guid"]}"))["schema"]);
    }

    [Fact]
    public async Task The_level_of_the_subject_or_else_the_global_one_decides_what_is_taken()
    {
        await Rest.RegisterAsync("a", First);
        var breaking = new { schema = Breaking };

        Assert.Contains("price", await Rest.RefusedAsync(40901, "POST subjects/a/versions", breaking));
        var check = await Rest.AskAsync("POST compatibility/subjects/a/versions/latest?verbose=true", breaking);
        Assert.False((bool)check["is_compatible"]!);
        Assert.Contains("price", (string?)check["messages"]![0]);
        await Rest.RefusedAsync(40408, "GET config/a");
        Assert.Equal(
            """{"compatibility":"NONE"}""", await Rest.TextAsync("PUT config", new { compatibility = "none" }));
        await Rest.TextAsync("PUT config/a", new { compatibility = "FULL" });
        await Rest.TextAsync("PUT config/a", new { normalize = true });
        Assert.Equal("FULL", (string?)(await Rest.AskAsync("GET config/a"))["compatibilityLevel"]);
        await Rest.RefusedAsync(40901, "POST subjects/a/versions", breaking);
        await Rest.TextAsync("DELETE config/a");
        Assert.Equal("""{"compatibilityLevel":"NONE"}""", await Rest.TextAsync("GET config/a?defaultToGlobal=true"));
        Assert.Equal(2, await Rest.RegisterAsync("a", Breaking));
    }

    [Fact]
    public async Task A_transitive_level_looks_at_all_live_versions()
    {
        await Rest.RegisterAsync("a", First);
        await Rest.RegisterAsync("a", Second);
        await Rest.TextAsync("PUT config/a", new { compatibility = "BACKWARD_TRANSITIVE" });
        var third = Record("Order", "id", "count");

        await Rest.RefusedAsync(40901, "POST subjects/a/versions", new { schema = third });
        await Rest.TextAsync("DELETE subjects/a/versions/1");
        Assert.Equal(3, await Rest.RegisterAsync("a", third));
    }

    [Fact]
    public async Task Deleting_takes_two_steps_and_frees_no_id()
    {
        await Rest.RegisterAsync("a", First);
        await Rest.RegisterAsync("a", Second);

        await Rest.RefusedAsync(40407, "DELETE subjects/a/versions/2?permanent=true");
        await Rest.RefusedAsync(40405, "DELETE subjects/a?permanent=true");
        Assert.Equal("2", await Rest.TextAsync("DELETE subjects/a/versions/latest"));
        await Rest.RefusedAsync(40406, "DELETE subjects/a/versions/2");
        await Rest.RefusedAsync(40402, "GET subjects/a/versions/2");
        Assert.Equal("[1]", await Rest.TextAsync("DELETE subjects/a"));
        await Rest.RefusedAsync(40404, "DELETE subjects/a");
        await Rest.RefusedAsync(40401, "GET subjects/a/versions");
        Assert.Equal("[]", await Rest.TextAsync("GET subjects"));
        Assert.Equal("""["a"]""", await Rest.TextAsync("GET subjects?deletedOnly=true"));
        Assert.Equal(Second, await Rest.TextAsync("GET schemas/ids/2/schema"));
        Assert.Equal(1, await Rest.RegisterAsync("a", First));
        Assert.Equal("[3]", await Rest.TextAsync("DELETE subjects/a"));
        Assert.Equal("[1,2,3]", await Rest.TextAsync("DELETE subjects/a?permanent=true"));
        await Rest.RefusedAsync(40403, "GET schemas/ids/2");
        Assert.Equal(3, await Rest.RegisterAsync("a", Breaking));
    }

    [Fact]
    public async Task A_version_stays_while_a_schema_that_can_be_read_refers_to_it()
    {
        await Rest.RegisterAsync("order", First);
        const string Schema = """{"type":"record","name":"Cart","fields":[{"name":"order","type":"Order"}]}""";
        var latest = new { name = "Order", subject = "order", version = -1 };
        var cart = new { schema = Schema, references = new[] { latest } };

        await Rest.RefusedAsync(42201, "POST subjects/cart/versions", new { schema = Schema });
        Assert.Equal(1, (int)(await Rest.AskAsync("POST subjects/cart/versions", cart))["references"]![0]!["version"]!);
        Assert.Equal("[2]", await Rest.TextAsync("GET subjects/order/versions/1/referencedby"));
        await Rest.RefusedAsync(42206, "DELETE subjects/order");
        await Rest.TextAsync("DELETE subjects/cart");
        await Rest.TextAsync("DELETE subjects/order");
        await Rest.RefusedAsync(42206, "DELETE subjects/order/versions/1?permanent=true");
        Assert.Contains("\"id\"", await Rest.TextAsync("GET schemas/ids/2/schema?format=resolved"));
    }

    [Fact]
    public async Task An_import_keeps_ids_and_versions_and_gives_no_id_twice()
    {
        await Rest.RegisterAsync("old", First);
        await Rest.RefusedAsync(42205, "POST subjects/a/versions", new { schema = Second, id = 70 });
        await Rest.RefusedAsync(42205, "PUT mode", new { mode = "IMPORT" });
        await Rest.TextAsync("PUT mode/a", new { mode = "IMPORT" });

        await Rest.TextAsync("POST subjects/a/versions", new { schema = Breaking, id = 70, version = 5 });
        await Rest.TextAsync("POST subjects/a/versions", new { schema = First, id = 1, version = 2 });
        await Rest.RefusedAsync(42205, "POST subjects/a/versions", new { schema = Second, id = 1, version = 6 });
        await Rest.RefusedAsync(42207, "POST subjects/a/versions", new { schema = Second, id = 71, version = 5 });
        await Rest.RefusedAsync(42205, "POST subjects/a/versions", new { schema = Second });
        Assert.Equal("[2,5]", await Rest.TextAsync("GET subjects/a/versions"));
        Assert.Equal(71, await Rest.RegisterAsync("b", Second));
    }

    [Fact]
    public async Task A_registry_that_is_read_only_answers_what_it_has_and_changes_nothing()
    {
        await Rest.RegisterAsync("a", First);
        await Rest.TextAsync("PUT mode", new { mode = "READONLY" });

        Assert.Equal(1, await Rest.RegisterAsync("a", First));
        await Rest.RefusedAsync(42205, "POST subjects/a/versions", new { schema = Second });
        await Rest.RefusedAsync(42205, "DELETE subjects/a");
        await Rest.RefusedAsync(42205, "PUT config/a", new { compatibility = "NONE" });
        await Rest.RefusedAsync(40409, "GET mode/a");
        await Rest.TextAsync("PUT mode/a", new { mode = "READWRITE" });
        Assert.Equal(2, await Rest.RegisterAsync("a", Second));
    }

    [Fact]
    public async Task Contexts_and_aliases_name_subjects()
    {
        await Rest.RegisterAsync(":.test:a", First);
        await Rest.RegisterAsync(":.:a", Breaking);
        await Rest.TextAsync("PUT config/:.test:", new { compatibility = "NONE" });
        await Rest.TextAsync("PUT config/other", new { alias = "a" });

        await Rest.TextAsync("POST contexts/.test/subjects/a/versions", new { schema = Breaking });
        Assert.Equal("""[".",".test"]""", await Rest.TextAsync("GET contexts"));
        Assert.Equal("[1,2]", await Rest.TextAsync("GET subjects/:.test:a/versions"));
        Assert.Equal(Breaking, await Rest.TextAsync("GET subjects/other/versions/1/schema"));
        Assert.Equal(First, await Rest.TextAsync("GET schemas/ids/1/schema"));
        await Rest.RefusedAsync(40403, "GET schemas/ids/2?subject=:.test:a");
    }

    [Fact]
    public async Task The_rules_of_a_data_contract_pass_to_the_next_version()
    {
        await Rest.TextAsync("PUT config", new { defaultMetadata = new { properties = new { team = "shop" } } });
        var ruleSet = new { domainRules = new[] { new { name = "hide", type = "ENCRYPT" } } };
        await Rest.TextAsync("POST subjects/a/versions", new { schema = First, ruleSet });

        Assert.Equal(1, await Rest.RegisterAsync("a", First));
        var next = await Rest.AskAsync("POST subjects/a/versions", new { schema = Second });
        Assert.Equal("ENCRYPT", (string?)next["ruleSet"]!["domainRules"]![0]!["type"]);
        Assert.Equal(2, (int)(await Rest.AskAsync("GET subjects/a/metadata?key=team&value=shop"))["version"]!);
    }

    [Fact]
    public async Task Metadata_alone_makes_a_version_of_the_latest_schema()
    {
        var change = new { metadata = new { properties = new { owner = "sales" } } };
        await Rest.RefusedAsync(42201, "POST subjects/a/versions", change);
        await Rest.RegisterAsync("a", First);

        var next = await Rest.AskAsync("POST subjects/a/versions", change);
        Assert.Equal((2, First), ((int)next["version"]!, (string?)next["schema"]));
    }

    [Fact]
    public async Task Tags_that_would_not_be_stored_or_read_are_refused()
    {
        const string Route = "POST subjects/a/versions";
        var schemaTagsToAdd = new[] { new { schemaEntity = new { entityPath = "R.ssn" } } };
        await Rest.RefusedAsync(42205, Route, new { schema = First, schemaTagsToAdd });
        await Rest.RefusedAsync(422, Route, new { schema = First, metadata = new { tags = new { ssn = "PII" } } });
        await Rest.RegisterAsync("a", "\"int\"");

        var tagged = new { schema = """{"type":"int","confluent:tags":["PII"]}""", propagateSchemaTags = true };
        Assert.Equal(await Rest.TextAsync(Route, tagged), await Rest.TextAsync(Route, tagged));
        await Rest.RefusedAsync(42205, Route, tagged with { schema = "\"long\"" });
    }

    [Fact]
    public async Task Large_requests_take_turns_and_a_refused_one_gives_its_turn_back()
    {
        var padding = new string(' ', 100_000);
        await Task.WhenAll(Enumerable.Range(0, 10)
            .Select(_ => Rest.RefusedAsync(422, "POST subjects/a/versions", padding + "{")));
        Assert.Equal(1, await Rest.RegisterAsync("a", padding + First));
    }

    [Fact]
    public async Task Uploads_that_stand_still_lose_their_turns_to_one_that_waits()
    {
        var padding = new string(' ', 100_000);
        var start = Encoding.ASCII.GetBytes(
            $"POST /subjects/a/versions HTTP/1.1\r\nHost: {Rest.Url.Host}\r\nContent-Length: 200000\r\n\r\n{padding}");
        List<Task> stalled = [.. Enumerable.Range(0, 2 * MemoryBudget.OfProcess.ParsesMax).Select(_ => StallAsync())];

        // Until all of them have their turns, a request passes without waiting.
        await Wait.UntilAsync(async () =>
            await Rest.RegisterAsync("a", padding + First) == 1 && stalled.Exists(one => one.IsCompletedSuccessfully));

        async Task StallAsync()
        {
            using var client = new TcpClient();
            await client.ConnectAsync(Rest.Url.Host, Rest.Url.Port);
            await client.GetStream().WriteAsync(start);
            await Assert.ThrowsAnyAsync<IOException>(() => client.GetStream().ReadExactlyAsync(new byte[1]).AsTask());
        }
    }

    [Fact]
    public async Task Bad_requests_get_their_error_code_and_store_nothing()
    {
        const string Register = "POST subjects/a/versions";
        await Rest.RefusedAsync(404, "GET associations/resources/-/orders");
        await Rest.RefusedAsync(404, "GET schemas/ids/x");
        await Rest.RefusedAsync(405, "PUT subjects");
        await Rest.RefusedAsync(400, "GET subjects?limit=x");
        await Rest.RefusedAsync(42202, "GET subjects/a/versions/0");
        await Rest.RefusedAsync(42203, "PUT config", new { compatibility = "SOME" });
        await Rest.RefusedAsync(42204, "PUT mode", new { mode = "SOME" });
        await Rest.RefusedAsync(42208, "POST subjects/a%0Ab/versions", new { schema = First });
        await Rest.RefusedAsync(42201, Register, new { schema = "{" });
        await Rest.RefusedAsync(42209, Register, new { schema = First + new string(' ', 2 << 20) });
        string[] bodies =
        [
            "{", "[]", "{}", """{"schema":1}""", """{"schema":"a","schema":"b"}""", """{"schema":"\ud800"}""",
            """{"schema":"a","references":[1]}""", """{"schema":"a","schemaType":"XML"}""",
            """{"schema":"a","id":"x"}""", """{"schema":"a","metadata":[]}""", new('[', 10_000),
        ];
        foreach (var body in bodies)
        {
            await Rest.RefusedAsync(422, Register, body);
        }

        Assert.Equal("[]", await Rest.TextAsync("GET subjects?deleted=true"));
    }

    [Fact]
    public async Task A_page_of_another_site_is_refused()
    {
        Assert.Equal(403, await RegisterAsync(request => request.Headers.Add("Origin", "http://other.test")));
        Assert.Equal(403, await RegisterAsync(request => request.Headers.Host = "other.test"));
        Assert.Equal(415, await RegisterAsync(request => request.Content!.Headers.ContentType = new("text/plain")));

        async Task<int> RegisterAsync(Action<HttpRequestMessage> change) =>
            (await Rest.SendAsync("POST subjects/a/versions", new { schema = First }, change)).Status;
    }

    [Fact]
    public async Task The_topic_is_made_by_the_first_request_and_the_metrics_count()
    {
        await using var admin = _node.NewAdmin();
        Assert.Empty(await admin.ListTopicsAsync());

        await Rest.RegisterAsync("a", First);

        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Topic, "_schemas");
        Assert.Equal("compact", configs.Single(entry => entry.Name == "cleanup.policy").Value);
        var metrics = await new Rest(new Uri($"http://{_node.Host.HttpEndPoints[0]}")).TextAsync("GET metrics");
        Assert.Contains("fastlog_registry_subjects 1", metrics);
        Assert.Contains("fastlog_registry_schemas 1", metrics);
        Assert.Contains("fastlog_registry_age_seconds ", metrics);
    }

    [Fact]
    public async Task A_reference_of_a_reference_is_found_in_its_own_context()
    {
        static object Referring(string name, string subject) => new
        {
            schema = $$"""{"type":"record","name":"To{{name}}","fields":[{"name":"f","type":"{{name}}"}]}""",
            references = new[] { new { name, subject, version = 1 } },
        };
        await Rest.RegisterAsync("c", Record("C", "right"));
        await Rest.RegisterAsync(":.x:c", Record("C", "wrong"));
        await Rest.TextAsync("POST subjects/b/versions", Referring("C", "c"));
        await Rest.TextAsync("POST subjects/:.x:a/versions", Referring("ToC", ":.:b"));

        Assert.Contains("right", await Rest.TextAsync("GET subjects/:.x:a/versions/1/schema?format=resolved"));
    }

    [Fact]
    public async Task What_is_stored_can_be_listed_and_parsed_again()
    {
        var metadata = string.Concat(Enumerable.Repeat("{\"a\":", 63)) + "1" + new string('}', 63);
        await Rest.TextAsync("POST subjects/a/versions", $$"""{"metadata":{{metadata}},"schema":"\"int\""}""");
        Assert.Contains(metadata, await Rest.TextAsync("GET schemas"));

        var fields = string.Concat(Enumerable.Range(1, 1200).Select(number => $"optional A f{number} = {number};"));
        await Rest.RefusedAsync(
            42209,
            "POST subjects/b/versions?normalize=true",
            new { schemaType = "PROTOBUF", schema = $"package {new string('p', 900)}; message A {{ {fields} }}" });
    }

    [Fact]
    public async Task A_topic_that_retention_would_empty_takes_no_schema()
    {
        await using var admin = _node.NewAdmin();
        await admin.CreateTopicAsync(new NewTopic("_schemas", 1));

        Assert.Contains("compact", await Rest.RefusedAsync(50001, "POST subjects/a/versions", new { schema = First }));
    }
}
