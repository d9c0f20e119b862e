using System.Text;
using System.Text.Json.Nodes;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Iceberg;

/// <summary>SeaweedFS on loopback: an S3 server, and a REST catalog that we did not write.</summary>
internal sealed class SeaweedServer : IAsyncDisposable
{
    /// <summary>An ordinary bucket, beside that of the catalog's tables.</summary>
    public const string Bucket = "plain";

    private const string KeyId = "made-up-key-id";
    private const string Secret = "made-up-secret";

    private static readonly string Program = Path.Combine(TestRunPaths.Repository, "artifacts", "weed", "bin", "weed");

    private static readonly string[] PortFlags =
    [
        "master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc",
        "s3.port", "s3.port.grpc", "s3.port.iceberg",
    ];

    private readonly ScratchDirectory _data = new(isInMemory: true);
    private readonly Dictionary<string, int> _ports = PortFlags.ToDictionary(flag => flag, _ => LoopbackPort.Free());
    private readonly RunningProgram _process;

    private SeaweedServer() => _process = RunningProgram.Start(
        Program,
        [
            "-logtostderr", "server", $"-dir={_data.Path}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
            "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=64", "-volume.max=64",
            "-volume.minFreeSpace=0", "-s3", $"-s3.localSocket={_data.Path}/s3.sock",
            $"-filer.localSocket={_data.Path}/filer.sock", .. _ports.Select(port => $"-{port.Key}={port.Value}"),
        ],
        _ => { },
        Variables);

    public string CatalogUrl => $"http://127.0.0.1:{_ports["s3.port.iceberg"]}";

    /// <summary>How FastLog reaches the store, as <c>key=value</c>.</summary>
    public string[] Settings =>
    [
        $"fastlog.remote.storage.s3.endpoint={StoreUrl}",
        $"fastlog.remote.storage.s3.access.key.id={KeyId}",
        $"fastlog.remote.storage.s3.secret.access.key={Secret}",
    ];

    /// <summary>The same for the engines.</summary>
    public JsonObject EngineProperties => new()
    {
        ["s3.endpoint"] = StoreUrl,
        ["s3.region"] = "us-east-1",
        ["s3.access-key-id"] = KeyId,
        ["s3.secret-access-key"] = Secret,
    };

    private string StoreUrl => $"http://127.0.0.1:{_ports["s3.port"]}";

    private Dictionary<string, string> Variables => new()
    {
        ["GOGC"] = "400",
        ["HOME"] = _data.Path,
        ["TMPDIR"] = _data.Path,
        ["AWS_ACCESS_KEY_ID"] = KeyId,
        ["AWS_SECRET_ACCESS_KEY"] = Secret,
        ["AWS_EC2_METADATA_DISABLED"] = "true",
    };

    public static async Task<SeaweedServer> StartAsync()
    {
        Needs.That(File.Exists(Program), "SeaweedFS is missing. Install micromamba and run tools/test.sh.");
        var server = new SeaweedServer();
        try
        {
            await server.CreateBucketsAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _data.Dispose();

        // No flag moves these sockets.
        foreach (var (flag, port) in _ports.Where(one => one.Key.EndsWith("grpc", StringComparison.Ordinal)))
        {
            File.Delete($"/tmp/seaweedfs-{flag.Split('.')[0]}-grpc-{port}.sock");
        }
    }

    private async Task CreateBucketsAsync()
    {
        await _process.Output.FirstAsync(line => line.Contains("Start Iceberg REST", StringComparison.Ordinal))
            .WaitAsync(4 * Wait.Limit);
        var commands = $"s3tables.bucket -create -name warehouse -account admin\ns3.bucket.create -name {Bucket}\n";
        await ExternalProgram.SucceedAsync(
            Program, ["shell", Address("master"), Address("filer")], Encoding.UTF8.GetBytes(commands), Variables);

        string Address(string role) => $"-{role}=127.0.0.1:{_ports[$"{role}.port"]}.{_ports[$"{role}.port.grpc"]}";
    }
}
