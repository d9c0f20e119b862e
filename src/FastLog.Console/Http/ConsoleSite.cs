using FastLog.WebConsole.Api;
using FastLog.WebConsole.Collecting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Http;

/// <summary>
/// The page and its API. The API is built by the first request for it, so a broker whose console nobody opens spends
/// neither time nor memory on routing, JSON and OpenAPI.
/// </summary>
internal sealed class ConsoleSite : IAsyncDisposable
{
    private readonly TrafficHistory _history;
    private readonly Lazy<Task<ApiHost>> _api;

    public ConsoleSite(ConsoleNode node, MetricsCollector collector, object scope, ILogger logger)
    {
        _history = new TrafficHistory(collector, scope, logger, TimeProvider.System) { OnSample = node.OnTraffic };
        _api = new(() => Task.Run(() => ApiHost.StartAsync(node, collector, _history, logger)));
    }

    public static bool Has(IHttpRequestFeature request) =>
        IsApi(request) || (request.Method is "GET" or "HEAD" && PageFiles.Has(request.Path));

    public async Task ServeAsync(IFeatureCollection context) =>
        await (IsApi(context.GetRequiredFeature<IHttpRequestFeature>())
            ? (await _api.Value).ServeAsync(context)
            : PageFiles.ServeAsync(new DefaultHttpContext(context)));

    public async ValueTask DisposeAsync()
    {
        await _history.DisposeAsync();
        if (_api.IsValueCreated && await Task.WhenAny(_api.Value) is { IsCompletedSuccessfully: true } api)
        {
            await (await api).DisposeAsync();
        }
    }

    private static bool IsApi(IHttpRequestFeature request) =>
        request.Path == "/api" || request.Path.StartsWith("/api/", StringComparison.Ordinal);
}
