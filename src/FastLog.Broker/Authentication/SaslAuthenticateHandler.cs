using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;

namespace FastLog.Broker.Authentication;

/// <summary>SaslAuthenticate: carries the tokens of a login. The bearer of an OAuth token learns why it is refused.
/// All other failures get the same answer.</summary>
internal sealed class SaslAuthenticateHandler : RequestHandler<SaslAuthenticateRequest, SaslAuthenticateResponse>
{
    internal override async ValueTask<SaslAuthenticateResponse> HandleAsync(
        RequestContext context, SaslAuthenticateRequest request)
    {
        if (context.State.Gate is not { } gate)
        {
            return Refuse(ErrorCode.IllegalSaslState);
        }

        var answer = await gate.AuthenticateAsync(request.AuthBytes.Span).ConfigureAwait(false);
        await SaslReplies.SettleAsync(context.Connection, gate, answer).ConfigureAwait(false);
        return answer.Error == ErrorCode.None
            ? new SaslAuthenticateResponse { AuthBytes = answer.Token, SessionLifetimeMs = answer.SessionLifetimeMs }
            : Refuse(answer.Error, gate.Mechanism == SaslMechanism.OAuthBearer ? answer.Reason : null);
    }

    private static SaslAuthenticateResponse Refuse(ErrorCode error, string? reason = null) => new()
    {
        ErrorCode = error,
        ErrorMessage = reason is null ? error.Message() : $"Authentication failed: {reason}",
    };
}
