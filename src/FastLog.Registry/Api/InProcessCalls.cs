using System.Net;
using System.Text.Json.Nodes;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Registry.State;
using FastLog.Registry.Store;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging;

namespace FastLog.Registry.Api;

/// <summary>Answers requests within the process, so they need no listener and no login: those of the node itself, and
/// those of the REST proxy for its callers.</summary>
internal sealed class InProcessCalls(SchemaStore store, ISchemaTopic topic, HttpUser user, ILogger logger)
    : HttpMessageHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return Response(HttpStatusCode.OK, await AnswerAsync(request, cancellationToken));
        }
        catch (Exception failure) when (RegistryException.Of(failure) is { } refusal)
        {
            return Response(
                (HttpStatusCode)refusal.Status,
                new JsonObject { ["error_code"] = (int)refusal.Error, ["message"] = refusal.Message });
        }
    }

    private static HttpResponseMessage Response(HttpStatusCode status, JsonNode body) =>
        new(status) { Content = new StringContent(body.ToJsonString(Json.Options)) };

    private async Task<JsonNode> AnswerAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // "Not found" would make a table reject every record whose schema is in another registry.
        if (user == HttpUser.Node && !topic.Exists)
        {
            throw new RegistryException(
                RegistryError.Internal,
                "this cluster has no schemas: if they are in another registry, set iceberg.schema.registry.url");
        }

        var url = request.RequestUri!;
        var path = url.AbsolutePath.Split('/').Skip(1).Select(Uri.UnescapeDataString);
        var route = Routes.Get(request.Method.Method, [.. path]);
        var query = new QueryCollection(QueryHelpers.ParseQuery(url.Query));
        var body = request.Content is { } content
            ? Json.ParseObject(await content.ReadAsByteArrayAsync(cancellationToken))
            : [];
        var call = new Call(store, new Rights(user), query, body, cancellationToken);
        var answer = await route(call);
        if (call.HasChanged)
        {
            logger.LogInformation(
                "Schema registry: {Method} {Path} by {User} from {Address}, through the REST proxy",
                request.Method,
                url.AbsolutePath,
                user.Principal,
                user.Who.Host);
        }

        return answer;
    }
}
