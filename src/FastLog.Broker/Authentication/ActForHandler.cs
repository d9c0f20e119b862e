using System.Net;
using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authentication;

/// <summary>ActFor: a REST proxy names the caller whose requests follow, so that ACLs, quotas and <c>top</c> see that
/// caller. It overlaps with no other request, so none is judged partly as one user's and partly as another's.</summary>
/// <param name="nodesListener">The listener between brokers. No proxy comes to another.</param>
internal sealed class ActForHandler(string nodesListener) : RequestHandler<ActForRequest, ActForResponse>
{
    // The right is that of the node, and not of the caller that it has acted for until now.
    protected override bool IsDoneElsewhere => true;

    internal override ValueTask<ActForResponse> HandleAsync(RequestContext context, ActForRequest request)
    {
        var former = context.State.Guest;
        context.State.Guest = null;
        var error = context.Connection.IsInProcess ? ErrorCode.None : context.Access?.Check(context) ?? ErrorCode.None;
        var mayBeProxy = context.Connection.IsInProcess || context.Connection.ListenerName == nodesListener;
        if (error == ErrorCode.None && mayBeProxy && IPAddress.TryParse(request.Host, out var address))
        {
            var principal = new KafkaPrincipal(request.PrincipalType, request.PrincipalName);
            context.State.Guest = new(new Requester(principal, ClientHost.Of(address)), address);
            return new(new ActForResponse());
        }

        context.State.Guest = former;
        return new(new ActForResponse { ErrorCode = error == ErrorCode.None ? ErrorCode.InvalidRequest : error });
    }
}
