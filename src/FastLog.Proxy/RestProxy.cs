using System.Diagnostics.Metrics;
using System.Globalization;
using FastLog.Broker;
using FastLog.Broker.Authorization;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Network;
using FastLog.Proxy.Api;
using FastLog.Proxy.Brokers;
using FastLog.Proxy.Memory;
using FastLog.Proxy.Writing;
using FastLog.Registry.Api;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace FastLog.Proxy;

/// <summary>The REST proxy of one broker: wires its parts, and serves them on the sockets of rest.proxy.listeners.
/// </summary>
public sealed class RestProxy : IAsyncDisposable
{
    // What a connection holds beside the shares: Kestrel's buffer and objects, and a short body. TLS doubles that.
    private const int ConnectionBytes = 64 * 1024;
    private const int RequestBufferBytes = 32 * 1024;
    private const int ConnectionsMax = 10_000;

    // Callers with different addresses share no produce request, so their rate grows with the connections to a broker.
    // A fetch holds about a MiB, which counts only once it has come.
    private const int BytesPerWriter = 256 * 1024;
    private const int BytesPerReader = 1024 * 1024;

    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time;
    private readonly BrokerCalls _writes;
    private readonly BrokerCalls _reads;
    private readonly ArrivingBodies _bodies;
    private readonly RecordWriter _writer;
    private readonly RecordSchemas _schemas;
    private readonly Meter _meter;
    private readonly HttpServer _server;
    private readonly ProxyApplication _application;

    /// <summary>Serves nothing before <see cref="StartAsync"/>.</summary>
    /// <param name="server">A node that is a broker.</param>
    /// <param name="sockets">Where to serve; they stay the caller's.</param>
    /// <param name="askRegistry">The way to the node's schema registry, as a user; null if that is off.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clock.</param>
    public RestProxy(
        BrokerServer server,
        HttpSockets sockets,
        Func<HttpUser, HttpMessageHandler>? askRegistry,
        ILoggerFactory loggers,
        TimeProvider time)
    {
        var broker = server.Proxy ?? throw new ArgumentException("The node is no broker.", nameof(server));
        var logger = loggers.CreateLogger<RestProxy>();
        var shares = MemoryDefaults.WholeSharesOf(broker.Config);
        _time = time;
        _writes = new(broker, (int)Math.Clamp(shares.ProxyRecordsBytes / BytesPerWriter, 4, 256), logger, time);
        _reads = new(broker, (int)Math.Clamp(shares.ProxyRecordsBytes / BytesPerReader, 4, 32), logger, time);
        _bodies = new(shares.ProxyArrivingBytes, shares.ProxyBodyBytesMax, logger, time);
        _writer = new(broker, _writes, logger, time);
        _schemas = new(askRegistry, time);
        _meter = new(new MeterOptions("FastLog.Proxy")
        {
            Scope = broker.Config.HttpListeners.Count > 0 ? server.AttachMetrics() : this,
        });
        var requests = _meter.CreateCounter<long>(
            "fastlog.rest.proxy.requests", null, "Requests that the REST proxy has answered, by HTTP status.");

        var topics = new TopicFinder(broker, _writes, time);
        var intake = new RecordIntake(topics, _schemas, _writer, _bodies.BodyBytesMax, time);
        var forBrokers = new HeldBytes(shares.ProxyRecordsBytes, time);
        var forReaders = new HeldBytes(shares.ProxyRecordsBytes, time);
        var routes = new Routes(
            new BatchRoute(_bodies, forBrokers, intake),
            new StreamRoute(broker, _bodies, forBrokers, intake, time, _stopping.Token),
            new ReadRoutes(topics, new PartitionReader(broker, _reads, time), forReaders, time, _stopping.Token),
            new ListRoutes(broker, topics));
        var logins = new HttpLogins(server.Registry!, BrokerConfig.RestProxyListenerName, "REST proxy", logger);
        _application = new(broker, logins, routes, logger)
        {
            OnAnswered = status => requests.Add(
                1, new KeyValuePair<string, object?>("status", status.ToString(CultureInfo.InvariantCulture))),
        };
        _server = new(sockets, limits => Limit(limits, shares, hasTls: broker.Tls is not null), broker.Tls);
    }

    /// <summary>Answers requests from now on.</summary>
    public Task StartAsync() => _server.StartAsync(_application);

    /// <summary>Gives the writes that are under way some seconds, so that their callers learn what was stored.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        using (var late = new CancellationTokenSource(DrainTime, _time))
        {
            await _server.StopAsync(late.Token);
        }

        _writer.Stop();
        await _server.DisposeAsync();
        await _writes.DisposeAsync();
        await _reads.DisposeAsync();
        _bodies.Dispose();
        _schemas.Dispose();
        _meter.Dispose();
        _stopping.Dispose();
    }

    private static void Limit(KestrelServerLimits limits, TrafficShares shares, bool hasTls)
    {
        limits.MaxConcurrentConnections =
            Math.Min(ConnectionsMax, shares.ProxyConnectionsBytes / ConnectionBytes / (hasTls ? 2 : 1));
        limits.MaxRequestBufferSize = RequestBufferBytes;
        limits.MaxRequestBodySize = shares.ProxyBodyBytesMax;
    }
}
