using System.Net;
using System.Text.Json.Nodes;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Registry.State;
using FastLog.Registry.Store;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace FastLog.Registry.Api;

/// <summary>Answers the node's own GET requests within the process, so they need no listener and no login.</summary>
internal sealed class InProcessReads(SchemaStore store, ISchemaTopic topic) : HttpMessageHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return Response(HttpStatusCode.OK, await AnswerAsync(request, cancellationToken));
        }
        catch (RegistryException refusal)
        {
            return Response(
                (HttpStatusCode)refusal.Status,
                new JsonObject { ["error_code"] = (int)refusal.Error, ["message"] = refusal.Message });
        }
    }

    private static HttpResponseMessage Response(HttpStatusCode status, JsonNode body) =>
        new(status) { Content = new StringContent(body.ToJsonString(Json.Options)) };

    private Task<JsonNode> AnswerAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Method != HttpMethod.Get)
        {
            throw new RegistryException(RegistryError.MethodNotAllowed, "The node only reads schemas.");
        }

        // "Not found" would make a table reject every record whose schema is in another registry.
        if (!topic.Exists)
        {
            throw new RegistryException(
                RegistryError.Internal,
                "this cluster has no schemas: if they are in another registry, set iceberg.schema.registry.url");
        }

        var url = request.RequestUri!;
        var route = Routes.Get("GET", [.. url.AbsolutePath.Split('/').Skip(1).Select(Uri.UnescapeDataString)]);
        var query = new QueryCollection(QueryHelpers.ParseQuery(url.Query));
        return route(new Call(store, new Rights(HttpUser.Node), query, [], cancellationToken));
    }
}
