using System.Net;
using FastLog.Broker;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Proxy;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting;

/// <summary>
/// The REST proxy beside a broker. Its addresses are bound before the broker starts. A broker without them loads none
/// of its code.
/// </summary>
internal sealed class BackgroundProxy(BrokerConfig config, NodeHostOptions options) : IAsyncDisposable
{
    private HttpSockets? _sockets;

    // A field of the proxy's type would load its assembly.
    private Func<ValueTask>? _stopAsync;

    /// <summary>The addresses that are listened on.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => [.. _sockets?.EndPoints ?? []];

    /// <summary>Takes the addresses of rest.proxy.listeners.</summary>
    /// <exception cref="IOException">One cannot be bound.</exception>
    public void Bind() => _sockets = HttpSockets.ListenIfAny("rest.proxy.listeners", config.RestProxyListeners);

    /// <summary>Serves from now on.</summary>
    public Task StartAsync(BrokerServer server, BackgroundRegistry registry, ILogger log) =>
        _sockets is null ? Task.CompletedTask : ServeAsync(_sockets, server, registry, log);

    /// <summary>Answers the requests that are under way. To be called before the broker ends.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopAsync is not null)
        {
            await _stopAsync().ConfigureAwait(false);
        }

        _sockets?.Dispose();
    }

    private Task ServeAsync(HttpSockets sockets, BrokerServer server, BackgroundRegistry registry, ILogger log)
    {
        foreach (var endPoint in sockets.EndPoints)
        {
            log.LogInformation("REST proxy on {Scheme}://{EndPoint}/", sockets.SchemeOf(endPoint), endPoint);
        }

        // Without its own registry the cluster's schemas may be in another, whose ids this node must not make up.
        var proxy = new RestProxy(
            server,
            sockets,
            registry.Url is null ? null : user => registry.AskInProcess(server, user),
            options.Loggers,
            options.Time);
        _stopAsync = proxy.DisposeAsync;
        return proxy.StartAsync();
    }
}
