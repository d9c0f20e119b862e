using System.Net;
using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Configs;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Delayed;
using FastLog.Broker.Fetching;
using FastLog.Broker.Forwarding;
using FastLog.Broker.History;
using FastLog.Broker.Lag;
using FastLog.Broker.Loggers;
using FastLog.Broker.Memory;
using FastLog.Broker.Mirrors;
using FastLog.Broker.Nodes;
using FastLog.Broker.Producers;
using FastLog.Broker.Proxying;
using FastLog.Broker.Quotas;
using FastLog.Broker.Racks;
using FastLog.Broker.Requests;
using FastLog.Broker.Schemas;
using FastLog.Broker.Telemetry;
using FastLog.Broker.Topics;
using FastLog.Broker.Trouble;
using FastLog.Broker.Usage;
using FastLog.Cluster;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Network;
using FastLog.Records;
using FastLog.Security.Tls;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Listeners;

/// <summary>What a node does as a broker: listeners for clients, their handlers, and the coordinators.</summary>
public sealed class ClientService : NodeService, IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly LimitedHosts _hosts;

    /// <summary>Wires the parts; nothing is open before <see cref="StartAsync"/>.</summary>
    /// <param name="node">The node, which is started.</param>
    /// <param name="view">The same, as handlers see it.</param>
    /// <param name="config">Its configuration.</param>
    /// <param name="controller">The active controller.</param>
    /// <param name="authorizer">Knows who may do what; null when everybody may do everything.</param>
    /// <param name="loggerConfigs">The loggers of this process.</param>
    /// <param name="channels">What carries the bytes of connections.</param>
    /// <param name="logins">How clients log in.</param>
    /// <param name="blocks">Where received and sent bytes live.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clock.</param>
    /// <param name="heapBytes">The most that the heap may take; null to count and bound no state of clients.</param>
    public ClientService(
        ClusterNode node,
        IBrokerView view,
        BrokerConfig config,
        ActiveController controller,
        Authorizer? authorizer,
        LoggerConfigs loggerConfigs,
        ListenerChannels channels,
        Logins logins,
        BlockPool blocks,
        ILoggerFactory loggers,
        TimeProvider time,
        long? heapBytes)
        : base(node, view, authorizer, loggerConfigs, logins, time)
    {
        Config = config;
        Warnings = new LimitWarnings(loggers.CreateLogger<LimitWarnings>(), time);
        Controller = controller;
        Changes = new ChangeReporter(node.Channel, time, loggers.CreateLogger<ChangeReporter>());
        Hints = new LeaderHints(view);
        Topics = new TopicCreation(controller, view, config) { Warnings = Warnings };
        var forSchemas = new CoordinatorContext(
            node, BackgroundWork.OnPool, time, loggers.CreateLogger<SchemaTopic>(), _stopping.Token);
        Registry = new RegistryAccess(
            new SchemaTopic(forSchemas, Topics, node.Channel),
            new ClusterReaders(authorizer, logins, () => node.Config, time),
            channels.Of(BrokerConfig.SchemaRegistryListenerName) as TlsServerChannels);
        Configs = new BrokerConfigGate(node, channels, controller.AskAsync)
        {
            WhenKnownAsync = controller.WhenKnownAsync,
        };
        Syncs = new SyncAccess(this);
        Proxy = new ProxyAccess(this, channels);
        Wheel = new TimerWheel(time);
        ProducerIds = new ProducerIds(node.NodeId, () => node.BrokerEpoch, node.Channel);
        Telemetry = new ClientMetricsReceiver(view, config.TelemetryBytesMax, time);
        Usage = new UsageService(node, time, heapBytes);
        Trouble = new TroubleWatch(node, Usage, loggers, time);
        node.FindRefusedWrites = () => Trouble.Refusals.Check(node.NodeId, Usage.NowMs);
        Coordinators = new(node, config, ProducerIds, BackgroundWork.OnPool, loggers, time, authorizer);
        node.Coordinators.Watch(Coordinators.FindProblems);
        node.FindDeadLetterProblems = Coordinators.Shares.FindForbiddenDeadLetters;
        node.Queues.Watch(() => Coordinators.Progress);
        Lags = new LagWatch(node, Coordinators, time);
        History = new BrokerHistory(node, Lags, time);
        Capacity = new CapacityService(this);
        Quotas = new QuotasInForce(node.Metadata);
        var handlers = ApiTable.CreateHandlers(api => api.OnBrokers?.Invoke(this));
        var quotas = new ClientQuotas(config.Quotas, Quotas, time, Warnings);
        if (config.HasKafkaMetricNames)
        {
            Traffic = new TopicTraffic(() => node.Image);
            node.Metadata.Published += Traffic.Follow;
        }

        Racks = string.IsNullOrEmpty(config.Rack) ? null : new RackTraffic(node, time);
        if (heapBytes is { } bytes)
        {
            var budget = Budget = new StateBudget(
                node.NodeId, bytes, new StateCounting(this).Count, time, loggers.CreateLogger<StateBudget>())
            {
                KnowsProducer = id =>
                    node.Replicas.Replicas.Any(one => one.Log.ProducersCount > 0 && one.Log.KnowsProducer(id)),
            };
            node.Replicas.FindFreeStateBytes = () => budget.FreeBytesIfShort;
            node.FindMemoryProblems = () =>
                budget.Report().Describe(node.NodeId) is { } problem ? [ClientStateCheck.Of(problem)] : [];
        }

        var dispatcher = new RequestDispatcher(handlers, ApiRights.OfBrokers, authorizer)
        {
            Principals = channels.PrincipalsOf(config.Listeners),
            Logins = logins,
            Quotas = quotas,
            Traffic = Traffic,
            Racks = Racks,
            Usage = Usage,
            Trouble = Trouble,
            Budget = Budget,
            Warnings = Warnings,
        };
        Counts = new RequestCounts(
            dispatcher.Errors,
            handlers.OfType<ProduceHandler>().Single(),
            handlers.OfType<FetchHandler>().Single(),
            Telemetry,
            quotas);
        Listener = new RequestListener(
            config.Listeners, channels, dispatcher, config, blocks, time, loggers.CreateLogger<SocketListener>());
        node.WhileRivalled(() => ReplacedCoordinatorNotice.Tell(Coordinators, Listener.Sockets.Connections));
        var notice = new SilentLeaderNotice(node.NodeId, () => node.Ailments, () => Listener.Sockets.Connections, time);
        node.Metadata.Published += delta => _ = notice.FollowAsync(delta);
        _hosts = new LimitedHosts(
            () => node.Config.ConnectionsPerHostMaxOverrides.Keys.Concat(Quotas.Table.Hosts),
            Dns.GetHostAddressesAsync,
            time);
        node.Metadata.Published += _ => _hosts.Follow();
        node.FindHostProblems = _hosts.FindProblems;
        Listener.Sockets.FindConnectionLimits = () => LimitsFrom(node.Config);
        Listener.Sockets.Rates = new ConnectionRates(() => node.Config, () => Quotas.Table, time, Warnings)
        {
            NamesOf = _hosts.NamesOf,
        };
    }

    /// <summary>The configuration that the node started with.</summary>
    public BrokerConfig Config { get; }

    /// <summary>Logs the limits that clients reach without an error.</summary>
    public LimitWarnings Warnings { get; }

    /// <summary>The way to the active controller.</summary>
    public ActiveController Controller { get; }

    /// <inheritdoc/>
    public override BrokerConfigGate Configs { get; }

    /// <summary>Tells clients who leads a partition that is not led here.</summary>
    public LeaderHints Hints { get; }

    /// <summary>Has the history record what clients change on this broker alone.</summary>
    public ChangeReporter Changes { get; }

    /// <summary>Creates the topics that are missing.</summary>
    public TopicCreation Topics { get; }

    /// <summary>What the schema registry uses, and what validates for topics that ask.</summary>
    public RegistryAccess Registry { get; }

    /// <summary>What the syncs of mirrors use.</summary>
    public SyncAccess Syncs { get; }

    /// <summary>What the REST proxy uses.</summary>
    public ProxyAccess Proxy { get; }

    /// <summary>The deadlines of requests that wait.</summary>
    public TimerWheel Wheel { get; }

    /// <summary>The ids that new producers get.</summary>
    public ProducerIds ProducerIds { get; }

    /// <summary>Takes the metrics that clients push.</summary>
    public ClientMetricsReceiver Telemetry { get; }

    /// <summary>The quotas in the metadata.</summary>
    public QuotasInForce Quotas { get; }

    /// <summary>Where clients connect.</summary>
    public RequestListener Listener { get; }

    /// <summary>The coordinators of groups, transactions and share partitions.</summary>
    public CoordinatorHost Coordinators { get; }

    /// <summary>How far groups are behind, and where they are heading.</summary>
    public LagWatch Lags { get; }

    /// <summary>The last hour, for the console.</summary>
    public BrokerHistory History { get; }

    /// <summary>Finds what limits this broker.</summary>
    public CapacityService Capacity { get; }

    /// <summary>What was done with requests.</summary>
    public RequestCounts Counts { get; }

    /// <summary>Traffic by topic as Kafka counts it; null without Kafka's names of metrics.</summary>
    public TopicTraffic? Traffic { get; }

    /// <summary>Counts traffic by rack; null without broker.rack.</summary>
    public RackTraffic? Racks { get; }

    /// <summary>Counts and bounds what clients pile up; null without a heap to go by.</summary>
    public StateBudget? Budget { get; }

    /// <summary>Counts who causes the load.</summary>
    internal UsageService Usage { get; }

    /// <summary>Notes who is refused or slow.</summary>
    internal TroubleWatch Trouble { get; }

    /// <summary>Opens the listeners; when this returns clients are served.</summary>
    /// <exception cref="IOException">An address cannot be taken.</exception>
    public async Task StartAsync()
    {
        Wheel.Run();
        // Who connects finds a coordinator that loads, not none.
        await Coordinators.Followed.ConfigureAwait(false);
        await FollowHostsAsync().ConfigureAwait(false);
        await Usage.StartAsync(_stopping.Token).ConfigureAwait(false);
        Budget?.Count();
        Listener.Open();
        if (Config.AdvertisedListeners.Any(listener => listener.Port == 0))
        {
            await Node.AdvertiseAsync(Listener.Advertise(Config.AdvertisedListeners)).ConfigureAwait(false);
        }
    }

    /// <summary>Looks up the hosts that limits name, so that the limits hold for the next connection.</summary>
    public Task FollowHostsAsync()
    {
        _hosts.Follow();
        return _hosts.WhenLookedUpAsync();
    }

    /// <summary>Stops taking requests and answers those taken.</summary>
    public async ValueTask DisposeAsync()
    {
        // Fetches that wait for records are answered with what there is, so that draining does not wait for them.
        Wheel.Stop();
        await _stopping.CancelAsync().ConfigureAwait(false);
        await Coordinators.DisposeAsync().ConfigureAwait(false);
        await Listener.DisposeAsync().ConfigureAwait(false);
        await Usage.StopAsync().ConfigureAwait(false);
        await Changes.DisposeAsync().ConfigureAwait(false);
        Budget?.Dispose();
        _hosts.Dispose();
        Wheel.Dispose();
        ProducerIds.Dispose();
    }

    private ConnectionLimits LimitsFrom(BrokerConfig config) =>
        new(
            config.ConnectionsMax,
            config.ConnectionsPerIpMax,
            _hosts.Merge(config.ConnectionsPerIpMaxOverrides, config.ConnectionsPerHostMaxOverrides),
            config.Quotas.ListenerConnectionsMax,
            config.NodesListenerName)
        {
            HasReserve = MemoryDefaults.LimitsConnections(config),
        };
}
