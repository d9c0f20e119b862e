using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using FastLog.Testing.Programs;

namespace FastLog.Testing.Stores;

/// <summary>Microsoft's emulator of Blob Storage on loopback, with one empty container and a made-up account. The first
/// test that asks for its port starts it.</summary>
public sealed class AzuriteServer : IAsyncLifetime
{
    public const string Account = "madeup";
    public const string Container = "history";

    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(2);
    private static readonly string Script = Path.GetFullPath(
        "../../../../tests/azurite/node_modules/.bin/azurite-blob", AppContext.BaseDirectory);

    private readonly ScratchDirectory _folder = new(isInMemory: true);
    private readonly Lazy<Task<int>> _port;
    private Process? _process;

    public AzuriteServer() => _port = new(StartAsync);

    public static string Key { get; } = Convert.ToBase64String("the made-up key of the tests"u8);

    /// <summary>A broker's properties for this store, as <c>key=value</c>.</summary>
    /// <param name="prefix">Keeps tests apart that share the server.</param>
    /// <param name="port">That of the server, or of a <see cref="StoreProxy"/> in front of it.</param>
    public static string[] Settings(string prefix, int port) =>
    [
        $"fastlog.remote.storage.url=azure://{Account}/{Container}/{prefix}",
        $"fastlog.remote.storage.azure.endpoint=http://127.0.0.1:{port}/{Account}",
        $"fastlog.remote.storage.azure.account.key={Key}",
    ];

    public Task<int> GetPortAsync() => _port.Value;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
            _process.Dispose();
        }

        _folder.Dispose();
    }

    // An account SAS is signed here, so that test projects do not get the SDK from this one.
    private static async Task CreateContainerAsync(int port)
    {
        const string Expiry = "2999-01-01T00:00:00Z";
        const string Version = "2019-12-12";
        var signed = Encoding.UTF8.GetBytes($"{Account}\nw\nb\nc\n\n{Expiry}\n\n\n{Version}\n");
        var signature = Convert.ToBase64String(HMACSHA256.HashData(Convert.FromBase64String(Key), signed));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var response = await http.PutAsync(
            $"http://127.0.0.1:{port}/{Account}/{Container}?restype=container"
            + $"&sp=w&ss=b&srt=c&se={Expiry}&sv={Version}&sig={Uri.EscapeDataString(signature)}",
            null);
        response.EnsureSuccessStatusCode();
    }

    private async Task<int> StartAsync()
    {
        Needs.Program("node");
        Needs.That(File.Exists(Script), "Azurite is missing. Run npm ci in tests/azurite.");
        string[] arguments =
        [
            Script, "--blobHost", "127.0.0.1", "--blobPort", "0", "--disableTelemetry", "--inMemoryPersistence",
            "--silent",
        ];
        _process = Process.Start(new ProcessStartInfo("node", arguments)
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["AZURITE_ACCOUNTS"] = $"{Account}:{Key}" },
        })!;
        var errors = _process.StandardError.ReadToEndAsync();
        while (await _process.StandardOutput.ReadLineAsync().WaitAsync(StartTimeMax) is { } line)
        {
            if (Regex.Match(line, @"listens on (http://\S+)") is { Success: true } listening)
            {
                var port = new Uri(listening.Groups[1].Value).Port;
                await CreateContainerAsync(port);
                return port;
            }
        }

        throw new IOException($"Azurite did not start. It wrote:\n{await errors}");
    }
}
