using FastLog.Security.Tls;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace FastLog.Http;

/// <summary>Kestrel on sockets that are bound already, without a host, a configuration or a log of its own.</summary>
public sealed class HttpServer : IAsyncDisposable
{
    private readonly KestrelServer _kestrel;

    /// <summary>Serves nothing before <see cref="StartAsync"/>.</summary>
    /// <param name="sockets">Where; closed by this object's end.</param>
    /// <param name="limit">Sets the bounds on connections and requests.</param>
    /// <param name="tls">The certificates for those sockets that speak TLS.</param>
    public HttpServer(HttpSockets sockets, Action<KestrelServerLimits> limit, TlsServerChannels? tls = null)
    {
        var options = new KestrelServerOptions { AddServerHeader = false };
        limit(options.Limits);
        foreach (var endPoint in sockets.EndPoints)
        {
            options.Listen(endPoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                if (sockets.UsesTls(endPoint))
                {
                    ArgumentNullException.ThrowIfNull(tls);
                    listen.Use(next => connection => TlsConnection.ServeAsync(connection, tls, next));
                }
            });
        }

        var transport = new SocketTransportOptions
        {
            CreateBoundListenSocket = sockets.Find,
            IOQueueCount = 1,
            MaxReadBufferSize = options.Limits.MaxRequestBufferSize,
        };
        _kestrel = new KestrelServer(
            Options.Create(options),
            new SocketTransportFactory(Options.Create(transport), NullLoggerFactory.Instance),
            NullLoggerFactory.Instance);
    }

    /// <summary>Hands every request to an application from now on.</summary>
    public Task StartAsync(IHttpApplication<IFeatureCollection> application) =>
        _kestrel.StartAsync(application, CancellationToken.None);

    /// <summary>Takes no further request, and answers those under way until the token is cancelled.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => _kestrel.StopAsync(cancellationToken);

    /// <summary>Ends at once, and cuts what is under way.</summary>
    public async ValueTask DisposeAsync()
    {
        await _kestrel.StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
        _kestrel.Dispose();
    }
}
