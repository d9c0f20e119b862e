using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Iceberg.Catalogs;

/// <summary>Sends requests to a REST catalog: logs in, and repeats those that are safe to repeat.</summary>
public sealed class RestConnection : IDisposable
{
    private const string JsonType = "application/json";
    private const int AttemptsMax = 4;
    private const int FirstPauseMs = 250;

    private readonly RestCatalogConfig _config;
    private readonly TimeProvider _time;
    private readonly HttpClient _http;
    private readonly ICatalogLogin _login;

    public RestConnection(RestCatalogConfig config, S3Config s3, TimeProvider time, HttpMessageHandler? transport)
    {
        (_config, _time) = (config, time);
        _http = new HttpClient(transport ?? NewTransport(config.Url))
        {
            Timeout = TimeSpan.FromMinutes(1),
            DefaultRequestHeaders = { { "Accept", JsonType }, { "User-Agent", "FastLog" } },
        };
        _login = config.SigV4Service is { } service
            ? new SigV4Login(service, s3, time)
            : new BearerLogin(config, _http, time);
    }

    public static Uri UrlOf(RestCatalogConfig config, string route) =>
        new($"{config.Url.AbsoluteUri.TrimEnd('/')}/v1/{route}");

    /// <summary>Sends a POST with a body, or a GET without one. Of a table's snapshots, the answer has the current one
    /// and those for which <paramref name="isWanted"/> holds.</summary>
    /// <exception cref="CatalogException">The login failed, so the request had no effect.</exception>
    public async Task<RestAnswer> SendAsync(
        string route, JsonObject? body, Func<SnapshotLink, bool>? isWanted, CancellationToken cancellation)
    {
        for (var attempt = 0; ; attempt++)
        {
            var answer = await SendOnceAsync(route, body, isWanted, cancellation);
            if (answer.IsLoginRefused && _login.TryRenew())
            {
                answer = await SendOnceAsync(route, body, isWanted, cancellation);
            }

            if (answer.IsLoginRefused)
            {
                throw new CatalogException($"The catalog refused the login: {answer.Problem}. Check {_login.Keys}.");
            }

            // A commit that had succeeded would conflict with itself, and so look like one that had not.
            var mayRepeat = answer.Status == HttpStatusCode.TooManyRequests || (answer.IsInconclusive && body is null);
            if (!mayRepeat || attempt == AttemptsMax - 1)
            {
                return answer;
            }

            var pause = TimeSpan.FromMilliseconds(FirstPauseMs << attempt);
            await Task.Delay(pause, _time, cancellation);
        }
    }

    public void Dispose() => _http.Dispose();

    private static SocketsHttpHandler NewTransport(Uri url) => new()
    {
        ConnectCallback = (context, cancellation) => PoolSocketStream.ConnectAsync(context.DnsEndPoint, cancellation),
        ConnectTimeout = TimeSpan.FromSeconds(10),
        AutomaticDecompression = DecompressionMethods.GZip,
        UseCookies = false,
        UseProxy = !url.IsLoopback,

        // A redirect could carry the client's secret to another server, or turn a commit into a GET that succeeds.
        AllowAutoRedirect = false,

        // A commit on a connection that the server is just closing would have an unknown outcome.
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(10),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };

    private async Task<RestAnswer> SendOnceAsync(
        string route, JsonObject? body, Func<SnapshotLink, bool>? isWanted, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, UrlOf(_config, route));
        if (body is not null)
        {
            request.Method = HttpMethod.Post;
            request.Content = new StringContent(body.ToJsonString(), new MediaTypeHeaderValue(JsonType));
        }

        await _login.AddToAsync(request, cancellation);
        return await RestAnswer.ReceiveAsync(_http, request, isWanted, cancellation);
    }
}
