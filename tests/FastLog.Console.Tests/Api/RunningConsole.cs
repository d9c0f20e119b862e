using System.Text;
using System.Text.Json.Nodes;
using FastLog.Broker;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.WebConsole.Sessions;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>A broker with its console in this process, and a client that has the token.</summary>
public sealed class RunningConsole : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _host = null!;

    public string[] Properties { get; init; } = [];

    public HttpClient Http { get; } = new();

    public BrokerServer Broker => _host.Server;

    public ConsoleNode Node => new(_host.Config, _host.EndPoints, () => []);

    public string BootstrapServers => _host.BootstrapServers;

    public Uri? RegistryUrl => _host.SchemaRegistryUrl;

    public static BrokerConfig ConfigOf(params string[] properties) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config;

    public static async Task<RunningConsole> StartAsync(params string[] properties)
    {
        var console = new RunningConsole { Properties = properties };
        await console.InitializeAsync();
        return console;
    }

    public async ValueTask InitializeAsync()
    {
        _host = await NodeHost.StartAsync(_scratch.Path,
        [
            "http.listeners=http://127.0.0.1:0", "offsets.topic.num.partitions=1",
            "log.initial.task.delay.ms=3600000", // Tests write records of 1970.
            ScratchDirectory.SmallJournal,
            .. Properties,
        ]);
        Http.BaseAddress = new Uri($"http://{_host.HttpEndPoints[0]}/api/v1/");
        if (!Node.IsOff)
        {
            Http.DefaultRequestHeaders.Add(RequestRules.TokenHeader, (string?)(await GetAsync("session"))["token"]);
        }
    }

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Http.GetStringAsync(path))!;

    /// <summary>Sends "METHOD path"; single quotes in the body stand for double ones.</summary>
    public async Task<(int Status, string Text)> SendAsync(string line, string? body = null, string? header = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(line.Split(' ')[0]), line.Split(' ')[1]);
        request.Content =
            body is null ? null : new StringContent(body.Replace('\'', '"'), Encoding.UTF8, "application/json");
        if (header?.Split(": ") is [var name, var value])
        {
            request.Headers.Add(name, value);
        }

        using var response = await Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _host.DisposeAsync();
        _scratch.Dispose();
    }
}
