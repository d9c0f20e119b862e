using System.Security.Authentication;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Registry.State;
using FastLog.Registry.Store;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace FastLog.Registry.Api;

/// <summary>What every request goes through: who sends it and what, and the answer or the error after it.</summary>
internal sealed class RegistryApplication(
    SchemaStore store, RegistryAccess broker, BrokerConfig config, ILogger logger)
    : IHttpApplication<IFeatureCollection>
{
    private const int SmallBodyBytes = 32 << 10;

    private static readonly string[] MediaTypes =
        ["application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json"];

    private readonly HttpLogins _logins =
        new(broker, BrokerConfig.SchemaRegistryListenerName, "Schema registry", logger);

    private readonly LargeBodies _largeBodies = new(2 * MemoryBudget.OfProcess.ParsesMax, TimeProvider.System);

    public static long BodyBytesMax => MemoryBudget.OfProcess.BodyBytesMax;

    /// <summary>Hears the status of each answer.</summary>
    public Action<int>? OnAnswered { get; init; }

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public void DisposeContext(IFeatureCollection context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(IFeatureCollection context)
    {
        var http = new DefaultHttpContext(context);
        var response = http.Response;
        JsonNode answer;
        try
        {
            answer = await AnswerAsync(http);
        }
        catch (Exception failure) when (!http.RequestAborted.IsCancellationRequested)
        {
            var refusal = Explain(failure, http.Request);
            answer = new JsonObject { ["error_code"] = (int)refusal.Error, ["message"] = refusal.Message };
            response.StatusCode = refusal.Status;
            if (refusal.Error == RegistryError.Unauthenticated)
            {
                _logins.Challenge(response);
            }
        }

        OnAnswered?.Invoke(response.StatusCode);
        response.ContentType = AcceptedType(http.Request) ?? MediaTypes[0];
        response.Headers.XContentTypeOptions = "nosniff";
        if (answer is JsonArray and [JsonObject, ..])
        {
            // A list may hold all schemas, so it is sent as it is written.
            foreach (var (index, item) in answer.AsArray().Index())
            {
                await response.WriteAsync((index == 0 ? "[" : ",") + item!.ToJsonString(Json.Options));
            }

            await response.WriteAsync("]");
            return;
        }

        var body = Encoding.UTF8.GetBytes(
            answer.GetValueKind() == JsonValueKind.String ? answer.ToString() : answer.ToJsonString(Json.Options));
        response.ContentLength = body.Length;
        await response.Body.WriteAsync(body);
    }

    private static string? AcceptedType(HttpRequest request) => request.GetTypedHeaders().Accept switch
    {
        [] => MediaTypes[0],
        var accepted => accepted.OrderByDescending(type => type.Quality ?? 1)
            .Select(type => type.Type == "*" || type.MediaType == "application/*"
                ? MediaTypes[0]
                : Array.Find(MediaTypes, own => type.MediaType.Equals(own, StringComparison.OrdinalIgnoreCase)))
            .FirstOrDefault(type => type is not null),
    };

    // From the bytes that were sent: a subject may have an encoded slash in it.
    private static string[] PathOf(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0];
        var segments = target.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return [.. segments.Skip(target.StartsWith('/') ? 0 : 2).Select(Uri.UnescapeDataString)];
    }

    private async Task<JsonObject> ReadBodyAsync(HttpRequest request)
    {
        // Clients send a content type with a GET too.
        if (request.Method is not ("POST" or "PUT"))
        {
            return [];
        }

        var type = request.GetTypedHeaders().ContentType;
        if (request.ContentType is not null && !MediaTypes.Append("application/octet-stream")
            .Contains(type?.MediaType.Value, StringComparer.OrdinalIgnoreCase))
        {
            throw new RegistryException(RegistryError.UnsupportedMediaType, "HTTP 415 Unsupported Media Type");
        }

        using var bytes = new MemoryStream();
        var aborted = request.HttpContext.RequestAborted;
        var start = new byte[Math.Min(request.ContentLength ?? SmallBodyBytes, SmallBodyBytes)];
        var count = await request.Body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, aborted);
        await bytes.WriteAsync(start.AsMemory(0, count), aborted);
        if (count == SmallBodyBytes)
        {
            await _largeBodies.ReadRestAsync(request.HttpContext, bytes);
        }

        bytes.Position = 0;
        using var reader = new StreamReader(bytes, type?.Encoding ?? Encoding.UTF8);
        return bytes.Length == 0 ? [] : Json.ParseObject(Encoding.UTF8.GetBytes(await reader.ReadToEndAsync()));
    }

    private async Task<JsonNode> AnswerAsync(HttpContext http)
    {
        var request = http.Request;
        if (BrowserRules.WhyRefused(config, http, "registry") is { } reason)
        {
            throw new RegistryException(RegistryError.Forbidden, reason);
        }

        var user = await _logins.IdentifyAsync(http);
        var route = Routes.Get(request.Method, PathOf(http));
        if (AcceptedType(request) is null)
        {
            throw new RegistryException(RegistryError.NotAcceptable, "HTTP 406 Not Acceptable");
        }

        var call = new Call(store, new Rights(user), request.Query, await ReadBodyAsync(request), http.RequestAborted);
        var answer = await route(call);
        if (call.HasChanged)
        {
            logger.LogInformation(
                "Schema registry: {Method} {Path}{Query} by {User} from {Address}",
                request.Method,
                request.Path,
                request.QueryString,
                user.Principal,
                http.Connection.RemoteIpAddress);
        }

        return answer;
    }

    private RegistryException Explain(Exception failure, HttpRequest request)
    {
        switch (failure)
        {
            case var _ when RegistryException.Of(failure) is { } refusal:
                return refusal;
            case BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge }:
                return new(RegistryError.TooLarge, failure.Message);
            case Exception when failure.GetBaseException() is ConnectionAbortedException:
                return new(RegistryError.BadRequest, "The connection was closed.");
            case JsonException:
                return new(RegistryError.InvalidRequest, $"The request cannot be read. {failure.Message}");
            case BadHttpRequestException:
                return new(RegistryError.BadRequest, failure.Message);
            case AuthenticationException:
                return new(RegistryError.Unauthenticated, failure.Message);
            default:
                logger.LogError(failure, "The schema registry failed to answer {Path}", request.Path);
                return new(RegistryError.Internal, "The registry failed. The broker's log says why.");
        }
    }
}
