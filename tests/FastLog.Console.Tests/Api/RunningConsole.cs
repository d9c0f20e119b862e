using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Broker;
using FastLog.Configs;
using FastLog.WebConsole.Http;
using FastLog.WebConsole.Sessions;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>A broker with its console in this process, and a client that has the token.</summary>
public sealed class RunningConsole : IAsyncLifetime, IAsyncDisposable
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private HttpSockets _sockets = null!;
    private HttpConsole _console = null!;

    public string[] Properties { get; init; } = [];

    public HttpClient Http { get; } = new();

    public BrokerServer Broker { get; private set; } = null!;

    public ConsoleNode Node { get; private set; } = null!;

    public string BootstrapServers => Broker.EndPoints[0].EndPoint.ToString();

    public static BrokerConfig ConfigOf(params string[] properties) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config;

    public static async Task<RunningConsole> StartAsync(params string[] properties)
    {
        var console = new RunningConsole { Properties = properties };
        await console.InitializeAsync();
        return console;
    }

    public async Task InitializeAsync()
    {
        var config = ConfigOf(
        [
            "listeners=PLAINTEXT://127.0.0.1:0", $"log.dirs={_scratch.Path}", "offsets.topic.num.partitions=1",
            "log.initial.task.delay.ms=3600000", // Tests write records of 1970.
            .. Properties,
        ]);
        Broker = await BrokerServer.StartAsync(config, NullLoggerFactory.Instance, TimeProvider.System, default);
        Node = new ConsoleNode(config, Broker.EndPoints, () => []);
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        _sockets = new HttpSockets([socket]);
        _console = await HttpConsole.StartAsync(_sockets, Broker.AttachMetrics(), NullLogger.Instance, node: Node);
        Http.BaseAddress = new Uri($"http://{socket.LocalEndPoint}/api/v1/");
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

    public async Task DisposeAsync()
    {
        Http.Dispose();
        await _console.DisposeAsync();
        _sockets.Dispose();
        await Broker.DisposeAsync();
        _scratch.Dispose();
    }

    ValueTask IAsyncDisposable.DisposeAsync() => new(DisposeAsync());
}
