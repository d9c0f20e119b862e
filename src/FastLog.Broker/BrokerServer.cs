using System.Net;
using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Forwarding;
using FastLog.Broker.History;
using FastLog.Broker.Listeners;
using FastLog.Broker.Loggers;
using FastLog.Broker.Memory;
using FastLog.Broker.Mirrors;
using FastLog.Broker.Nodes;
using FastLog.Broker.Proxying;
using FastLog.Broker.Requests;
using FastLog.Broker.Schemas;
using FastLog.Cluster;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Raft;
using FastLog.Replication.Partitions;
using FastLog.Security.Authentication.Tokens;
using FastLog.Security.Tls;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker;

/// <summary>
/// One node: wires metadata, partitions, handlers and sockets together as its roles ask for, starts them from the ground
/// up and stops them from the top down, so that what was taken is answered and what was answered is on disk.
/// </summary>
public sealed class BrokerServer : IBrokerView, IAsyncDisposable
{
    private readonly ClusterNode _node;
    private readonly BrokerConfig _config;
    private readonly ILoggerFactory _loggers;
    private readonly LoggerConfigs _levels;
    private readonly BlockPool _blocks;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time;
    private readonly Authorizer? _authorizer;
    private readonly LocalController _controller;
    private readonly ListenerChannels _channels;
    private readonly Logins _logins;
    private readonly RequestListener? _controllers;
    private readonly Lock _attaching = new();
    private ClientService? _clients;
    private BrokerMetrics? _metrics;
    private long? _heapBytes;
    private bool _isServing;

    private BrokerServer(
        ClusterNode node, BrokerConfig config, ListenerChannels channels, ILoggerFactory loggers, TimeProvider time)
    {
        _node = node;
        _config = config;
        _blocks = new BlockPool(config.PooledBytesMax);
        _loggers = loggers;
        _time = time;
        _channels = channels;
        channels.Follow(() => node.Config);
        _levels = new LoggerConfigs(config.NodeId, (loggers as ILeveledLoggers)?.Levels)
        {
            Recent = (loggers as ILeveledLoggers)?.Recent,
        };
        _authorizer = config.Authorization.IsEnabled
            ? new Authorizer(config.Authorization, () => node.Image, loggers)
            : null;
        if (_authorizer is not null)
        {
            SecurityChange.Follow(node.Metadata, _authorizer.Follow);
        }

        _logins = new Logins(
            () => node.Config,
            new MetadataUsers(() => node.Image, config.DelegationTokens.Secret, time),
            loggers.CreateLogger<Logins>(),
            time);
        node.Metadata.Published += delta => _logins.Connections.Follow(new SecurityChange(delta));
        node.FindKeyProblems = _logins.FindKeyProblems;
        var warnings = new LimitWarnings(loggers.CreateLogger<LimitWarnings>(), time);
        var controller = new ControllerService(node, this, _authorizer, _levels, channels, _logins, warnings, time);
        _controller = controller.Local;
        node.Channel.Local = controller.AnswerOwnAsync;
        if (config.ControllerListeners.Count > 0)
        {
            var dispatcher = new RequestDispatcher(controller.CreateHandlers(), ApiRights.OfControllers, _authorizer)
            {
                Principals = channels.PrincipalsOf(config.ControllerListeners),
                Logins = _logins,
            };
            _controllers = new RequestListener(
                config.ControllerListeners, channels, dispatcher, config, _blocks, time, loggers.CreateLogger<SocketListener>());
        }
    }

    /// <inheritdoc/>
    public int NodeId => _node.NodeId;

    /// <inheritdoc/>
    public MetadataImage Image => _node.Image;

    /// <inheritdoc/>
    public IMetadataQuorum Quorum => _node.Quorum;

    /// <summary>Completes with the reason when the broker cannot go on: see <see cref="ClusterNode.Failed"/>.</summary>
    public Task<string> Failed => _node.Failed;

    /// <summary>The node inside, for what runs beside it.</summary>
    public ClusterNode Node => _node;

    /// <summary>The last hour, for the console; null on a node that is only a controller.</summary>
    public BrokerHistory? History => _clients?.History;

    /// <summary>Finds what limits the broker; null on a node that is only a controller.</summary>
    public CapacityService? Capacity => _clients?.Capacity;

    /// <summary>What bounds the state of clients, if anything does; for tests.</summary>
    internal StateBudget? Budget => _clients?.Budget;

    /// <summary>The partitions led here; for tests.</summary>
    internal ReplicaRegistry Replicas => _node.Replicas;

    /// <summary>The coordinators, once the broker has joined; for tests.</summary>
    internal CoordinatorHost? Coordinators => _clients?.Coordinators;

    /// <summary>What the schema registry uses; null on a node that is only a controller.</summary>
    public RegistryAccess? Registry => _clients?.Registry;

    /// <summary>What the syncs of mirrors use; null on a node that is only a controller.</summary>
    public SyncAccess? Syncs => _clients?.Syncs;

    /// <summary>What the REST proxy uses; null on a node that is only a controller.</summary>
    public ProxyAccess? Proxy => _clients?.Proxy;

    /// <summary>The certificates of <c>http.listeners</c>; null without an HTTPS address.</summary>
    public TlsServerChannels? HttpTls => _channels.Of(HttpEndPoint.ListenerName) as TlsServerChannels;

    /// <summary>The keys that the tokens of single sign-on are signed with; null when that is off.</summary>
    public KeySetSource? SignOnKeys => _logins.SignOn?.Keys;

    /// <summary>This node's way to the active controller; for tests.</summary>
    internal IControllerChannel Channel => _node.Channel;

    /// <summary>All connections that are open; for tests.</summary>
    internal IEnumerable<Connection> Connections =>
        [.. _clients?.Listener.Sockets.Connections ?? [], .. _controllers?.Sockets.Connections ?? []];

    /// <summary>
    /// Where clients connect, in the order of <c>listeners</c>, and then other nodes to the controller: the listener's name
    /// and what it is bound to, which is several addresses for a host that has them.
    /// </summary>
    public IReadOnlyList<(string Name, IPEndPoint EndPoint)> EndPoints =>
        [.. _clients?.Listener.EndPoints ?? [], .. _controllers?.EndPoints ?? []];

    /// <summary>
    /// Makes the node's instruments, once; until then no clock is read for them. They end with the node. Not done by the
    /// start, which has no time for it.
    /// </summary>
    public BrokerMetrics AttachMetrics()
    {
        lock (_attaching)
        {
            return _metrics ??= new BrokerMetrics(_node, _clients, _controllers, _channels, _time);
        }
    }

    /// <summary>Looks whether somebody may read what is told of the cluster beside Kafka's protocol, by name and
    /// password or by certificate. Null when everybody may.</summary>
    public ClusterReaders? Readers =>
        _config.AreMetricsOpen ? null : new ClusterReaders(_authorizer, _logins, () => _node.Config, _time);

    /// <summary>
    /// Takes over from another configuration what may change at run time: see <see cref="ClusterNode.ReloadAsync"/>.
    /// </summary>
    /// <param name="given">The configuration.</param>
    /// <returns>What differs from the one before.</returns>
    /// <exception cref="ConfigException">It cannot be used; nothing has changed.</exception>
    public async Task<IReadOnlyList<ConfigChange>> ReloadAsync(BrokerConfig given)
    {
        _channels.Check(new LiveBrokerConfig(_node.LiveConfig.Given.WithGiven(given)).In(Image), keys: []);
        var changes = await _node.ReloadAsync(given).ConfigureAwait(false);
        await (_clients?.FollowHostsAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        return changes;
    }

    /// <summary>Hands over what it leads, stops taking requests, answers those taken, flushes and marks the directories
    /// clean.</summary>
    public async ValueTask DisposeAsync()
    {
        _metrics?.Dispose();
        if (_isServing)
        {
            await _node.LeaveAsync().ConfigureAwait(false);
        }

        // Who waits for another controller is answered now, so that draining does not wait for it.
        await _stopping.CancelAsync().ConfigureAwait(false);
        if (_clients is not null)
        {
            await _clients.DisposeAsync().ConfigureAwait(false);
        }

        if (_controllers is not null)
        {
            await _controllers.DisposeAsync().ConfigureAwait(false);
        }

        await _logins.DisposeAsync().ConfigureAwait(false);
        _blocks.Dispose();
        _stopping.Dispose();
        await _node.StopAsync().ConfigureAwait(false);
    }

    /// <summary>Stops without a word: hands nothing over, and closes its connections on what is not answered.</summary>
    public async Task AbortAsync()
    {
        _isServing = false;
        RequestListener?[] listeners = [_clients?.Listener, _controllers];
        await Task.WhenAll(listeners.OfType<RequestListener>().Select(one => one.Sockets.StopAsync(TimeSpan.Zero)))
            .ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Starts a node; when this returns it serves. It keeps the state of clients within a heap of the given
    /// size, if there is one.</summary>
    /// <exception cref="ConfigException">The configuration cannot be used.</exception>
    /// <exception cref="IOException">A log directory or a listener's address cannot be taken.</exception>
    public static async Task<BrokerServer> StartAsync(
        BrokerConfig config,
        IFileSystem files,
        ILoggerFactory loggers,
        TimeProvider time,
        long? heapBytes,
        CancellationToken cancellationToken)
    {
        var server = await OpenAsync(config, files, loggers, time).ConfigureAwait(false);
        server._heapBytes = heapBytes;
        try
        {
            await server.JoinUnlessFailedAsync(cancellationToken).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Opens the directories and wires the parts; <see cref="JoinUnlessFailedAsync"/> comes next.</summary>
    internal static async Task<BrokerServer> OpenAsync(
        BrokerConfig config, IFileSystem files, ILoggerFactory loggers, TimeProvider time)
    {
        var channels = new ListenerChannels(config, loggers, time);
        var node = await ClusterNode.OpenAsync(channels.Following(config), files, loggers, time).ConfigureAwait(false);
        return new BrokerServer(node, config, channels, loggers, time);
    }

    // A node that has refused the controllers' metadata would wait for it for ever.
    internal async Task JoinUnlessFailedAsync(CancellationToken cancellationToken)
    {
        using var givingUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var joined = JoinAsync(givingUp.Token);
        if (await Task.WhenAny(joined, Failed).ConfigureAwait(false) != joined)
        {
            await givingUp.CancelAsync().ConfigureAwait(false);
        }

        try
        {
            await joined.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (Failed.IsCompleted)
        {
            throw new IOException(await Failed.ConfigureAwait(false));
        }
    }

    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        await _logins.LoadKeysAsync(cancellationToken).ConfigureAwait(false);
        // Others of the quorum must reach this node before there can be a leader to join.
        _controllers?.Open();
        cancellationToken.ThrowIfCancellationRequested();
        await _node.JoinAsync(cancellationToken).ConfigureAwait(false);
        if (_authorizer is null && AclImage.Of(Image).All.Count is > 0 and var aclsCount)
        {
            _loggers.CreateLogger<BrokerServer>().LogWarning(
                "{Count} ACL(s) have no effect on this node: authorizer.class.name is not set, so everyone may do "
                + "everything",
                aclsCount);
        }

        if (_config.IsBroker)
        {
            var controller = new ActiveController(_controller, _node.Channel, _stopping.Token)
            {
                Metadata = _node.Metadata,
                Replicas = _node.Replicas,
                IsOutOfDate = () => _node.IsOutOfDate,
            };
            _clients = new ClientService(
                _node, this, _config, controller, _authorizer, _levels, _channels, _logins, _blocks, _loggers, _time,
                _heapBytes);
            await _clients.StartAsync().ConfigureAwait(false);
        }

        await _node.ServeAsync(cancellationToken).ConfigureAwait(false);
        _isServing = true;
    }
}
