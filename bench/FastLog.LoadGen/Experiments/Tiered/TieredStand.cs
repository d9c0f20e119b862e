using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>A MinIO and the nodes that use it, in a folder that goes away with them.</summary>
internal sealed class TieredStand : Stand
{
    private const string KeyId = "runbench";
    private const string Secret = "made-up-secret";
    private const string Bucket = "history";

    private readonly int _minioPort = FreePort.Find(1)[0];
    private BrokerProcess? _minio;

    private TieredStand(Trial trial, int nodesCount)
        : base(trial, nodesCount: nodesCount) => (IsCluster, Proxy) = (true, new DelayProxy(_minioPort));

    public DelayProxy Proxy { get; }

    /// <summary>Where brokers reach the controller of node 1.</summary>
    public BrokerEndpoint Controller =>
        BrokerEndpoint.ParseList(CommandLines[0].Split("CONTROLLER://")[1].Split(' ')[0])[0];

    /// <summary>MinIO's directory of the bucket, whose subdirectories are the folders in it.</summary>
    public string BucketDirectory => Folder.Below($"minio/{Bucket}");

    /// <exception cref="BenchException">A process did not start.</exception>
    public static async Task<TieredStand> StartAsync(Trial trial, int nodesCount, bool usesProxy)
    {
        var stand = new TieredStand(trial, nodesCount);
        try
        {
            await stand.StartMinioAsync(trial.Plan.Minio);
            await stand.StartNodesAsync(usesProxy ? stand.Proxy.Port : stand._minioPort);
            return stand;
        }
        catch
        {
            await stand.DisposeAsync();
            throw;
        }
    }

    public override void ThrowIfEnded()
    {
        base.ThrowIfEnded();
        _minio?.ThrowIfEnded();
    }

    public override async ValueTask DisposeAsync()
    {
        if (_minio is not null)
        {
            await _minio.DisposeAsync();
        }

        Proxy.Dispose();
        await base.DisposeAsync();
    }

    private Task StartMinioAsync(string program)
    {
        Directory.CreateDirectory(BucketDirectory);
        var address = $"127.0.0.1:{_minioPort}";
        var start = new ProcessStartInfo(program, ["server", "--certs-dir", "certs", "--address", address, "minio"])
        {
            WorkingDirectory = Folder.FolderPath,
            Environment =
            {
                ["HOME"] = Folder.FolderPath,
                ["MINIO_ROOT_USER"] = KeyId,
                ["MINIO_ROOT_PASSWORD"] = Secret,
                ["MINIO_UPDATE"] = "off",
                ["MINIO_BROWSER"] = "off",
                ["MINIO_CALLHOME_ENABLE"] = "off",
            },
        };
        _minio = new BrokerProcess(start, address, Folder.Below("minio.txt"), "API: ");
        return _minio.WaitUntilReadyAsync(Cancellation);
    }

    private Task StartNodesAsync(int storePort)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        return StartAsync(
            $"fastlog.remote.storage.url=s3://{Bucket}",
            $"fastlog.remote.storage.s3.endpoint=http://127.0.0.1:{storePort}",
            $"fastlog.remote.storage.s3.access.key.id={KeyId}",
            $"fastlog.remote.storage.s3.secret.access.key={Secret}");
    }
}
