using FastLog.Broker;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Protocol;
using FastLog.Registry.Api;
using FastLog.Registry.Store;
using FastLog.Registry.Validation;
using Microsoft.Extensions.Logging;

namespace FastLog.Registry;

/// <summary>
/// The schema registry of one broker: a copy of <c>_schemas</c> that validates records, and that answers Confluent's
/// REST API after <see cref="ServeAsync"/>.
/// </summary>
public sealed class SchemaRegistry : IAsyncDisposable
{
    // Every producer and consumer may keep one open.
    private const int ConnectionsMax = 10_000;

    private static readonly TimeSpan FollowPeriod = TimeSpan.FromSeconds(1);

    private readonly RegistryAccess _broker;
    private readonly BrokerConfig _config;
    private readonly ILogger _logger;
    private readonly SchemaStore _store;
    private readonly RegistryMetrics? _metrics;
    private readonly PeriodicTimer? _timer;
    private HttpServer? _server;
    private volatile string[] _problems = [];

    /// <summary>Begins to read <c>_schemas</c>. Only a request creates it.</summary>
    /// <param name="server">A node that is a broker.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clock.</param>
    /// <param name="follows">False for a broker that is stopping: nothing is left running then.</param>
    public SchemaRegistry(BrokerServer server, ILoggerFactory loggers, TimeProvider time, bool follows)
    {
        _broker = server.Registry ?? throw new ArgumentException("The node is no broker.", nameof(server));
        _config = server.Node.Config;
        _logger = loggers.CreateLogger<SchemaRegistry>();
        _store = new SchemaStore(_broker.Topic, time, _logger);
        Validator = new RecordValidator(_store);
        if (follows)
        {
            _metrics = _config.HttpListeners.Count > 0 ? new RegistryMetrics(_store, server.AttachMetrics()) : null;
            server.Node.Coordinators.Watch(() => _problems);
            _timer = new PeriodicTimer(FollowPeriod, time);
            _ = Task.Run(() => FollowAsync(_timer));
        }
    }

    /// <summary>Judges records for the broker.</summary>
    public ISchemaValidator Validator { get; }

    /// <summary>Answers requests from now on. If that fails it is logged, and the broker serves on.</summary>
    public async Task ServeAsync(HttpSockets sockets)
    {
        try
        {
            _server = new HttpServer(
                sockets,
                limits =>
                {
                    limits.MaxConcurrentConnections = ConnectionsMax;
                    limits.MaxRequestBodySize = RegistryApplication.BodyBytesMax;
                },
                _broker.Tls);
            await _server.StartAsync(new RegistryApplication(_store, _broker, _config, _logger)
            {
                OnAnswered = _metrics is null ? null : _metrics.CountRequest,
            });
        }
        catch (Exception failure)
        {
            _logger.LogError(failure, "The schema registry could not be started");
        }
    }

    /// <summary>Ends at once. A read that is under way ends with the broker.</summary>
    public async ValueTask DisposeAsync()
    {
        _timer?.Dispose();
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _metrics?.Dispose();
    }

    /// <inheritdoc cref="InProcessCalls"/>
    public HttpMessageHandler AskInProcess(HttpUser user) => new InProcessCalls(_store, _broker.Topic, user, _logger);

    // A missing leader has its own check, and a leader of an older release must not hold up a rolling upgrade.
    private static bool IsUnreadable(ErrorCode error) => error
        is ErrorCode.CorruptMessage or ErrorCode.KafkaStorageError or ErrorCode.InvalidRecord
        or ErrorCode.InvalidConfig;

    // Ids that are known are served and validated without asking the leader. This is how their deletion arrives.
    private async Task FollowAsync(PeriodicTimer timer)
    {
        do
        {
            try
            {
                var failure = _broker.Topic.Exists ? await _store.TryCatchUpAsync() : null;
                _problems = failure is not null && IsUnreadable(failure.Error) ? [SchemaStore.Describe(failure)] : [];
                if (failure is not null)
                {
                    _logger.LogDebug(
                        "The schema registry is behind the topic _schemas, because {Reason}",
                        SchemaStore.Describe(failure));
                }
            }
            catch (Exception failure)
            {
                _problems = [$"the topic _schemas cannot be loaded: {failure.Message}"];
                _logger.LogWarning(failure, "The schema registry could not read _schemas, and will try again");
            }
        }
        while (await timer.WaitForNextTickAsync());
    }
}
