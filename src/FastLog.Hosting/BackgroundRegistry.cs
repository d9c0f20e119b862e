using System.Net;
using FastLog.Broker;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Registry;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting;

/// <summary>
/// The schema registry beside a broker. Its addresses are bound before the broker starts. A broker without them loads
/// none of its code, unless a topic that it leads asks for validation, or the cluster has tables.
/// </summary>
internal sealed class BackgroundRegistry(BrokerConfig config, NodeHostOptions options) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private HttpSockets? _sockets;
    private Task _serving = Task.CompletedTask;

    // Not of the registry's type, which would load its assembly.
    private volatile IAsyncDisposable? _registry;
    private bool _isEnded;

    /// <summary>Where a client on this machine finds it, without TLS if it can; null when it is off.</summary>
    public Uri? Url { get; private set; }

    /// <summary>The same, with a handler that trusts this node's own certificate.</summary>
    public (Uri Url, HttpMessageHandler Handler)? OwnClient { get; private set; }

    /// <summary>Takes the addresses of schema.registry.listeners.</summary>
    /// <exception cref="IOException">One cannot be bound.</exception>
    public void Bind() =>
        _sockets = HttpSockets.ListenIfAny("schema.registry.listeners", config.SchemaRegistryListeners);

    /// <summary>Validates for the broker from now on, and begins to serve in the background.</summary>
    public void Start(BrokerServer server, ILogger log)
    {
        if (server.Registry is { } access)
        {
            access.FindValidator = () => RegistryOf(server).Validator;
            if (_sockets is not null)
            {
                Serve(server, access, _sockets, log);
            }
        }
    }

    /// <summary>Lets the broker ask as that user, whether or not it has addresses for the registry.</summary>
    public HttpMessageHandler AskInProcess(BrokerServer server, HttpUser user) => RegistryOf(server).AskInProcess(user);

    /// <summary>Ends it at once. To be called before the broker ends.</summary>
    public async ValueTask DisposeAsync()
    {
        await _serving.ConfigureAwait(false);
        lock (_gate)
        {
            _isEnded = true;
        }

        if (_registry is { } registry)
        {
            await registry.DisposeAsync().ConfigureAwait(false);
        }

        OwnClient?.Handler.Dispose();
        _sockets?.Dispose();
    }

    private static Uri UrlOf(HttpSockets sockets, IPEndPoint bound)
    {
        var address = bound.Address.Equals(IPAddress.Any) ? IPAddress.Loopback
            : bound.Address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
            : bound.Address;
        return new Uri($"{sockets.SchemeOf(bound)}://{new IPEndPoint(address, bound.Port)}/");
    }

    private void Serve(BrokerServer server, RegistryAccess access, HttpSockets sockets, ILogger log)
    {
        Url = UrlOf(sockets, sockets.EndPoints.OrderBy(sockets.UsesTls).First());
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => access.Tls!.Shows(shown);
        OwnClient = (Url, handler);
        foreach (var endPoint in sockets.EndPoints)
        {
            log.LogInformation("Schema registry on {Scheme}://{EndPoint}/", sockets.SchemeOf(endPoint), endPoint);
        }

        _serving = Task.Run(() => RegistryOf(server).ServeAsync(sockets));
    }

    private SchemaRegistry RegistryOf(BrokerServer server)
    {
        if (_registry is null)
        {
            lock (_gate)
            {
                _registry ??= new SchemaRegistry(server, options.Loggers, options.Time, follows: !_isEnded);
            }
        }

        return (SchemaRegistry)_registry;
    }
}
