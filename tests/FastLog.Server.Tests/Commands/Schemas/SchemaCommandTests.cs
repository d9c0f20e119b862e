using System.Net.Http.Json;
using System.Text;
using FastLog.Hosting;

namespace FastLog.Server.Tests.Commands.Schemas;

[Trait("Speed", "Slow")]
public sealed class SchemaCommandTests : IAsyncLifetime
{
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""";

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _node = null!;
    private Executable _shell = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync(
            Path.Combine(_scratch.Path, "data"),
            [ScratchDirectory.SmallJournal, "schema.registry.listeners=http://127.0.0.1:0"]);
        _shell = new Executable(_scratch.Path);
        _shell.Variables["FASTLOG_BOOTSTRAP_SERVER"] = _node.BootstrapServers;
        _shell.Variables["FASTLOG_SCHEMA_REGISTRY"] = _node.SchemaRegistryUrl!.ToString();
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_schema_is_registered_checked_shown_and_deleted()
    {
        Save("1.avsc", Order);
        Save("2.avsc", Order.Replace("\"id\"", "\"number\""));
        Assert.Equal(
            "o has the schema as version 1, id 1\n", await _shell.SucceedAsync("fastlog schema register o 1.avsc"));

        var (exitCode, output, _) = await _shell.RunAsync("fastlog schema check o 2.avsc");
        Assert.Equal(1, exitCode);
        Assert.Contains("Order.number: the writer does not have this field", output);

        Assert.Equal("NONE\n", await _shell.SucceedAsync("fastlog schema compatibility o --set NONE"));
        await _shell.SucceedAsync("fastlog schema register o 2.avsc");
        Assert.Contains("\"name\": \"id\"", await _shell.SucceedAsync("fastlog schema show o -v 1"));
        Assert.Equal(
            "deleted version 2 of o permanently\n",
            await _shell.SucceedAsync("fastlog schema delete o -v 2 --permanent"));
        Assert.Matches(@"\no +1 +1 +AVRO\n$", await _shell.SucceedAsync("fastlog schema list"));
        Assert.Equal(1, (await _shell.RunAsync("fastlog schema show --id 2")).ExitCode);
    }

    [Fact]
    public async Task A_default_that_does_not_fit_is_refused_unless_it_is_allowed_or_stored()
    {
        Save("o.avsc", Order.Replace("\"long\"", "\"long\",\"default\":\"x\""));
        const string Why = "the default of Order.id is \"x\", which is no long";

        var check = await _shell.RunAsync("fastlog schema check o o.avsc");
        var register = await _shell.RunAsync("fastlog schema register o o.avsc");

        Assert.Equal((1, 1), (check.ExitCode, register.ExitCode));
        Assert.Contains(Why, check.Output);
        Assert.Contains(Why, register.Errors);
        Assert.Equal(
            await _shell.SucceedAsync("fastlog schema register o o.avsc --allow-invalid-defaults"),
            await _shell.SucceedAsync("fastlog schema register o o.avsc"));
    }

    [Fact]
    public async Task A_schema_with_a_rule_of_encryption_is_refused_before_anything_is_stored()
    {
        using var http = new HttpClient { BaseAddress = _node.SchemaRegistryUrl };
        var ruleSet = new { domainRules = new[] { new { name = "hide", type = "ENCRYPT" } } };
        using var answer = await http.PostAsJsonAsync("subjects/o-value/versions", new { schema = Order, ruleSet });
        answer.EnsureSuccessStatusCode();
        Save("lines", """{"id":1}""");

        var (exitCode, _, errors) = await _shell.RunAsync("fastlog produce o --file lines --value-schema latest");

        Assert.NotEqual(0, exitCode);
        Assert.Contains("the encryption rule 'hide'", errors);
        Assert.DoesNotContain("stored 1", errors);
    }

    [Fact]
    public async Task Keys_and_values_are_encoded_and_decoded_and_others_stay_as_they_are()
    {
        Save("key.avsc", Order);
        Save("item.proto", "syntax = \"proto3\"; message Item { string name = 1; }");
        Save(
            "cart.proto",
            "syntax = \"proto3\"; import \"item.proto\"; message A {} message Cart { repeated Item items = 1; }");
        await _shell.SucceedAsync("fastlog schema register t-key key.avsc");
        await _shell.SucceedAsync("fastlog schema register item item.proto");
        await _shell.SucceedAsync("fastlog schema register t-value cart.proto --reference item.proto=item");
        const string Line = """{"id":7}|{"items":[{"name":"tea"}]}""";
        const string Produce = "fastlog produce t --key-schema latest --value-schema t-value@1 --value-message Cart";
        Save("lines", Line + "\n{\"id\":true}|{}\n");
        Save("plain", "k|text\nk|\0\0\0\0x\n");

        var (exitCode, _, errors) = await _shell.RunAsync(Produce + " -K | --file lines");
        Assert.Equal(1, exitCode);
        Assert.Contains("line 2: the key does not fit schema 1: Order.id: expected long, found true", errors);

        var json = await _shell.SucceedAsync("fastlog consume t --decode --json");
        Assert.EndsWith("\"keyJson\":{\"id\":7},\"valueJson\":{\"items\":[{\"name\":\"tea\"}]}}\n", json);

        // The copy has its id in the data, so a header that named the original's schema must go.
        const string IdHeader = """{"key":"__value_schema_id","valueBase64":"AQEBAQEBAQEBAQEBAQEBAQE="}""";
        Save("copy", $"{json[..^2]},\"headers\":[{IdHeader}]}}");
        await _shell.SucceedAsync(Produce + " --json --file copy");
        await _shell.SucceedAsync("fastlog produce t -K | --file plain");

        (exitCode, var output, errors) = await _shell.RunAsync(@"fastlog consume t --decode -f %k|%s\n");
        Assert.Equal((0, $"{Line}\n{Line}\nk|text\nk|\0\0\0\0x\n"), (exitCode, output));
        Assert.Contains("the value of t-0 at offset 3 is printed as it is stored", errors);
    }

    [Theory]
    [InlineData("key")]
    [InlineData("value")]
    public async Task Decoded_data_is_copied_through_its_schema_or_refused(string part)
    {
        Save("order.avsc", Order);
        Save("lines", """{"id":7}|{"id":8}""");
        await _shell.SucceedAsync("fastlog schema register order order.avsc");
        await _shell.SucceedAsync($"fastlog produce t -K | --{part}-schema order@1 --file lines");
        Save("decoded", await _shell.SucceedAsync("fastlog consume t --json --decode"));

        var (exitCode, _, errors) = await _shell.RunAsync("fastlog produce copy --json --file decoded");
        await _shell.SucceedAsync($"fastlog produce copy --json --file decoded --{part}-schema order@1");

        Assert.Equal(1, exitCode);
        Assert.Contains($"line 1: {part}Json is decoded data; add --{part}-schema", errors);
        Assert.Equal(
            await _shell.SucceedAsync("fastlog consume t -f %k|%s"),
            await _shell.SucceedAsync("fastlog consume copy -f %k|%s"));
    }

    [Fact]
    public async Task Blank_lines_are_passed_over_and_still_counted()
    {
        Save("ORDER.AVSC", Order);
        Save("lines", "\n{\"id\":7}\n \n{\"id\":8,}\n");
        await _shell.SucceedAsync("fastlog schema register t-value ORDER.AVSC");

        var (_, _, errors) = await _shell.RunAsync("fastlog produce t --value-schema latest --file lines");
        Assert.Contains("line 4: the value does not fit schema 1: it is not JSON: unexpected } at column 9", errors);
        Assert.Equal("{\"id\":7}\n", await _shell.SucceedAsync("fastlog consume t --decode"));
    }

    [Fact]
    public async Task A_schema_file_in_another_encoding_is_refused()
    {
        File.WriteAllText(Path.Combine(_scratch.Path, "c.schema.json"), """{"const":"Köln"}""", Encoding.Latin1);

        Assert.Contains("not UTF-8", (await _shell.RunAsync("fastlog schema register c c.schema.json")).Errors);
    }

    [Fact]
    public async Task A_registry_with_TLS_is_trusted_by_the_client_properties()
    {
        await _shell.SucceedAsync("fastlog tls dev keys");
        await using var secured = await NodeHost.StartAsync(
            Path.Combine(_scratch.Path, "secured"),
            [
                "schema.registry.listeners=https://127.0.0.1:0",
                "ssl.keystore.type=PEM",
                $"ssl.keystore.location={_scratch.Path}/keys/broker.pem",
            ]);
        var line = $"fastlog schema compatibility --schema-registry {secured.SchemaRegistryUrl}";

        Assert.Equal("BACKWARD\n", await _shell.SucceedAsync(line + " --command-config keys/client.properties"));
        Assert.Contains("is not trusted", (await _shell.RunAsync(line)).Errors);
    }

    [Fact]
    public async Task A_broker_and_a_command_without_schemas_load_none_of_their_libraries()
    {
        Assert.SkipUnless(File.Exists($"{Checkout.Executable}.dll"), "A native executable loads no libraries of .NET.");
        Save("one", "hello\n");
        await _shell.SucceedAsync("fastlog produce t --file one");
        foreach (var line in (string[])["consume t --follow", "server --override listeners=PLAINTEXT://127.0.0.1:0 "
            + "--override log.dirs=own --override http.listeners="])
        {
            using var process = _shell.Start("fastlog " + line);
            try
            {
                _ = process.StandardError.ReadToEndAsync();

                // The record, or the line that says that the broker is ready.
                Assert.NotNull(await process.StandardOutput.ReadLineAsync().WaitAsync(4 * Wait.Limit));
                var mapped = await File.ReadAllTextAsync($"/proc/{process.Id}/maps");
                Assert.Contains("fastlog.dll", mapped);
                Assert.DoesNotMatch(@"/(Avro|protobuf-net[.\w]*|JsonSchema\.Net|Newtonsoft\.Json)\.dll", mapped);
            }
            finally
            {
                process.Kill();
                await process.WaitForExitAsync();
            }
        }
    }

    private void Save(string name, string text) => File.WriteAllText(Path.Combine(_scratch.Path, name), text);
}
