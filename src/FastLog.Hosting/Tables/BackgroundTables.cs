using FastLog.Broker;
using FastLog.Broker.Authorization;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;
using FastLog.Schemas.Rest;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>Keeps a broker's <see cref="TableService"/> in line with its <see cref="TablePlan"/>. Until the cluster has
/// its first table, none of their code is loaded.</summary>
internal sealed class BackgroundTables : IAsyncDisposable
{
    private const string CheckName = "tables";
    private const string NoPlace = "the tables have no lasting place that all brokers reach";
    private const string NoPlaceAdvice = $"Set {IcebergConfig.WarehouseKey} or {RestCatalogConfig.UrlKey} on every "
        + $"broker. If 'fastlog table run' writes the tables, set {IcebergConfig.WriterKey}=false.";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly BrokerServer _server;
    private readonly ClusterNode _node;
    private readonly BrokerConfig _config;
    private readonly BackgroundRegistry _registry;
    private readonly NodeHostOptions _options;

    // Not disposed: a request to the catalog may outlast this object.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private TablePlan? _plan;
    private volatile TableService? _service;
    private volatile HealthCheck? _obstacle;

    public BackgroundTables(BrokerServer server, BackgroundRegistry registry, NodeHostOptions options)
    {
        (_server, _node, _config, _registry, _options) = (server, server.Node, server.Node.Config, registry, options);
        _node.FindTableProblems = CheckHealth;
        _running = _config.IsBroker ? RunAsync() : Task.CompletedTask;
    }

    private ILogger Log => field ??= _options.Loggers.CreateLogger(TableService.LoggerName);

    /// <summary>The catalog to serve; null while the cluster has never had a table.</summary>
    /// <exception cref="CatalogRefusal">It cannot be opened.</exception>
    public async Task<OwnCatalog?> FindCatalogAsync() => await FollowPlanAsync() switch
    {
        (_, { } service) => service.Catalog,
        (null, _) when !_stop.IsCancellationRequested => null,
        ({ HasLake: false }, _) => throw CatalogRefusal.Unavailable($"This broker needs {IcebergConfig.WarehouseKey}."),
        _ => throw CatalogRefusal.Unavailable("The catalog is not open. The broker's log says why."),
    };

    /// <summary>Stops the writers, whose partitions other brokers take. To be called before the broker ends.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested || _service is not null)
        {
            await Task.Delay(LookPeriod, _options.Time, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await FollowPlanAsync();
        }
    }

    private async Task<(TablePlan? Plan, TableService? Service)> FollowPlanAsync()
    {
        await _turn.WaitAsync();
        try
        {
            var plan = _stop.IsCancellationRequested
                ? null
                : TablePlan.For(_config, _node.Image, _config.IsController && _node.Controller.IsActive);
            if (plan != _plan || (plan is { HasLake: true } && _service is null or { Writing.IsCompleted: true }))
            {
                _plan = plan;
                await RestartAsync(plan);
            }

            return (plan, _service);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task RestartAsync(TablePlan? plan)
    {
#pragma warning disable CA1031 // Whatever is wrong with the tables, the node serves on.
        try
        {
            if (_service is { } old)
            {
                _service = null;
                await old.DisposeAsync();
                await (old.Writing ?? Task.CompletedTask);
            }

            _service = plan is { HasLake: true } ? Start(plan) : null;
            var lacksPlace = plan is { HasLake: false, Config.IsWriter: true };
            Report(lacksPlace ? HealthCheck.Warning(CheckName, NoPlace, NoPlaceAdvice) : null);
        }
        catch (Exception failure)
        {
            Report(HealthCheck.Warning(CheckName, failure.Message, "Check the broker's iceberg.* keys."), failure);
        }
#pragma warning restore CA1031
    }

    // Like the sync of mirrors, it is a client with the broker's own login, which a node that is alone does not have.
    private TableService Start(TablePlan plan)
    {
        var replication = _node.Config.Replication;
        var own = _node.Image.FindBroker(_node.NodeId)?.FindEndPoint(replication.InterBrokerListener)
            ?? throw new InvalidOperationException("the broker is not registered");
        var client = new ClientOptions
        {
            BootstrapServers = new BrokerEndpoint(own.Host, own.Port).ToString(),
            Security = plan.IsAlone ? _server.Syncs!.InProcess : replication.Security,
            ClientId = TableService.ClientId,
            Logger = Log,
            TimeProvider = _options.Time,
        };
        var metrics = _config.HttpListeners.Count > 0 ? _server.AttachMetrics() : null;
        return new TableService(
            $"node-{_node.NodeId}", plan.Config, client, OwnRegistry, deletesOldKeys: true, metrics);
    }

    private SchemaRegistryOptions OwnRegistry() =>
        new() { Urls = [new Uri("http://this-broker")], Handler = _registry.AskInProcess(_server, HttpUser.Node) };

    private void Report(HealthCheck? obstacle, Exception? failure = null)
    {
        if (obstacle is not null && obstacle != _obstacle)
        {
            Log.LogWarning(failure, "No table is written here: {Reason}. {Advice}", obstacle.Reason, obstacle.Advice);
        }

        _obstacle = obstacle;
    }

    private HealthCheck[] CheckHealth() => (_obstacle, _service?.Problems) switch
    {
        ({ } obstacle, _) => [obstacle],
        (_, [_, ..] problems) =>
            [HealthCheck.Warning(CheckName, HealthCheck.Some(problems), "'fastlog table describe' has the details.")],
        _ => [],
    };
}
