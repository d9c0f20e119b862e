using System.Diagnostics;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Targets;
using FastLog.Network;
using FastLog.Protocol;

namespace FastLog.LoadGen.Tiered;

/// <summary>A MinIO and the nodes that use it, in a folder that goes away with them.</summary>
internal sealed class TieredStand : IAsyncDisposable
{
    private const string KeyId = "runbench";
    private const string Secret = "made-up-secret";
    private const string Bucket = "history";

    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromMinutes(20);

    private readonly FreshFolder _folder;
    private readonly PinnedBlockPool _pool = new();
    private readonly List<BrokerProcess> _nodes = [];
    private readonly int _minioPort = FreePort.Find(1)[0];
    private readonly string[] _addresses;
    private BrokerProcess? _minio;

    private TieredStand(TieredOptions options, int nodesCount, CancellationToken cancellation)
    {
        Cancellation = cancellation;
        _folder = new FreshFolder(options.DataFolder);
        _addresses = [.. FreePort.Find(nodesCount).Select(port => $"127.0.0.1:{port}")];
        Proxy = new DelayProxy(_minioPort);
        Admin = new AdminClient(new ClientOptions { BootstrapServers = Address, ClientId = "runbench" });
    }

    public CancellationToken Cancellation { get; }

    public AdminClient Admin { get; }

    public DelayProxy Proxy { get; }

    /// <summary>Where clients reach node 1.</summary>
    public string Address => _addresses[0];

    /// <summary>Where brokers reach its controller.</summary>
    public string ControllerAddress { get; private set; } = "";

    /// <summary>What node 1 has printed.</summary>
    public string Output => File.ReadAllText(_folder.Below("node-1.txt"));

    /// <summary>What node 1 has used so far.</summary>
    public ProcessSnapshot Use => new ProcessProbe(_nodes[0].Pid).Take();

    /// <summary>MinIO's directory of the bucket, whose subdirectories are the folders in it.</summary>
    public string BucketDirectory => _folder.Below($"minio/{Bucket}");

    /// <exception cref="SuiteException">A process did not start.</exception>
    public static async Task<TieredStand> StartAsync(
        TieredOptions options, int nodesCount, bool usesProxy, CancellationToken cancellation)
    {
        var stand = new TieredStand(options, nodesCount, cancellation);
        try
        {
            await stand.StartMinioAsync(options.Minio);
            await stand.StartNodesAsync(options.Server, usesProxy ? stand.Proxy.Port : stand._minioPort);
            return stand;
        }
        catch
        {
            await stand.DisposeAsync();
            throw;
        }
    }

    /// <summary>Stops node 1, and returns how long it then takes to be ready.</summary>
    public async Task<TimeSpan> RestartAsync()
    {
        await _nodes[0].StopAsync();
        await _nodes[0].DisposeAsync();
        _nodes[0] = _nodes[0].StartAgain();
        await _nodes[0].WaitUntilReadyAsync(Cancellation);
        return Stopwatch.GetElapsedTime(_nodes[0].StartedAt);
    }

    public Task<BrokerConnection> ConnectAsync(string address) => BrokerConnection.OpenAsync(
        new BrokerEndpoint("127.0.0.1", System.Net.IPEndPoint.Parse(address).Port),
        new ClientOptions(),
        _pool,
        continuesOnReadLoop: false,
        Cancellation);

    /// <summary>Sends one request to node 1.</summary>
    public async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request)
        where TResponse : class, IResponse, new()
    {
        await using var connection = await ConnectAsync(Address);
        return await connection.RequestAsync(request, Cancellation);
    }

    /// <exception cref="SuiteException">It does not come to that.</exception>
    public async Task UntilAsync(string what, Func<Task<bool>> isSo, int pauseMs = 200)
    {
        for (var watch = Stopwatch.StartNew(); !await isSo(); await Task.Delay(pauseMs, Cancellation))
        {
            _nodes.ForEach(node => node.ThrowIfEnded());
            _minio?.ThrowIfEnded();
            if (watch.Elapsed > WaitTimeMax)
            {
                throw new SuiteException($"in {WaitTimeMax.TotalMinutes} minutes it did not come to this: {what}");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        foreach (var process in _nodes.Append(_minio).OfType<BrokerProcess>())
        {
            await process.DisposeAsync();
        }

        Proxy.Dispose();
        _folder.Dispose();
    }

    private Task StartMinioAsync(string program)
    {
        Directory.CreateDirectory(BucketDirectory);
        var address = $"127.0.0.1:{_minioPort}";
        var start = new ProcessStartInfo(program, ["server", "--certs-dir", "certs", "--address", address, "minio"])
        {
            WorkingDirectory = _folder.FolderPath,
            Environment =
            {
                ["HOME"] = _folder.FolderPath,
                ["MINIO_ROOT_USER"] = KeyId,
                ["MINIO_ROOT_PASSWORD"] = Secret,
                ["MINIO_UPDATE"] = "off",
                ["MINIO_BROWSER"] = "off",
                ["MINIO_CALLHOME_ENABLE"] = "off",
            },
        };
        _minio = new BrokerProcess(start, address, _folder.Below("minio.txt"), "API: ");
        return _minio.WaitUntilReadyAsync(Cancellation);
    }

    private Task StartNodesAsync(string program, int storePort)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        string[] tiering =
        [
            $"fastlog.remote.storage.url=s3://{Bucket}",
            $"fastlog.remote.storage.s3.endpoint=http://127.0.0.1:{storePort}",
            $"fastlog.remote.storage.s3.access.key.id={KeyId}",
            $"fastlog.remote.storage.s3.secret.access.key={Secret}",
        ];
        var nodes = BrokerSettings.OfCluster(_addresses, _folder.FolderPath).ToArray();
        ControllerAddress = nodes[0][0].Split("CONTROLLER://")[1];
        _nodes.AddRange(nodes.Select((settings, index) => BrokerProcess.Start(
            program, _addresses[index], [.. settings, .. tiering], _folder.Below($"node-{index + 1}.txt"))));
        return Task.WhenAll(_nodes.Select(node => node.WaitUntilReadyAsync(Cancellation)));
    }
}
