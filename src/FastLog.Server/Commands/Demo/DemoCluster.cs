using System.Globalization;
using System.Net;
using System.Net.Sockets;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Server.Commands.Demo;

/// <summary>Several nodes on this machine, each broker and controller, that end together.</summary>
internal sealed class DemoCluster : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PauseBetweenLooks = TimeSpan.FromMilliseconds(50);

    private readonly List<DemoNode> _nodes = [];
    private readonly string? _removed;

    private DemoCluster(string? removed, IEnumerable<int> ports)
    {
        _removed = removed;
        BootstrapServers = string.Join(',', ports.Select(port => $"127.0.0.1:{port}"));
    }

    /// <summary>What a client is given to connect to.</summary>
    public string BootstrapServers { get; }

    /// <summary>The nodes.</summary>
    public IReadOnlyList<DemoNode> Nodes => _nodes;

    /// <summary>Starts the processes.</summary>
    /// <param name="count">How many.</param>
    /// <param name="firstPort">The first of two ports for each node; null for free ones.</param>
    /// <param name="data">Where the data lies and stays; null for a directory that is removed at the end.</param>
    /// <exception cref="IOException">The directory cannot be used, or is that of another number of nodes.</exception>
    public static DemoCluster Start(int count, int? firstPort, string? data)
    {
        var directory = data ?? Directory.CreateTempSubdirectory("fastlog-demo-").FullName;
        var ports = firstPort is { } first ? [.. Enumerable.Range(first, 2 * count)] : FreePorts(2 * count);
        var clusterId = FindClusterId(directory, count) ?? UuidText.Format(StorageFormatter.NewId());
        var cluster = new DemoCluster(data is null ? directory : null, ports.Take(count));
        for (var id = 1; id <= count; id++)
        {
            var home = HomeOf(directory, id);
            Directory.CreateDirectory(home);
            var properties = Path.Combine(home, "server.properties");
            File.WriteAllText(properties, Properties(id, clusterId, Path.Combine(home, "data"), ports));
            cluster._nodes.Add(DemoNode.Start(id, properties, Path.Combine(home, "server.log"), cluster._removed));
        }

        return cluster;
    }

    /// <summary>Waits until a client sees all brokers, whichever it asks.</summary>
    /// <exception cref="IOException">A node has ended, or it takes too long.</exception>
    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(StartTimeMax);
        try
        {
            foreach (var server in BootstrapServers.Split(','))
            {
                await WaitUntilSeesAllAsync(server, deadline.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                $"no client sees {_nodes.Count} brokers after {StartTimeMax.TotalSeconds} s; "
                + "--data DIR keeps the nodes' logs");
        }
    }

    /// <summary>Ends all nodes, and removes what is not to stay.</summary>
    public async ValueTask DisposeAsync()
    {
        _nodes.ForEach(node => node.Stop());
        var all = Task.WhenAll(_nodes.Select(node => node.Ended));
        if (await Task.WhenAny(all, Task.Delay(StopTimeMax)).ConfigureAwait(false) != all)
        {
            _nodes.ForEach(node => node.Kill());
            await all.ConfigureAwait(false);
        }

        _nodes.ForEach(node => node.Dispose());
        if (_removed is not null && Directory.Exists(_removed))
        {
            Directory.Delete(_removed, recursive: true);
        }
    }

    private static string HomeOf(string directory, int id) =>
        Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"node-{id}"));

    /// <summary>The id of the cluster that a demo of before has left in a directory, or null.</summary>
    private static string? FindClusterId(string directory, int count)
    {
        var there = Directory.Exists(directory) ? Directory.GetDirectories(directory, "node-*").Length : 0;
        if (there > 0 && there != count)
        {
            throw new IOException(
                $"{directory} is of {there} node{(there == 1 ? "" : "s")}, not of {count}: add --nodes {there}, "
                + "or take another directory");
        }

        var data = Path.Combine(HomeOf(directory, 1), "data");
        return there > 0 && Directory.Exists(data) ? MetaProperties.Read(new PosixFileSystem(), data)?.ClusterId : null;
    }

    private static string Properties(int id, string clusterId, string data, int[] ports)
    {
        var count = ports.Length / 2;
        var voters = Enumerable.Range(1, count).Select(voter => $"{voter}@127.0.0.1:{ports[count + voter - 1]}");
        return $"""
            process.roles=broker,controller
            node.id={id}
            cluster.id={clusterId}
            controller.quorum.voters={string.Join(',', voters)}
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:{ports[id - 1]},CONTROLLER://127.0.0.1:{ports[count + id - 1]}
            log.dirs={data}
            http.listeners=
            group.initial.rebalance.delay.ms=0

            """;
    }

    // All are held until the last is found, so that none is given twice.
    private static int[] FreePorts(int count)
    {
        var sockets = Enumerable.Range(0, count)
            .Select(_ => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)).ToList();
        try
        {
            return
            [
                .. sockets.Select(socket =>
                {
                    socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
                    return ((IPEndPoint)socket.LocalEndPoint!).Port;
                }),
            ];
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    private async Task WaitUntilSeesAllAsync(string server, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = server });
        while (!await SeesAllAsync(admin, cancellationToken).ConfigureAwait(false))
        {
            if (_nodes.Find(node => node.Ended.IsCompleted) is { } dead)
            {
                throw new IOException(await dead.Ended.ConfigureAwait(false));
            }

            await Task.Delay(PauseBetweenLooks, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> SeesAllAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            var brokers = await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
            return brokers.Count(broker => !broker.IsFenced) == _nodes.Count;
        }
        catch (KafkaException)
        {
            return false;
        }
    }
}
