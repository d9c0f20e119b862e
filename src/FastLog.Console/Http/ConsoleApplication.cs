using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using FastLog.Http;
using FastLog.WebConsole.Collecting;
using FastLog.WebConsole.Exposition;
using FastLog.WebConsole.Health;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Http;

/// <summary>Answers <c>/metrics</c> and <c>/healthz</c>, and hands other requests to whom they are for.</summary>
/// <param name="collector">Has the metrics.</param>
/// <param name="guard">Decides who may read them; null when everybody may. Whether the process lives everybody may
/// know.</param>
/// <param name="logger">Logs the metrics that cannot be written.</param>
internal sealed class ConsoleApplication(
    MetricsCollector collector, Func<HttpReader, X509Certificate2?, Task<HttpAccess>>? guard, ILogger logger)
    : IHttpApplication<IFeatureCollection>
{
    private const string Health = "/healthz";

    private const string PlainText = "text/plain; charset=utf-8";

    /// <summary>The page and its API, which have a login of their own; null when they are off.</summary>
    public ConsoleSite? Site { get; init; }

    /// <summary>The Iceberg catalog, which has logins of its own; null on a node that is no broker.</summary>
    public RequestDelegate? Catalog { get; init; }

    /// <summary>Answers probes, which have no password.</summary>
    public HealthEndpoint? Probes { get; init; }

    /// <summary>Whether a Host header names this node; null when any will do.</summary>
    public Func<string, bool>? IsOwnHost { get; init; }

    /// <summary>Adds the times of requests under Kafka's names; null when those are off.</summary>
    public KafkaRequestTimes? KafkaTimes { get; init; }

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public void DisposeContext(IFeatureCollection context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(IFeatureCollection context)
    {
        if (Site is not null && ConsoleSite.Has(context.GetRequiredFeature<IHttpRequestFeature>()))
        {
            await Site.ServeAsync(context).ConfigureAwait(false);
            return;
        }

        var http = new DefaultHttpContext(context);
        if (Catalog is not null && http.Request.Path.StartsWithSegments("/iceberg", StringComparison.Ordinal))
        {
            await Catalog(http).ConfigureAwait(false);
            return;
        }

        // No browser leaves the header out. Load balancers probe under names of their own, and need only the status.
        var isForeign = http.Request.Host.HasValue && IsOwnHost?.Invoke(http.Request.Host.Host) == false;
        if (isForeign
            && http.Request.Path.Value is not (Health or HealthEndpoint.ReadyPath or HealthEndpoint.InSyncPath))
        {
            var reason = $"the host name {http.Request.Host.Host} is not known here; add it to http.console.hosts\n";
            await AnswerAsync(context, StatusCodes.Status403Forbidden, reason).ConfigureAwait(false);
            return;
        }

        if (Probes is not null && HealthEndpoint.Serves(http.Request))
        {
            var withDetails = !isForeign && await FindAccessAsync(context).ConfigureAwait(false) == HttpAccess.Allowed;
            await Probes.AnswerAsync(http, withDetails).ConfigureAwait(false);
            return;
        }

        if (context.GetRequiredFeature<IHttpRequestFeature>().Path == Health)
        {
            await ServeAsync(context).ConfigureAwait(false);
            return;
        }

        HttpAccess access = await FindAccessAsync(context).ConfigureAwait(false);
        if (access == HttpAccess.Unknown)
        {
            context.GetRequiredFeature<IHttpResponseFeature>().Headers.WWWAuthenticate = BasicAuthentication.Challenge;
        }

        await (access switch
        {
            HttpAccess.Allowed => ServeAsync(context),
            HttpAccess.Unknown => AnswerAsync(
                context,
                StatusCodes.Status401Unauthorized,
                "a name and a password are needed, or a client certificate on an https address with "
                + "listener.name.http.ssl.client.auth=requested, unless http.metrics.anonymous is true\n"),
            _ => AnswerAsync(context, StatusCodes.Status403Forbidden, "this user may not describe the cluster\n"),
        }).ConfigureAwait(false);
    }

    private Task<HttpAccess> FindAccessAsync(IFeatureCollection context) =>
        guard?.Invoke(BasicAuthentication.Read(context), context.Get<ITlsConnectionFeature>()?.ClientCertificate)
        ?? Task.FromResult(HttpAccess.Allowed);

    private Task ServeAsync(IFeatureCollection context)
    {
        IHttpRequestFeature request = context.GetRequiredFeature<IHttpRequestFeature>();
        if (request.Method is not ("GET" or "HEAD"))
        {
            return AnswerAsync(context, StatusCodes.Status405MethodNotAllowed, "only GET and HEAD are answered\n");
        }

        return request.Path switch
        {
            "/metrics" => AnswerMetricsAsync(context, hasBody: request.Method == "GET"),
            Health => AnswerAsync(context, StatusCodes.Status200OK, "ok\n"),
            "/" => AnswerAsync(context, StatusCodes.Status200OK, "FastLog. Metrics for Prometheus: /metrics\n"),
            _ => AnswerAsync(context, StatusCodes.Status404NotFound, "not found; metrics for Prometheus: /metrics\n"),
        };
    }

    private static PipeWriter Begin(IFeatureCollection context, int status, string contentType)
    {
        IHttpResponseFeature response = context.GetRequiredFeature<IHttpResponseFeature>();
        response.StatusCode = status;
        response.Headers.ContentType = contentType;
        return context.GetRequiredFeature<IHttpResponseBodyFeature>().Writer;
    }

    private static async Task AnswerAsync(IFeatureCollection context, int status, string text)
    {
        PipeWriter body = Begin(context, status, PlainText);
        await body.WriteAsync(Encoding.UTF8.GetBytes(text)).ConfigureAwait(false);
    }

    private async Task AnswerMetricsAsync(IFeatureCollection context, bool hasBody)
    {
        var http = new DefaultHttpContext(context);
        var page = new MetricsPage(MetricsPage.FormatFor(http.Request.Headers.Accept.ToString()), logger);
        http.Response.ContentType = page.ContentType;
        if (hasBody)
        {
            var families = collector.Collect();
            var all = families.Concat(KafkaTimes?.From(families) ?? []);
            await page.WriteAsync(all, http.Response.Body, http.RequestAborted).ConfigureAwait(false);
        }
    }
}
