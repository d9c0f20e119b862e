using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Api;

/// <summary>What every request of the API goes through: the checks before it, and the error after it.</summary>
internal sealed class ApiGate(ConsoleNode node, SessionTable sessions, ILogger logger)
{
    private const int LoginBytesMax = 8 << 10;
    private const int BodyBytesMax = 8 << 20;

    private readonly RequestRules _rules = new(node);

    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        var response = context.Response;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.ContentSecurityPolicy = "default-src 'none'; frame-ancestors 'none'";
        try
        {
            await CheckAndServeAsync(context, next);
        }
        catch (Exception failure) when (!context.RequestAborted.IsCancellationRequested && !response.HasStarted)
        {
            var hasEnded = context.Features.Get<Session>() is { Ended.IsCancellationRequested: true };
            var (status, error) = ApiException.Describe(hasEnded ? ApiException.NoLogin() : failure);
            if (status == StatusCodes.Status500InternalServerError)
            {
                logger.LogError(failure, "The console failed to answer {Path}", context.Request.Path);
            }

            response.StatusCode = status;
            await response.WriteAsJsonAsync(error, ApiJson.OptionsOf(context).GetTypeInfo<ApiError>());
        }
    }

    private async Task CheckAndServeAsync(HttpContext context, RequestDelegate next)
    {
        // Before any refusal: Kestrel drops a connection whose unread body is above the limit, which is 0 until here.
        var body = context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>();
        body.MaxRequestBodySize = BodyBytesMax;
        _rules.CheckOrigin(context);
        var endpoint = context.GetEndpoint()
            ?? throw new ApiException(StatusCodes.Status404NotFound, "There is no such address. /api lists them all.");
        var id = new SessionCookie(context, node.Config.SignOn).Id;
        await sessions.ResumeAsync(id, context.RequestAborted);
        if (endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            body.MaxRequestBodySize = LoginBytesMax;
            await next(context);
            return;
        }

        var request = context.Request;
        var session = sessions.Find(id) ?? throw ApiException.NoLogin();
        _rules.CheckUse(context, session);
        context.Features.Set(session);
        await session.UseAsync(() => next(context));
        if (!HttpMethods.IsGet(request.Method) && context.Response.StatusCode < StatusCodes.Status400BadRequest)
        {
            session.Expire();
            logger.LogInformation(
                "Console: {Method} {Path}{Query} by {User} from {Address}",
                request.Method,
                request.Path,
                request.QueryString,
                session.LoggedName,
                context.Connection.RemoteIpAddress);
        }
    }
}
