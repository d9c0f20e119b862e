using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.SignOn;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>Who uses the console. The token is null until he has logged in, the user also where nobody must.
/// 'schemas' says whether the node has a schema registry, and 'passwords' whether it accepts passwords.
/// 'signOnUrl' is where a browser starts single sign-on, if that is on. 'restricted' says that ACLs decide what
/// the user sees, so that lists and counts may leave things out.</summary>
internal sealed record SessionState(
    string? User,
    string? Token,
    bool ReadOnly,
    int Node,
    bool Schemas,
    bool Passwords,
    Uri? SignOnUrl,
    bool Restricted);

/// <summary>A user of the broker. This is no record, whose text would show the password.</summary>
internal sealed class Credentials
{
    public required string User { get; init; }

    public required string Password { get; init; }

    public void Check() =>
        ApiException.Require(User.Length > 0 && Password.Length > 0, "A user name and a password are needed.");
}

/// <summary>Logging in and out.</summary>
internal static class SessionApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/session", Describe).AllowAnonymous();
        api.MapPost("/session", LogInAsync).AllowAnonymous();
        api.MapDelete("/session", LogOutAsync).AllowAnonymous();
    }

    /// <summary>Tells who is logged in, and the token that changes need.</summary>
    public static SessionState Describe(HttpContext context, SessionTable sessions, ConsoleNode node) =>
        StateOf(sessions.Find(new SessionCookie(context, node.Config.SignOn).Id), node);

    /// <summary>Logs in as a user of SCRAM or PLAIN, and sets the session's cookie.</summary>
    public static async Task<SessionState> LogInAsync(
        Credentials login, HttpContext context, SessionTable sessions, ConsoleNode node)
    {
        login.Check();
        var id = await sessions.LogInAsync(login.User, login.Password, context.RequestAborted);
        new SessionCookie(context, node.Config.SignOn).Set(id);
        return StateOf(sessions.Find(id), node);
    }

    /// <summary>Logs out.</summary>
    public static async Task<NoContent> LogOutAsync(HttpContext context, SessionTable sessions, ConsoleNode node)
    {
        await EndAsync(new SessionCookie(context, node.Config.SignOn), sessions);
        return TypedResults.NoContent();
    }

    public static async Task EndAsync(SessionCookie cookie, SessionTable sessions)
    {
        if (cookie.Id is { Length: > 0 } id)
        {
            await sessions.EndAsync(id, "the user has logged out");
        }

        cookie.Delete();
    }

    private static SessionState StateOf(Session? session, ConsoleNode node) => new(
        session?.User,
        session?.Token,
        node.IsReadOnly,
        node.Config.NodeId,
        node.SchemaRegistry is not null,
        new BrokerAccess(node).AcceptsPasswords,
        node.Config.SignOn is { } signOn ? new Uri(signOn.BaseUrl, OpenIdProvider.StartPath) : null,
        session is not null && node.Config.Authorization is { IsEnabled: true } acls
            && !acls.SuperUsers.Contains($"User:{session.User ?? "ANONYMOUS"}"));
}
