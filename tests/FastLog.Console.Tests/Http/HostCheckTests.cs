using System.Net;
using System.Net.Sockets;
using FastLog.Configs;
using FastLog.Http;
using FastLog.WebConsole.Health;
using FastLog.WebConsole.Http;

namespace FastLog.WebConsole.Tests.Http;

/// <summary>Where clients log in, a page of another site cannot read metrics or health under a name of its own.
/// </summary>
public sealed class HostCheckTests
{
    [Theory]
    [InlineData("PLAINTEXT", "other.example", "/metrics", 200, "# HELP")]
    [InlineData("PLAINTEXT", "other.example", "/health", 200, "details")]
    [InlineData("SASL_PLAINTEXT", "other.example", "/metrics", 403, "http.console.hosts")]
    [InlineData("SASL_PLAINTEXT", "other.example", "/health", 403, "http.console.hosts")]
    [InlineData("SASL_PLAINTEXT", "other.example", "/ready", 200, "summary")]
    [InlineData("SASL_PLAINTEXT", "other.example", "/in-sync", 503, "summary")]
    [InlineData("SASL_PLAINTEXT", "other.example", "/healthz", 200, "ok")]
    [InlineData("SASL_PLAINTEXT", "logs.example:9644", "/metrics", 200, "# HELP")]
    [InlineData("SASL_PLAINTEXT", "[::1]:9644", "/health", 200, "details")]
    public async Task The_host_counts_only_where_clients_log_in(
        string protocol, string host, string path, int status, string told)
    {
        string[] logins = protocol == "PLAINTEXT" ? [] : ["sasl.enabled.mechanisms=SCRAM-SHA-512"];
        var properties = ServerProperties.Empty.With(
            [$"listeners={protocol}://127.0.0.1:0", "http.console=off", "http.console.hosts=logs.example", .. logins]);
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        using var sockets = new HttpSockets([socket]);
        await using var console = await HttpConsole.StartAsync(
            sockets,
            new object(),
            new RecordingLogger(),
            node: new ConsoleNode(BrokerConfig.Parse(properties, "localhost").Config, [], () => []),
            probes: new HealthEndpoint(() => new HealthAnswer(true, true, "summary", "details")));
        using var client = new HttpClient { DefaultRequestHeaders = { Host = host } };

        using var response = await client.GetAsync(new Uri($"http://{socket.LocalEndPoint}{path}"));

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Contains(told, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
