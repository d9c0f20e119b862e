using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Iceberg.Catalogs;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>Serves FastLog's own catalog to query engines. They read the files with credentials of their own.</summary>
/// <param name="config">The settings of this process.</param>
/// <param name="broker">Knows the users; null in a process apart, which has none.</param>
/// <param name="findCatalogAsync">Gives null when there has never been a table.</param>
/// <param name="log">Hears why a request failed.</param>
internal sealed class CatalogEndpoint(
    BrokerConfig config,
    RegistryAccess? broker,
    Func<Task<OwnCatalog?>> findCatalogAsync,
    ILogger log)
{
    private readonly CatalogLogins _logins = new(broker, findCatalogAsync, TimeProvider.System);

    public async Task ServeAsync(HttpContext http)
    {
        var response = http.Response;
        JsonObject answer;
        try
        {
            answer = await AnswerAsync(http);
            if (http.Request.Method == "HEAD")
            {
                response.StatusCode = StatusCodes.Status204NoContent;
                return;
            }
        }
        catch (Exception failure) when (!http.RequestAborted.IsCancellationRequested)
        {
            answer = Refuse(response, failure as CatalogRefusal ?? Explain(failure, http.Request));
        }

        var body = Encoding.UTF8.GetBytes(answer.ToJsonString());
        response.ContentType = "application/json";
        response.ContentLength = body.Length;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        await response.Body.WriteAsync(body, http.RequestAborted);
    }

    private static JsonObject Refuse(HttpResponse response, CatalogRefusal refusal)
    {
        response.StatusCode = refusal.Status;
        if (refusal.Status == StatusCodes.Status401Unauthorized)
        {
            response.Headers.WWWAuthenticate = BasicAuthentication.Challenge;
        }

        var error =
            new JsonObject { ["message"] = refusal.Message, ["type"] = refusal.Type, ["code"] = refusal.Status };
        return new JsonObject { ["error"] = error };
    }

    private async Task<JsonObject> AnswerAsync(HttpContext http)
    {
        var request = http.Request;
        CheckBrowser(http);
        var path = request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries)[1..];
        if (config.Iceberg.Catalog is null && TokenRoute.Matches(request.Method, path))
        {
            return await TokenRoute.AnswerAsync(http, _logins);
        }

        var user = await _logins.IdentifyAsync(http);
        if (config.Iceberg.Catalog is not null)
        {
            throw CatalogRefusal.NoRoute($"The tables are in the catalog that {RestCatalogConfig.UrlKey} names.");
        }

        if (request.Method is not ("GET" or "HEAD"))
        {
            throw CatalogRefusal.Forbidden("This catalog is read-only.");
        }

        var routes = new CatalogRoutes(
            config.Iceberg.Namespace, await findCatalogAsync(), config.Authorization.IsEnabled ? user : null, log);
        return await routes.GetAsync(path, request.Query["parent"], http.RequestAborted);
    }

    // Engines in other containers use names that the node cannot know, so a name counts only on loopback, where a page
    // could use one to reach what the network cannot.
    private void CheckBrowser(HttpContext http)
    {
        var host = http.Request.Host;
        if (BrowserRules.IsOfOtherSite(http.Request))
        {
            throw CatalogRefusal.Forbidden("The request comes from a page of another site.");
        }

        if (IPAddress.IsLoopback(http.Connection.LocalIpAddress ?? IPAddress.None)
            && host.HasValue && !BrowserRules.IsOwnHost(config, host.Host))
        {
            throw CatalogRefusal.Forbidden($"The host name {host.Host} is not known. Add it to http.console.hosts.");
        }
    }

    // The reason may name the files of a table that this user must not see.
    private CatalogRefusal Explain(Exception failure, HttpRequest request)
    {
        log.LogWarning("The catalog cannot answer {Path}: {Reason}", request.Path, failure.Message);
        return CatalogRefusal.Unavailable("The catalog cannot be read now. FastLog's log says why.");
    }
}
