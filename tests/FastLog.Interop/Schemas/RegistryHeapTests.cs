using System.Net.Http.Json;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Schemas;

public sealed class RegistryHeapTests
{
    private const int VersionsCount = 60;

    [Fact]
    public async Task A_check_against_many_wide_versions_fits_the_heap_of_a_small_container()
    {
        var url = $"http://127.0.0.1:{LoopbackPort.Free()}";
        var port = LoopbackPort.Free();
        using var data = new DataDirectory();
        await using var broker = RunningProgram.Start(
            TestRunPaths.Server,
            ["server", .. BrokerProcess.Arguments(port, data.Path, $"schema.registry.listeners={url}")],
            _ => { },
            new Dictionary<string, string>
            {
                ["DOTNET_ROOT"] = BrokerProcess.DotnetRoot,
                ["DOTNET_GCHeapHardLimit"] = $"0x{144 << 20:X}",
            });
        Assert.NotNull(await broker.Output.FirstAsync(line => line.Contains($":{port}", StringComparison.Ordinal))
            .WaitAsync(TimeSpan.FromMinutes(1)));
        using var http = new HttpClient { BaseAddress = new(url) };

        // An import is not checked, so it makes the history quickly.
        await SendAsync(HttpMethod.Put, "mode", new { mode = "IMPORT" });
        for (var version = 1; version <= VersionsCount; version++)
        {
            await RegisterAsync(version, id: version);
        }

        await SendAsync(HttpMethod.Put, "mode", new { mode = "READWRITE" });
        await SendAsync(HttpMethod.Put, "config", new { compatibility = "BACKWARD_TRANSITIVE" });
        await RegisterAsync(VersionsCount + 1, id: null);
        Assert.DoesNotContain("OutOfMemory", broker.Output.ToString(), StringComparison.Ordinal);

        Task RegisterAsync(int version, int? id) => SendAsync(
            HttpMethod.Post, "subjects/wide/versions", new { id, schemaType = "JSON", schema = Table(1000 + version) });

        async Task SendAsync(HttpMethod method, string path, object body)
        {
            using var answer = await http.SendAsync(new(method, path) { Content = JsonContent.Create(body) });
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        }
    }

    private static string Table(int columnsCount)
    {
        var columns = Enumerable.Range(0, columnsCount)
            .Select(i => $$""" "column{{i}}":{"type":["string","null"],"maxLength":255}""");
        return """{"type":"object","additionalProperties":false,"properties":{""" + string.Join(',', columns) + "}}";
    }
}
