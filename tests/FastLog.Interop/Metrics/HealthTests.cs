using System.Net;
using System.Text.Json.Nodes;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Metrics;

/// <summary><c>/health</c> and <c>/ready</c> as a probe sees them.</summary>
public sealed class HealthTests
{
    private const string Http = "http.listeners=http://127.0.0.1:0";

    [Fact]
    public async Task A_broker_is_ready_until_it_starts_without_one_of_its_directories()
    {
        using var data = new DataDirectory();
        await using var broker = await BrokerProcess.StartAsync(Http, $"log.dirs={data.Path}/a,{data.Path}/b");

        var well = await GetAsync(broker, "/ready", HttpStatusCode.OK);
        var disk = well["logDirectories"]![1]!;
        Assert.InRange((long)disk["freeBytes"]!, 1, (long)disk["totalBytes"]!);
        Assert.InRange((int)well["fileDescriptors"]!["open"]!, 3, (int)well["fileDescriptors"]!["max"]!);

        await broker.TerminateAsync();
        await File.WriteAllTextAsync($"{data.Path}/b/meta.properties", "");
        await broker.RestartAsync();

        await GetAsync(broker, "/ready", HttpStatusCode.ServiceUnavailable);
        var failed = await GetAsync(broker, "/health", HttpStatusCode.ServiceUnavailable);
        Assert.Contains(
            failed["checks"]!.AsArray(),
            check => (string?)check!["reason"] == $"these log directories are offline: {data.Path}/b");
    }

    [Fact]
    public async Task With_ACLs_a_probe_without_a_password_gets_the_status_and_no_names()
    {
        await using var broker = await BrokerProcess.StartAsync(
            Http, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");

        var answer = await GetAsync(broker, "/health", HttpStatusCode.OK);

        Assert.Equal(["status", "ready"], answer.AsObject().Select(property => property.Key));
    }

    private static async Task<JsonNode> GetAsync(BrokerProcess broker, string path, HttpStatusCode expected)
    {
        using var client = new HttpClient();
        using var response = await client.GetAsync(new Uri(await MetricsTests.AddressAsync(broker), path));
        Assert.Equal(expected, response.StatusCode);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
    }
}
