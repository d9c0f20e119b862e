using System.Security.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Proxying;
using FastLog.Http;
using FastLog.Registry.Api;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace FastLog.Proxy.Api;

/// <summary>What every request goes through: who sends it, its route, and the body of an error.</summary>
internal sealed class ProxyApplication(ProxyAccess broker, HttpLogins logins, Routes routes, ILogger logger)
    : IHttpApplication<IFeatureCollection>
{
    /// <summary>Hears the status of each answer.</summary>
    public required Action<int> OnAnswered { get; init; }

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public void DisposeContext(IFeatureCollection context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(IFeatureCollection context)
    {
        var http = new DefaultHttpContext(context);
        var response = http.Response;
        response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            await AnswerAsync(http);
        }
        catch (Exception failure) when (!http.RequestAborted.IsCancellationRequested && !response.HasStarted)
        {
            var refusal = Explain(failure, http.Request);
            response.StatusCode = refusal.Status;
            if (refusal.Error == ProxyError.Unauthenticated)
            {
                logins.Challenge(response);
            }

            await Call.AnswerAsync(response, Call.OfVersion3, json =>
            {
                json.WriteStartObject();
                Call.WriteError(json, refusal);
                json.WriteEndObject();
            });
        }

        OnAnswered(response.StatusCode);
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var path = http.Request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries);

        // A load balancer has no login, and learns nothing here.
        if (path is ["status", "ready"])
        {
            return;
        }

        if (BrowserRules.WhyRefused(broker.Config, http, "REST proxy") is { } reason)
        {
            throw new ProxyException(ProxyError.Forbidden, reason);
        }

        var call = new Call(http, await IdentifyAsync(http), IdentifyAsync);
        await routes.AnswerAsync(call, path);
    }

    private async Task<HttpUser> IdentifyAsync(HttpContext http)
    {
        try
        {
            return await logins.IdentifyAsync(http);
        }
        catch (AuthenticationException e)
        {
            // Many clients first ask without their password, to learn how to send it.
            if (http.Request.Headers.Authorization.Count > 0)
            {
                broker.NoteFailedLogin(http.Connection.RemoteIpAddress!);
            }

            throw new ProxyException(ProxyError.Unauthenticated, e.Message);
        }
    }

    private ProxyException Explain(Exception failure, HttpRequest request)
    {
        switch (failure)
        {
            case ProxyException refusal:
                return refusal;
            case BadHttpRequestException bad:
                return new((ProxyError)bad.StatusCode, bad.Message);
            case IOException or OperationCanceledException:
                return new(ProxyError.BadRequest, "The connection was closed.");
            default:
                logger.LogError(failure, "The REST proxy failed to answer {Path}", request.Path);
                return new(ProxyError.Internal, "The REST proxy failed. The broker's log says why.");
        }
    }
}
