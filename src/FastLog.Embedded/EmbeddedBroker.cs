using System.Diagnostics;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Records;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Embedded;

/// <summary>
/// A broker, or a cluster of them, inside this process. It listens on free ports of 127.0.0.1 and keeps its data in a
/// temporary directory, so any number can run side by side. Disposing it removes everything.
/// </summary>
/// <example><code>
/// await using var broker = await EmbeddedBroker.StartAsync();
/// var config = new ProducerConfig { BootstrapServers = broker.BootstrapServers };
/// </code></example>
public sealed class EmbeddedBroker : IAsyncDisposable
{
    private const int NodesCountMax = 9;

    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(5);

    private readonly CancellationTokenSource _ended = new();
    private readonly List<ReservedPorts> _reserved = [];
    private readonly List<NodePorts> _ports = [];
    private readonly List<EmbeddedNode> _nodes = [];
    private readonly TemporaryData _data;
    private readonly Lazy<Task> _disposed;

    private EmbeddedBroker(TemporaryData data)
    {
        _data = data;
        _disposed = new(EndAsync);
        PoolWatch.Join();
    }

    /// <summary>The value of <c>bootstrap.servers</c> for any Kafka client: the addresses of all nodes.</summary>
    public string BootstrapServers => string.Join(',', _nodes.Select(node => node.Address));

    /// <summary>The value of <c>schema.registry.url</c>: the registry's address on all nodes.</summary>
    /// <exception cref="InvalidOperationException">The broker has no registry.</exception>
    public string SchemaRegistryUrl => _ports[0].Registry is null
        ? throw new InvalidOperationException($"this broker has no schema registry: {NodeProperties.RegistryAdvice}")
        : string.Join(',', _ports.Select(ports => ports.RegistryUrl));

    /// <summary>The nodes, by ascending id.</summary>
    public IReadOnlyList<EmbeddedNode> Nodes => _nodes;

    /// <summary>The temporary directory, with the log directory <c>node-ID</c> of each node.</summary>
    public string DataDirectory => _data.Root;

    /// <summary>Starts the nodes; when this returns, each of them serves the topics and knows the users.</summary>
    /// <param name="options">Nodes, topics, users and properties; null for one node without topics or logins.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ArgumentException">An option cannot be used; the message says which and why.</exception>
    /// <exception cref="KafkaException">A topic or a user is refused.</exception>
    /// <exception cref="IOException">The port is in use, or the temporary directory cannot be written.</exception>
    public static async Task<EmbeddedBroker> StartAsync(
        EmbeddedBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        if (options is { NodesCount: < 1 or > NodesCountMax } or { Port: < 0 or > ushort.MaxValue })
        {
            throw new ArgumentException(
                $"NodesCount must be 1 to {NodesCountMax}, and Port 0 to {ushort.MaxValue}", nameof(options));
        }

        var broker = new EmbeddedBroker(new TemporaryData(options.Host));
        try
        {
            broker.AddNodes(options);
            await broker.StartNodesAsync(cancellationToken).ConfigureAwait(false);
            await broker.CreateAsync(options.Topics, options.Users, cancellationToken).ConfigureAwait(false);
            return broker;
        }
        catch
        {
            await broker.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a topic; when this returns, all nodes that run know it.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">It exists, or its name, counts or configs are refused.</exception>
    public Task CreateTopicAsync(EmbeddedTopic topic, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        return CreateAsync([topic], new Dictionary<string, string>(), cancellationToken);
    }

    /// <summary>The node that leads a partition. After a failure this waits until a node that runs does.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="partition">The partition's number.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TimeoutException">None did for a minute, or there is no such partition.</exception>
    public async Task<EmbeddedNode> LeaderOfAsync(
        string topic, int partition = 0, CancellationToken cancellationToken = default)
    {
        EmbeddedNode? leader = null;
        await WaitAsync($"{topic}-{partition} has no leader", HasLeader, cancellationToken).ConfigureAwait(false);
        return leader!;

        bool HasLeader(MetadataImage[] images)
        {
            var ids = images.Select(image => image.FindPartition(topic, partition)?.Leader).Distinct().ToList();
            leader = ids is [var id] ? _nodes.Find(node => node.Id == id && node.IsRunning) : null;
            return leader is not null;
        }
    }

    /// <summary>Waits until every node that runs is in sync for all its replicas. After a restart, call this before
    /// you end the next node.</summary>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TimeoutException">That took more than a minute.</exception>
    public Task WaitUntilInSyncAsync(CancellationToken cancellationToken = default) => WaitAsync(
        "not all replicas are in sync",
        images => images.SelectMany(image => image.AllPartitions()).Select(one => one.Partition).All(partition =>
            _nodes.All(node => !node.IsRunning || !partition.HasReplica(node.Id) || partition.Isr.Contains(node.Id))),
        cancellationToken);

    /// <summary>Ends all nodes, and removes their data.</summary>
    public ValueTask DisposeAsync() => new(_disposed.Value);

    private void AddNodes(EmbeddedBrokerOptions options)
    {
        var hasRegistry = options.StartRegistryAsync is not null;
        while (_ports.Count < options.NodesCount)
        {
            var wanted = _ports.Count == 0 ? options.Port : 0;
            var reserved = new ReservedPorts(hasRegistry ? 4 : 3, wanted);
            _reserved.Add(reserved);
            _ports.Add(wanted == 0 || reserved[0] == wanted
                ? new NodePorts(reserved[0], reserved[1], reserved[2], hasRegistry ? reserved[3] : null)
                : throw new IOException($"port {wanted} of 127.0.0.1 is in use"));
        }

        var clusterId = UuidText.Format(StorageFormatter.NewId());
        for (var id = 1; id <= _ports.Count; id++)
        {
            var directory = Path.Combine(_data.Root, $"node-{id}");
            var config = NodeProperties.ConfigOf(id, clusterId, _ports, directory, options);
            _nodes.Add(new EmbeddedNode(config, _reserved[id - 1], _data.Files, options, _ended.Token));
        }
    }

    // The first failure is thrown at once: the others would wait for a majority.
    private async Task StartNodesAsync(CancellationToken cancellationToken)
    {
        var starts = Task.WhenEach(_nodes.ConvertAll(node => node.StartAsync(cancellationToken)));
        await foreach (var start in starts.ConfigureAwait(false))
        {
            await start.ConfigureAwait(false);
        }

        await WaitAsync("not all nodes know each other", KnowAll, cancellationToken).ConfigureAwait(false);

        bool KnowAll(MetadataImage[] images) =>
            images.All(image => _nodes.All(node => image.FindBroker(node.Id) is { IsFenced: false }));
    }

    private async Task CreateAsync(
        IList<EmbeddedTopic> topics, IDictionary<string, string> users, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_disposed.IsValueCreated, this);
        if (topics.Count + users.Count == 0)
        {
            return;
        }

        var servers = string.Join(',', _ports.Select(ports => $"127.0.0.1:{ports.Nodes}"));
        var admin = new AdminClient(new ClientOptions { BootstrapServers = servers, ClientId = "fastlog-embedded" });
        await using (admin.ConfigureAwait(false))
        {
            foreach (var topic in topics)
            {
                var request = new NewTopic(topic.Name, topic.Partitions, topic.Replicas)
                {
                    Configs = topic.Configs.AsReadOnly(),
                };
                await admin.CreateTopicAsync(request, cancellationToken: cancellationToken).ConfigureAwait(false);
            }

            string[] mechanisms = [ScramMechanism.Sha256.Name, ScramMechanism.Sha512.Name];
            foreach (var (name, password) in users)
            {
                await admin.SetPasswordAsync(name, password, mechanisms, cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        // A change is answered when the active controller has it; the other nodes read it a moment later.
        var offset = _nodes.Max(node => node.Image?.LastOffset);
        await WaitAsync(
                "not all nodes know the new topics and users",
                images => images.All(image => image.LastOffset >= offset),
                cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task WaitAsync(string failure, Func<MetadataImage[], bool> isSo, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (!isSo([.. _nodes.Select(node => node.Image).OfType<MetadataImage>()]))
        {
            ObjectDisposedException.ThrowIf(_disposed.IsValueCreated, this);
            if (Stopwatch.GetElapsedTime(started) > WaitTimeMax)
            {
                throw new TimeoutException($"{failure} after {WaitTimeMax.TotalSeconds} s");
            }

            await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
        }
    }

    // Nobody is left to hand anything over to.
    private async Task EndAsync()
    {
        try
        {
            await _ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(_nodes.Select(node => node.KillAsync())).ConfigureAwait(false);
        }
        finally
        {
            PoolWatch.Leave();
            _ended.Dispose();
            _reserved.ForEach(ports => ports.Dispose());
            _data.Dispose();
        }
    }
}
