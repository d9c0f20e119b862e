using FastLog.Client;
using FastLog.Configs;
using FastLog.Security.Authentication.Tokens;
using FastLog.Security.Properties;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.SignOn;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Api;

/// <summary>Where the browser goes to log out at the provider too; null when there is no such page.</summary>
internal sealed record ProviderLogout(string? Url);

/// <summary>Logging in and out with OpenID Connect.</summary>
internal sealed class SignOnApi(SignOnConfig config, Func<KeySetSource> keys, SessionTable sessions, ILogger logger)
    : IDisposable
{
    private const int ReasonLengthMax = 1_000;

    private readonly OpenIdProvider _provider = new(config, keys);

    public void Map(IEndpointRouteBuilder site)
    {
        var routes = site.MapGroup("").AllowAnonymous();
        routes.MapGet(OpenIdProvider.StartPath, StartAsync).WithMetadata(new OpenToOtherSites());
        routes.MapGet(OpenIdProvider.CallbackPath, FinishAsync).WithMetadata(new OpenToOtherSites());
        routes.MapDelete(OpenIdProvider.StartPath, (Delegate)LogOutAsync);
    }

    /// <summary>Logs out, and says where the provider's own session is ended.</summary>
    public async Task<ProviderLogout> LogOutAsync(HttpContext context)
    {
        var cookie = CookieOf(context);
        var url = sessions.Find(cookie.Id)?.Tokens?.LogoutUrl;
        await SessionApi.EndAsync(cookie, sessions);
        return new(url);
    }

    public void Dispose() => _provider.Dispose();

    private SessionCookie CookieOf(HttpContext context) => new(context, config) { BaseUrl = config.BaseUrl };

    private async Task StartAsync(HttpContext context)
    {
        try
        {
            await _provider.StartAsync(context);
        }
        catch (Exception e) when (!context.RequestAborted.IsCancellationRequested)
        {
            Fail(context, "provider", e);
        }
    }

    private async Task FinishAsync(HttpContext context)
    {
        try
        {
            var tokens = await _provider.FinishAsync(context);
            var id = await sessions.LogInAsync(tokens, context.RequestAborted);
            CookieOf(context).Set(id);
            logger.LogInformation(
                "Console: single sign-on by {User} from {Address}",
                Quoted.Plain(tokens.User, ReasonLengthMax),
                context.Connection.RemoteIpAddress);
            context.Response.Redirect(config.BaseUrl.AbsoluteUri);
        }
        catch (Exception e) when (!context.RequestAborted.IsCancellationRequested)
        {
            Fail(context, e is ApiException or KafkaException ? "broker" : "answer", e);
        }
    }

    // The page gets a word and has its own text for it, so that no link can put a message on the login page.
    private void Fail(HttpContext context, string step, Exception failure)
    {
        // The libraries wrap the cause in exceptions that say little.
        while (failure is { InnerException: { } cause } and not (HttpRequestException or KafkaException))
        {
            failure = cause;
        }

        logger.LogWarning(
            "Console: single sign-on from {Address} at {Issuer} failed: {Reason}",
            context.Connection.RemoteIpAddress,
            config.Issuer,
            Quoted.Plain(failure.Message, ReasonLengthMax));
        context.Response.Redirect($"{config.BaseUrl.AbsoluteUri}#/cluster?signOnFailed={step}");
    }
}
