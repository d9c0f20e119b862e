using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Hosting;

namespace FastLog.Registry.Tests;

/// <summary>A node with its registry, on a directory that is gone with it.</summary>
internal sealed class RegistryNode : IAsyncDisposable
{
    public const string Listener = "schema.registry.listeners=http://127.0.0.1:0";

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private string[] _properties = [];

    public NodeHost Host { get; private set; } = null!;

    public Rest Rest { get; private set; } = null!;

    public static async Task<RegistryNode> StartAsync(params string[] properties)
    {
        var node = new RegistryNode { _properties = [Listener, .. properties] };
        await node.OpenAsync();
        return node;
    }

    public AdminClient NewAdmin() => new(new ClientOptions { BootstrapServers = Host.BootstrapServers });

    public Producer NewProducer() => new(new ProducerOptions { BootstrapServers = Host.BootstrapServers });

    public async Task RestartAsync(params string[] more)
    {
        await Host.DisposeAsync();
        _properties = [.. _properties, .. more];
        await OpenAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _scratch.Dispose();
    }

    private async Task OpenAsync()
    {
        Host = await NodeHost.StartAsync(_scratch.Path, [ScratchDirectory.SmallJournal, .. _properties]);
        Rest = new Rest(Host.SchemaRegistryUrl!);
    }
}

/// <summary>Asks a registry as curl would. A request is its method and path, such as <c>GET subjects</c>.</summary>
internal sealed record Rest(Uri Url, string? Login = null, HttpClient? Client = null)
{
    private static readonly HttpClient Shared = new();

    /// <summary>An Avro record with fields of type int; those that end in ? have a default.</summary>
    public static string Record(string name, params string[] fields) => JsonSerializer.Serialize(new
    {
        type = "record",
        name,
        fields = fields.Select(object (field) => field.EndsWith('?')
            ? new { name = field[..^1], type = "int", @default = 0 }
            : new { name = field, type = "int" }),
    });

    public async Task<int> RegisterAsync(string subject, string schema) =>
        (int)(await AskAsync($"POST subjects/{subject}/versions", new { schema }))["id"]!;

    public async Task<JsonNode> AskAsync(string request, object? body = null) =>
        JsonNode.Parse(await TextAsync(request, body))!;

    public async Task<string> TextAsync(string request, object? body = null)
    {
        var (status, text) = await SendAsync(request, body);
        Assert.True(status == 200, $"{request}: {text}");
        return text;
    }

    /// <returns>The message.</returns>
    public async Task<string> RefusedAsync(int errorCode, string request, object? body = null)
    {
        var (status, text) = await SendAsync(request, body);
        Assert.True(text.StartsWith($"{{\"error_code\":{errorCode},"), $"{request}: {text}");
        Assert.StartsWith($"{status}", $"{errorCode}");
        return (string)JsonNode.Parse(text)!["message"]!;
    }

    public async Task<(int Status, string Text)> SendAsync(
        string request, object? body = null, Action<HttpRequestMessage>? change = null)
    {
        var parts = request.Split(' ', 2);
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), Url + parts[1]);
        message.Content = body is null ? null : new StringContent(
            body as string ?? JsonSerializer.Serialize(body), Encoding.UTF8, "application/vnd.schemaregistry.v1+json");
        message.Headers.Authorization = Login is null
            ? null
            : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Login)));
        change?.Invoke(message);
        using var response = await (Client ?? Shared).SendAsync(message);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
