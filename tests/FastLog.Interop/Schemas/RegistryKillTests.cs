using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using FastLog.Interop.Cluster;

namespace FastLog.Interop.Schemas;

public sealed class RegistryKillTests(ITestOutputHelper output)
{
    private readonly ConcurrentQueue<(int Id, int Version, string Schema)> _acknowledged = [];
    private readonly ConcurrentDictionary<int, string> _urlsOfLiving = [];
    private readonly HttpClient _http = new();

    [Fact]
    public async Task While_the_leader_is_killed_again_and_again_all_nodes_register_and_no_id_is_given_twice()
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(
            3, "schema.registry.listeners=http://127.0.0.1:0");
        (await _http.GetAsync(UrlOf(cluster.Node(1)) + "subjects")).EnsureSuccessStatusCode();
        (await _http.PutAsJsonAsync(UrlOf(cluster.Node(1)) + "config", new { compatibility = "NONE" }))
            .EnsureSuccessStatusCode();
        cluster.Nodes.ToList().ForEach(node => _urlsOfLiving[node.Id] = UrlOf(node));
        using var done = new CancellationTokenSource();
        var writers = Task.WhenAll(cluster.Nodes.Select(node => WriteAsync(node, done.Token)));
        try
        {
            for (var round = 0; round < 2; round++)
            {
                await UntilMoreAsync();
                var leader = await cluster.LeaderAsync("_schemas", 0);
                _urlsOfLiving.Remove(leader.Id, out _);
                await leader.KillAsync();
                await UntilMoreAsync();
                await leader.StartAsync();
                _urlsOfLiving[leader.Id] = UrlOf(leader);
                await cluster.UntilInSyncAsync("_schemas");
            }
        }
        finally
        {
            await done.CancelAsync();
        }

        await cluster.KillAllAsync();
        await writers;
        await cluster.StartStoppedAsync();

        output.WriteLine($"{_acknowledged.Count} registrations were acknowledged.");
        Assert.Distinct(_acknowledged.Select(one => one.Id));
        foreach (var node in cluster.Nodes)
        {
            JsonElement[] all = [];
            await cluster.UntilAsync($"node {node.Id} answers", async () =>
            {
                using var answer = await _http.GetAsync(UrlOf(node) + "schemas");
                all = answer.IsSuccessStatusCode ? (await answer.Content.ReadFromJsonAsync<JsonElement[]>())! : [];
                return answer.IsSuccessStatusCode;
            });
            var stored = all.Select(Read).ToList();
            Assert.Empty(_acknowledged.Except(stored));
            Assert.Distinct(stored.Select(one => one.Id));
            Assert.Equal(Enumerable.Range(1, stored.Count), stored.Select(one => one.Version));
        }

        Task UntilMoreAsync()
        {
            var count = _acknowledged.Count + 20;
            return cluster.UntilAsync("schemas are registered", () => Task.FromResult(_acknowledged.Count >= count));
        }
    }

    private static string UrlOf(ClusterNode node)
    {
        const string Line = @"Schema registry on (\S+)";
        Wait.Until(() => Regex.IsMatch(node.Output, Line));
        return Regex.Match(node.Output, Line).Groups[1].Value;
    }

    private static (int Id, int Version, string Schema) Read(JsonElement json) => (
        json.GetProperty("id").GetInt32(),
        json.GetProperty("version").GetInt32(),
        json.GetProperty("schema").GetString()!);

    private async Task WriteAsync(ClusterNode node, CancellationToken done)
    {
        for (var count = 0; !done.IsCancellationRequested; count++)
        {
            var schema = $$"""{"type":"enum","name":"E","symbols":["n{{node.Id}}_{{count}}"]}""";
            try
            {
                var url = _urlsOfLiving.GetValueOrDefault(node.Id) ?? throw new HttpRequestException("It is dead.");
                using var answer = await _http.PostAsJsonAsync(url + "subjects/s/versions", new { schema });
                if ((int)answer.StatusCode < 500)
                {
                    var json = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
                    _acknowledged.Enqueue(Read(json) with { Schema = schema });
                }
            }
            catch (HttpRequestException e) when (e.StatusCode is null)
            {
                // The node is dead.
            }

            await Task.Delay(10, CancellationToken.None);
        }
    }
}
