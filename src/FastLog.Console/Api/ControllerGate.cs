using System.Collections.Frozen;
using FastLog.Client;
using FastLog.Operations.Presence;
using FastLog.Protocol;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>Refuses at once what only an active controller can answer, while there is none. The broker would look for
/// one until the request times out, and answer nothing else of the session meanwhile.</summary>
internal static class ControllerGate
{
    private const string Prefix = "/api/v1";

    /// <summary>The routes whose requests a broker forwards to the controller.</summary>
    public static FrozenSet<string> Routes { get; } =
    [
        "GET /reassignments", "GET /reassignments/plan", "POST /reassignments", "DELETE /reassignments",
        "GET /reassignments/cancellation", "POST /reassignments/cancellation",
        "GET /balancing", "PUT /balancing", "PUT /cordons",
        "POST /topics", "GET /topics/{topic}/deletion", "DELETE /topics/{topic}", "POST /topics/{topic}/partitions",
        "POST /deleted-topics/{id}/restore", "DELETE /deleted-topics/{id}",
        "PATCH /configs/{type}", "POST /apply", "GET /export", "PUT /mirrors/{name}",
        "POST /client-metrics/subscriptions",
        "POST /acls", "DELETE /acls", "POST /users", "PUT /users", "DELETE /users", "PUT /quotas",
    ];

    public static async Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var method = context.Request.Method;
        var pattern = (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText?.Replace(Prefix, "");
        if (!Routes.Contains($"{method} {pattern}") || context.Features.Get<Session>() is not { } session)
        {
            await next(context);
            return;
        }

        if (await session.AttendanceAsync() is { LacksController: true } attendance)
        {
            throw Refusal(LostQuorum.Of(attendance)!, "");
        }

        try
        {
            await next(context);
        }
        catch (KafkaException e) when (e.ErrorCode is ErrorCode.RequestTimedOut or ErrorCode.NetworkException)
        {
            // The controller was lost meanwhile, and the error names the broker that has waited for it.
            if (LostQuorum.Of(await session.AttendanceAsync()) is { } lost)
            {
                throw Refusal(lost, HttpMethods.IsGet(method) ? "" : " Your change may still take effect.");
            }

            throw;
        }
    }

    private static ApiException Refusal(LostQuorum lost, string outcome) => new(
        StatusCodes.Status503ServiceUnavailable, $"This needs a controller, but {lost.Cause}.{outcome} {lost.Advice}");
}
