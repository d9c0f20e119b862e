using System.Security.Cryptography.X509Certificates;
using FastLog.Http;
using FastLog.WebConsole.Collecting;
using FastLog.WebConsole.Health;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Http;

/// <summary>
/// The HTTP endpoint of one broker. Lifecycle: <see cref="StartAsync"/>, then DisposeAsync, which cuts what is under
/// way.
/// </summary>
public sealed class HttpConsole : IAsyncDisposable
{
    private const int ConnectionsMax = 256;

    // The cursor of a page of records names every partition of its topic.
    private const int RequestLineBytesMax = 64 * 1024;

    private readonly HttpServer _server;
    private readonly MetricsCollector _collector;
    private readonly ProcessMetrics _process;
    private readonly ConsoleSite? _site;

    private HttpConsole(HttpSockets sockets, object scope, ILogger logger, ConsoleNode? node)
    {
        _server = new HttpServer(sockets, Limit, node?.Tls);
        _process = new ProcessMetrics(scope);
        _collector = new MetricsCollector(scope, logger);
        _site = node is { IsOff: false } ? new ConsoleSite(node, _collector, scope, logger) : null;
    }

    /// <summary>Starts to listen to the instruments and to serve.</summary>
    /// <param name="sockets">Where; closed by this object's end.</param>
    /// <param name="scope">The scope of the broker's meters: only theirs are shown, and the runtime's.</param>
    /// <param name="logger">Hears of metrics that cannot be read.</param>
    /// <param name="catalog">Answers below <c>/iceberg</c>; null for no catalog.</param>
    /// <param name="guard">Decides who may read metrics; null when everybody may.</param>
    /// <param name="node">The node whose page and API are served; null for neither.</param>
    /// <param name="probes">Answers /health and /ready; null for neither.</param>
    public static async Task<HttpConsole> StartAsync(
        HttpSockets sockets,
        object scope,
        ILogger logger,
        RequestDelegate? catalog = null,
        Func<HttpReader, X509Certificate2?, Task<HttpAccess>>? guard = null,
        ConsoleNode? node = null,
        HealthEndpoint? probes = null)
    {
        ArgumentNullException.ThrowIfNull(sockets);
        ArgumentNullException.ThrowIfNull(scope);
        var console = new HttpConsole(sockets, scope, logger, node);
        var application = new ConsoleApplication(console._collector, guard, logger)
        {
            Site = console._site,
            Probes = probes,
            Catalog = catalog,
            KafkaTimes = node is { Config.HasKafkaMetricNames: true } ? new(TimeProvider.System) : null,
            IsOwnHost = node is { Config.HasLogins: true } ? node.IsCalled : null,
        };
        await console._server.StartAsync(application).ConfigureAwait(false);
        return console;
    }

    /// <summary>Ends at once: whoever scrapes now asks again later.</summary>
    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync().ConfigureAwait(false);
        if (_site is not null)
        {
            await _site.DisposeAsync().ConfigureAwait(false);
        }

        _collector.Dispose();
        _process.Dispose();
    }

    private static void Limit(KestrelServerLimits limits)
    {
        limits.MaxConcurrentConnections = ConnectionsMax;
        limits.MaxRequestBodySize = 0;
        limits.MaxRequestLineSize = RequestLineBytesMax;
    }
}
