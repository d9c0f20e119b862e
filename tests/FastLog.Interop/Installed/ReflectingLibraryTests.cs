using System.Net.Http.Json;
using System.Text.Json.Nodes;
using FastLog.Interop.Harness;
using Google.Protobuf.Reflection;

namespace FastLog.Interop.Installed;

/// <summary>
/// The libraries that the native compiler warns of (tools/packaging/native-warnings.txt), each through the executable.
/// tools/release/native-check.sh runs these against the native one.
/// </summary>
public sealed class ReflectingLibraryTests(ReflectingLibraryTests.Node node)
    : IClassFixture<ReflectingLibraryTests.Node>
{
    [Fact]
    public async Task Avro_reads_the_properties_of_a_schema()
    {
        const string Price = """
            {"type":"record","name":"Price","owners":{"ids":[1,2.5,null,true]},"fields":[{"name":"net","pii":false,
            "type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":2},"default":"a"}]}
            """;

        var stored = JsonNode.Parse(await RegisterAsync("AVRO", Price))!;

        Assert.Equal("[1,2.5,null,true]", stored["owners"]!["ids"]!.ToJsonString());
    }

    [Fact]
    public async Task Protobuf_net_reads_every_type_of_field_and_writes_the_descriptor()
    {
        string[] types =
        [
            "double", "float", "int64", "uint64", "int32", "fixed64", "fixed32", "bool", "string", "bytes", "uint32",
            "sfixed32", "sfixed64", "sint32", "sint64",
        ];
        var fields = string.Concat(types.Select((type, index) => $"repeated {type} f{index} = {index + 1}; "));

        var stored = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(await RegisterAsync(
            "PROTOBUF", $$"""syntax = "proto2"; option optimize_for = CODE_SIZE; message All { {{fields}} }""")));

        Assert.Equal(types, stored.MessageType[0].Field.Select(field => $"{field.Type}".ToLowerInvariant()));
        Assert.All(stored.MessageType[0].Field, field => Assert.Equal("Repeated", $"{field.Label}"));
        Assert.Equal("CodeSize", $"{stored.Options.OptimizeFor}");
    }

    [Fact]
    public async Task ASP_NET_Core_describes_the_parameters_of_the_console()
    {
        using var http = new HttpClient();

        var paths = (await http.GetFromJsonAsync<JsonNode>($"{node.ConsoleUrl}/api"))!["paths"]!;

        var size = ParameterOf("/api/v1/topics", "Size");
        Assert.Equal(25, (int)size["schema"]!["default"]!);
        Assert.Equal("Items on a page, at most 500.", $"{size["description"]}");
        Assert.Equal("array", $"{ParameterOf("/api/v1/export", "prefix")["schema"]!["type"]}");
        Assert.Null(paths["/api/v1/export"]!["get"]!["requestBody"]);

        JsonNode ParameterOf(string path, string name) =>
            paths[path]!["get"]!["parameters"]!.AsArray()
                .Single(one => name.Equals($"{one!["name"]}", StringComparison.OrdinalIgnoreCase))!;
    }

    /// <returns>The schema as the registry serves it, for Protobuf as a descriptor.</returns>
    private async Task<string> RegisterAsync(string schemaType, string schema)
    {
        using var http = new HttpClient();
        var versions = $"{node.RegistryUrl}/subjects/{schemaType}/versions";
        using var answer = await http.PostAsJsonAsync(versions, new { schemaType, schema });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return $"{(await http.GetFromJsonAsync<JsonNode>($"{versions}/1?format=serialized"))!["schema"]}";
    }

    public sealed class Node : IAsyncLifetime
    {
        private BrokerProcess _broker = null!;

        public string RegistryUrl { get; } = $"http://127.0.0.1:{LoopbackPort.Free()}";

        public string ConsoleUrl { get; } = $"http://127.0.0.1:{LoopbackPort.Free()}";

        public async ValueTask InitializeAsync() => _broker =
            await BrokerProcess.StartAsync($"schema.registry.listeners={RegistryUrl}", $"http.listeners={ConsoleUrl}");

        public async ValueTask DisposeAsync() => await _broker.DisposeAsync();
    }
}
