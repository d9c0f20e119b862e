using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using FastLog.Testing.Programs;

namespace FastLog.Testing.Stores;

/// <summary>A real S3 server on loopback, with empty buckets and made-up credentials.</summary>
public sealed class MinioServer : IAsyncDisposable
{
    public const string Bucket = "history";
    public const string TableBucket = "made-up--table-s3";
    public const string KeyId = "made-up-key-id";
    public const string Secret = "made-up-secret-of-the-tests";
    public const string KmsKeyId = "made-up-kms-key";

    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(2);

    private readonly ScratchDirectory _data = new(isInMemory: true);
    private readonly ConcurrentQueue<string?> _output = [];

    // Bound and not listening, it keeps the port from everybody who does not ask for it by its number.
    private readonly Socket _portHolder = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Process _process;

    // For the SDK in this process and in those that it starts.
    static MinioServer() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    private MinioServer()
    {
        _portHolder.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Port = ((IPEndPoint)_portHolder.LocalEndPoint!).Port;
        Directory.CreateDirectory(Path.Combine(_data.Path, "drive", Bucket));
        Directory.CreateDirectory(Path.Combine(_data.Path, "drive", TableBucket));
        string[] arguments =
            ["server", "--quiet", "--certs-dir", "certs", "--address", $"127.0.0.1:{Port}", "drive"];
        _process = Process.Start(new ProcessStartInfo(Program, arguments)
        {
            WorkingDirectory = _data.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["HOME"] = _data.Path,
                ["MINIO_ROOT_USER"] = KeyId,
                ["MINIO_ROOT_PASSWORD"] = Secret,
                ["MINIO_KMS_SECRET_KEY"] = $"{KmsKeyId}:{Convert.ToBase64String(new byte[32])}",
                ["MINIO_UPDATE"] = "off",
                ["MINIO_BROWSER"] = "off",
                ["MINIO_CALLHOME_ENABLE"] = "off",
            },
        })!;
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>What FASTLOG_TEST_MINIO names, or what tools/test.sh has installed beside the build's output.</summary>
    public static string Program { get; } = Environment.GetEnvironmentVariable("FASTLOG_TEST_MINIO")
        ?? Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../minio/bin/minio"));

    public int Port { get; }

    public static async Task<MinioServer> StartAsync()
    {
        Needs.That(
            File.Exists(Program),
            "MinIO is missing. Install micromamba and run tools/test.sh, or set FASTLOG_TEST_MINIO to its path.");
        var server = new MinioServer();
        try
        {
            await server.WaitUntilReadyAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>A broker's properties for this store, as <c>key=value</c>.</summary>
    /// <param name="prefix">Keeps tests apart that share the server.</param>
    /// <param name="port">That of a <see cref="StoreProxy"/> in front of it.</param>
    public string[] Settings(string prefix, int? port = null) => SettingsAt(prefix, port ?? Port);

    /// <summary>The same for any server on loopback.</summary>
    public static string[] SettingsAt(string prefix, int port) =>
    [
        $"fastlog.remote.storage.url=s3://{Bucket}/{prefix}",
        $"fastlog.remote.storage.s3.endpoint=http://127.0.0.1:{port}",
        $"fastlog.remote.storage.s3.access.key.id={KeyId}",
        $"fastlog.remote.storage.s3.secret.access.key={Secret}",
    ];

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _portHolder.Dispose();
        _data.Dispose();
    }

    // Until it has loaded its buckets and users it answers 503, and then it refuses a request without a signature.
    private async Task WaitUntilReadyAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (var watch = Stopwatch.StartNew(); !_process.HasExited && watch.Elapsed < StartTimeMax;)
        {
            try
            {
                using var health = await http.GetAsync($"http://127.0.0.1:{Port}/minio/health/cluster");
                using var listing = await http.GetAsync($"http://127.0.0.1:{Port}/{Bucket}");
                if (health.IsSuccessStatusCode && listing.StatusCode == HttpStatusCode.Forbidden)
                {
                    return;
                }
            }
            catch (HttpRequestException)
            {
                // It does not listen yet.
            }

            await Task.Delay(20);
        }

        Assert.Fail($"MinIO did not start. It wrote:\n{string.Join('\n', _output)}");
    }
}
