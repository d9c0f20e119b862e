using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Health;

/// <summary>What a node says of its health.</summary>
/// <param name="IsHealthy">Whether no check failed.</param>
/// <param name="IsReady">Whether clients can be sent to it.</param>
/// <param name="Summary">The JSON document that everybody may read.</param>
/// <param name="Details">The document with the reasons, which name directories and topics.</param>
public sealed record HealthAnswer(bool IsHealthy, bool IsReady, string Summary, string Details)
{
    /// <summary>Whether it is ready and all its replicas are in sync.</summary>
    public bool IsInSync { get; init; }

    /// <summary>Whether it can serve, whatever has become of the other nodes.</summary>
    public bool IsServing { get; init; }

    /// <summary>Whether none of its replicas lags behind a leader.</summary>
    public bool IsCaughtUp { get; init; }
}

/// <summary>
/// <c>/health</c>, <c>/ready</c> and <c>/in-sync</c>. Probes have no password, so the status code needs none.
/// </summary>
/// <param name="check">Checks the node.</param>
public sealed class HealthEndpoint(Func<HealthAnswer> check)
{
    internal const string ReadyPath = "/ready";
    internal const string InSyncPath = "/in-sync";

    private const string HealthPath = "/health";

    // Only the first time counts: later, one slow leader can make all its followers lag at once.
    private volatile bool _hasCaughtUp;

    /// <summary>Whether a request is for this endpoint.</summary>
    internal static bool Serves(HttpRequest request) =>
        request is { Method: "GET" or "HEAD", Path.Value: HealthPath or ReadyPath or InSyncPath };

    /// <summary>Answers with 200 or 503.</summary>
    /// <param name="context">A request that it <see cref="Serves"/>.</param>
    /// <param name="withDetails">Whether the caller may describe the cluster.</param>
    internal Task AnswerAsync(HttpContext context, bool withDetails)
    {
        var answer = check();
        if (answer is { IsServing: true, IsCaughtUp: true })
        {
            _hasCaughtUp = true;
        }

        var passed = context.Request.Path.Value switch
        {
            ReadyPath => answer.IsReady,
            // A parameter and not a path, so that the chart's probe gets an answer from an older image too.
            InSyncPath when context.Request.Query["scope"] == "node" => answer.IsServing && _hasCaughtUp,
            InSyncPath => answer.IsInSync,
            _ => answer.IsHealthy,
        };
        var response = context.Response;
        response.StatusCode = passed ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        response.ContentType = "application/json; charset=utf-8";
        response.Headers.CacheControl = "no-store";
        return response.WriteAsync((withDetails ? answer.Details : answer.Summary) + "\n");
    }
}
