using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Mirrors;

/// <summary>AlterMirror on a broker: tries a new way to the source before the controller stores it.</summary>
internal sealed class AlterMirrorHandler(ClientService broker) : RequestHandler<AlterMirrorRequest, AlterMirrorResponse>
{
    internal override async ValueTask<AlterMirrorResponse> HandleAsync(
        RequestContext context, AlterMirrorRequest request)
    {
        if (broker.Node.MirrorRefusal is { } refusal)
        {
            return new() { ErrorCode = ErrorCode.PolicyViolation, ErrorMessage = refusal };
        }

        var response = await broker.Node.Mirrors!.CheckAsync(request).ConfigureAwait(false)
            ?? (AlterMirrorResponse)await broker.Controller.AskAsync(context, request).ConfigureAwait(false);
        if (request is { Action: (sbyte)MirrorAction.Create, ValidateOnly: false }
            && response.ErrorCode == ErrorCode.None)
        {
            await broker.Controller.WhenKnownAsync(image => image.FindMirror(request.Name) is not null)
                .ConfigureAwait(false);
        }

        return response;
    }
}
