using System.Globalization;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Server.Commands.Demo;

/// <summary>Several nodes on this machine, each broker and controller, that end together.</summary>
internal sealed class DemoCluster : IAsyncDisposable
{
    private const int UsualBrokerPort = 9092;
    private const int UsualConsolePort = 9644;
    private const int UsualRegistryPort = 8081;

    private static readonly string[] Racks = ["a", "b", "c"];
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PauseBetweenLooks = TimeSpan.FromMilliseconds(50);

    private readonly List<DemoNode> _nodes = [];
    private readonly LoopbackCluster _layout;
    private readonly ReservedPorts _console;
    private readonly ReservedPorts _registry;
    private readonly string? _removed;

    private DemoCluster(LoopbackCluster layout, ReservedPorts console, ReservedPorts registry, string? removed)
    {
        _layout = layout;
        _console = console;
        _registry = registry;
        _removed = removed;
    }

    /// <summary>What a client is given to connect to.</summary>
    public string BootstrapServers => _layout.BootstrapServers;

    /// <summary>Whether a client that is told no address finds this cluster.</summary>
    public bool HasUsualPort => BootstrapServers.Split(',')[0] == $"127.0.0.1:{UsualBrokerPort}";

    /// <summary>Whether a command that is told no registry finds this one.</summary>
    public bool HasUsualRegistryPort => _registry[0] == UsualRegistryPort;

    /// <summary>Where the first node serves the console.</summary>
    public string ConsoleAddress => $"http://127.0.0.1:{_console[0]}";

    /// <summary>Where the first node serves the schema registry.</summary>
    public string RegistryAddress => $"http://127.0.0.1:{_registry[0]}";

    /// <summary>The directory that is the object store; null without one.</summary>
    public string? Store { get; private init; }

    /// <summary>The nodes.</summary>
    public IReadOnlyList<DemoNode> Nodes => _nodes;

    private string SlowStartAdvice { get; init; } = "; run it with --data DIR to keep the nodes' logs";

    /// <summary>Starts the processes.</summary>
    /// <param name="count">How many.</param>
    /// <param name="firstPort">The first of two ports for each node; 0 for free ones, the console's too; null for
    /// the usual port if it is free, and free ones for the rest.</param>
    /// <param name="data">Where the data lies and stays; null for a directory that is removed at the end.</param>
    /// <param name="hasSample">Whether the brokers get the settings of <see cref="SampleTraffic"/>.</param>
    /// <param name="isTiered">Whether the brokers get an object store. Data that had one keeps it.</param>
    /// <exception cref="IOException">The directory cannot be used, or is that of another number of nodes.</exception>
    public static DemoCluster Start(int count, int? firstPort, string? data, bool hasSample, bool isTiered)
    {
        var directory = data ?? Directory.CreateTempSubdirectory("fastlog-demo-").FullName;
        var clusterId = FindClusterId(directory, count) ?? UuidText.Format(StorageFormatter.NewId());
        var layout = new LoopbackCluster(
            clusterId, count, firstPort == 0 ? null : firstPort, firstPort is null ? UsualBrokerPort : 0);
        var store = Path.Combine(directory, "object-store");
        var cluster = new DemoCluster(
            layout,
            Reserve(UsualConsolePort, firstPort, count),
            Reserve(UsualRegistryPort, firstPort, count),
            data is null ? directory : null)
        {
            Store = isTiered || Directory.Exists(store) ? Directory.CreateDirectory(store).FullName : null,
        };
        for (var id = 1; id <= count; id++)
        {
            cluster.StartNode(id, directory,
            [
                $"broker.rack={Racks[(id - 1) % Racks.Length]}",
                $"fastlog.client.racks={Racks[0]}:127.0.0.0/8",

                // Only a broker that serves a console keeps its charts and the past lag of its groups.
                $"http.listeners={(id == 1 ? cluster.ConsoleAddress : "http://127.0.0.1:0")}",
                $"schema.registry.listeners={(id == 1 ? cluster.RegistryAddress : "")}",
                $"iceberg.warehouse.url={new Uri(Path.Combine(directory, "warehouse")).AbsoluteUri}",
                "group.initial.rebalance.delay.ms=0",
                "log.retention.check.interval.ms=1000",
                "log.initial.task.delay.ms=0",
                .. hasSample ? SampleTraffic.BrokerProperties : [],
                .. cluster.Store is null ? [] : TieredTour.PropertiesOf(store),
            ]);
        }

        return cluster;
    }

    /// <summary>Starts nodes on free ports, without console or registry. The directory is removed at the end.</summary>
    public static DemoCluster StartBare(int count, string directory, string[] settings)
    {
        var layout = new LoopbackCluster(UuidText.Format(StorageFormatter.NewId()), count);
        var cluster = new DemoCluster(layout, new(0, 0), new(0, 0), directory) { SlowStartAdvice = "" };
        for (var id = 1; id <= count; id++)
        {
            cluster.StartNode(id, directory, ["http.listeners=", .. settings]);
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
            throw new IOException($"not all brokers were ready after {StartTimeMax.TotalSeconds} s{SlowStartAdvice}");
        }
    }

    /// <summary>Ends all nodes, and removes what is not to stay.</summary>
    public async ValueTask DisposeAsync()
    {
        _nodes.ForEach(node => node.Stop());
        Task all = Task.WhenAll(_nodes.Select(node => node.Ended));
        await all.WaitAsync(StopTimeMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!all.IsCompleted)
        {
            _nodes.ForEach(node => node.Kill());
            await all.ConfigureAwait(false);
        }

        _nodes.ForEach(node => node.Dispose());
        _layout.Dispose();
        _console.Dispose();
        _registry.Dispose();
        if (_removed is not null && Directory.Exists(_removed))
        {
            Directory.Delete(_removed, recursive: true);
        }
    }

    // The usual port, unless one of the nodes is to have it.
    private static ReservedPorts Reserve(int usualPort, int? firstPort, int count) =>
        new(1, firstPort == 0 || (firstPort <= usualPort && usualPort < firstPort + (2 * count)) ? 0 : usualPort);

    private static string HomeOf(string directory, int id) =>
        Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"node-{id}"));

    /// <summary>The id of the cluster that an earlier demo has left in a directory, or null.</summary>
    private static string? FindClusterId(string directory, int count)
    {
        var files = new PosixFileSystem();
        var there = files.DirectoryExists(directory) ? Directory.GetDirectories(directory, "node-*").Length : 0;
        if (there > 0 && there != count)
        {
            throw new IOException(
                $"{directory} holds the data of {there} node{(there == 1 ? "" : "s")}, not {count}: "
                + $"add --nodes {there}, or use another directory");
        }

        var data = Path.Combine(HomeOf(directory, 1), "data");
        return there > 0 && files.DirectoryExists(data) ? MetaProperties.Read(files, data)?.ClusterId : null;
    }

    private void StartNode(int id, string directory, string[] settings)
    {
        var home = HomeOf(directory, id);
        Directory.CreateDirectory(home);
        var file = Path.Combine(home, "server.properties");
        File.WriteAllLines(file, [.. _layout.PropertiesOf(id), $"log.dirs={Path.Combine(home, "data")}", .. settings]);
        _nodes.Add(DemoNode.Start(id, file, Path.Combine(home, "server.log"), _removed));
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
