using System.Net;
using System.Security.Cryptography.X509Certificates;
using FastLog.Broker;
using FastLog.Broker.Authorization;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Hosting.Tables;
using FastLog.Http;
using FastLog.Metadata.Images;
using FastLog.WebConsole;
using FastLog.WebConsole.Health;
using FastLog.WebConsole.Http;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting;

/// <summary>
/// The HTTP endpoint beside a broker. Its addresses are bound before the broker starts, so that a mistake is told at
/// once; it serves when the broker does.
/// </summary>
internal sealed class BackgroundConsole : IAsyncDisposable
{
    private readonly HttpSockets? _sockets;
    private readonly BrokerConfig _config;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stop = new();
    private Task<HttpConsole?>? _starting;

    private BackgroundConsole(HttpSockets? sockets, BrokerConfig config, ILogger log)
    {
        _sockets = sockets;
        _config = config;
        _log = log;
    }

    /// <summary>The addresses that are listened on.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => [.. _sockets?.EndPoints ?? []];

    /// <summary>Takes the addresses of http.listeners.</summary>
    /// <exception cref="IOException">One that was given cannot be bound. The default one is only warned of: several
    /// brokers may run on a machine.</exception>
    public static BackgroundConsole Bind(BrokerConfig config, ILogger log)
    {
        if (config.HttpListeners.Count == 0)
        {
            return new BackgroundConsole(null, config, log);
        }

        try
        {
            return new BackgroundConsole(HttpSockets.Listen(config.HttpListeners), config, log);
        }
        catch (IOException failure) when (config.AreHttpListenersGiven)
        {
            throw new IOException($"http.listeners: {failure.Message}", failure);
        }
        catch (IOException failure)
        {
            log.LogWarning(
                "Metrics are not served over HTTP: {Reason}; set http.listeners to another address", failure.Message);
            return new BackgroundConsole(null, config, log);
        }
    }

    /// <summary>Serves the broker's metrics, health and console, after a delay and in the background.</summary>
    public void Start(
        BrokerServer server, BackgroundRegistry registry, BackgroundTables tables, NodeHostOptions options)
    {
        if (_sockets is null)
        {
            return;
        }

        var node = new ConsoleNode(_config, server.EndPoints, () => AclImage.Of(server.Image).All)
        {
            SchemaRegistry = registry.OwnClient,
            Tls = server.HttpTls,
            SigningKeys = () => server.SignOnKeys!,
            OnTraffic = sample => server.History?.AddTraffic(sample.AtMs, sample.ToFigures()),
            CheckCluster = options.CheckCluster is { } check
                ? async (client, token) => [.. (await check(client, token).ConfigureAwait(false)).Select(RowOf)]
                : null,
        };
        foreach (var endPoint in EndPoints)
        {
            var scheme = _sockets.SchemeOf(endPoint);
            _log.LogInformation("Metrics on {Scheme}://{EndPoint}/metrics", scheme, endPoint);
            if (!node.IsOff && _config.IsBroker)
            {
                _log.LogInformation("Console on {Scheme}://{EndPoint}/", scheme, endPoint);
            }
        }

        _starting = StartLaterAsync(_sockets, server, node, tables, options.HttpStartDelay);
    }

    /// <summary>Ends it at once. To be called before the broker ends.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        if (_starting is not null && await _starting.ConfigureAwait(false) is { } console)
        {
            await console.DisposeAsync().ConfigureAwait(false);
        }

        _sockets?.Dispose();
        _stop.Dispose();
    }

    private static HealthRow RowOf(HealthCheck check) =>
        new(check.Name, $"{check.Status}", check.Reason, check.Advice, check.CausedBy, check.Subject);

    private static Func<HttpReader, X509Certificate2?, Task<HttpAccess>>? GuardOf(BrokerServer server)
    {
        return server.Readers is { } readers ? CheckAsync : null;

        async Task<HttpAccess> CheckAsync(HttpReader who, X509Certificate2? certificate) =>
            await readers.CheckAsync(who.Name, who.Password, certificate, who.Address).ConfigureAwait(false) switch
            {
                ReadingRight.Allowed => HttpAccess.Allowed,
                ReadingRight.Unknown => HttpAccess.Unknown,
                _ => HttpAccess.Forbidden,
            };
    }

    private static HealthEndpoint ProbesOf(BrokerMetrics metrics) => new(() =>
    {
        var report = metrics.CheckHealth();
        return new HealthAnswer(
            report.Status != HealthStatus.Failed, report.Ready, HealthJson.SummaryOf(report), HealthJson.Of(report))
        {
            IsInSync = report.IsInSync(),
            IsServing = report.IsServing(),
            IsCaughtUp = report.IsCaughtUp(),
        };
    });

    // Made by the first request, so that its code is loaded only when somebody asks.
    private RequestDelegate? CatalogOf(BrokerServer server, BackgroundTables tables)
    {
        if (server.Registry is not { } broker)
        {
            return null;
        }

        Lazy<RequestDelegate> serve = new(() =>
            new CatalogEndpoint(_config, broker, tables.FindCatalogAsync, _log).ServeAsync);
        return http => serve.Value(http);
    }

    private async Task<HttpConsole?> StartLaterAsync(
        HttpSockets sockets, BrokerServer server, ConsoleNode node, BackgroundTables tables, TimeSpan delay)
    {
#pragma warning disable CA1031 // Whatever is wrong with the console, the broker serves on.
        try
        {
            await Task.Delay(delay, _stop.Token).ConfigureAwait(false);
            var metrics = server.AttachMetrics();
            // Its end is not waited for: a sample may hang on a disk that does.
            _ = node.IsOff ? null : server.History?.RunAsync(_log, _stop.Token);
            var catalog = CatalogOf(server, tables);
            return await HttpConsole
                .StartAsync(sockets, metrics, _log, catalog, GuardOf(server), node, ProbesOf(metrics))
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (Exception failure)
        {
            _log.LogError(failure, "Metrics are not served over HTTP");
            return null;
        }
#pragma warning restore CA1031
    }
}
