using System.Net;
using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Cluster.Node;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Forwarding;

/// <summary>What this node answers to clients of any broker while it is the active controller.</summary>
/// <param name="isActive">Whether this node is the active controller.</param>
/// <param name="handlers">The answers; none on a node without that role.</param>
/// <param name="access">Knows who may ask for them; null when everybody may.</param>
public sealed class LocalController(
    Func<bool> isActive, IEnumerable<IMessageHandler> handlers, AccessControl? access = null)
{
    private readonly Dictionary<ApiKey, IMessageHandler> _handlers = handlers.ToDictionary(handler => handler.ApiKey);

    /// <summary>Whether this node is the active controller.</summary>
    public bool IsActive => isActive();

    /// <summary>Answers a request.</summary>
    /// <param name="context">Who asks; its header is the request's.</param>
    /// <param name="request">The request.</param>
    public ValueTask<IResponse> AnswerAsync(RequestContext context, IRequest request) =>
        _handlers[request.ApiKey].AnswerAsync(context, request);

    /// <summary>Answers the request in an envelope. Its principal counts, not the broker that hands it on.</summary>
    /// <param name="envelope">The envelope; its bytes are read before this returns.</param>
    public async ValueTask<EnvelopeResponse> AnswerAsync(EnvelopeRequest envelope)
    {
        if (!IsActive)
        {
            return Refuse(ErrorCode.NotController);
        }

        var error = TryOpen(envelope, out var context, out var request);
        if (request is null)
        {
            return Refuse(error);
        }

        var answer = await AnswerAsync(context, request).ConfigureAwait(false);
        // The broker that handed the request on looks for the active controller; the client never hears of it.
        return NotControllerError.IsIn(answer)
            ? Refuse(ErrorCode.NotController)
            : Envelopes.Answer(answer, context.Header);
    }

    private static EnvelopeResponse Refuse(ErrorCode error) => new() { ErrorCode = error };

    private static string HostOf(EnvelopeRequest envelope) => envelope.ClientHostAddress.Length is 4 or 16
        ? ClientHost.Of(new IPAddress(envelope.ClientHostAddress.Span))
        : throw new ProtocolException("a forwarded request (Envelope) must include the client's address");

    private ErrorCode TryOpen(EnvelopeRequest envelope, out RequestContext context, out IRequest? request)
    {
        context = default;
        request = null;
        var error = ErrorCode.PrincipalDeserializationFailure;
        try
        {
            var principal = Envelopes.PrincipalOf(envelope);
            error = ErrorCode.InvalidRequest;
            var reader = new MessageReader(envelope.RequestData);
            var header = RequestHeader.Decode(ref reader);
            var api = (ApiKey)header.ApiKey;
            if (!_handlers.ContainsKey(api))
            {
                return error;
            }

            if (!ApiCatalog.Get(api).Versions.Contains(header.ApiVersion))
            {
                return ErrorCode.UnsupportedVersion;
            }

            var asked = ApiCatalog.CreateRequest(api);
            asked.Decode(ref reader, header.ApiVersion);
            context = RequestContext.WithoutConnection(header, principal, HostOf(envelope), access);
            request = asked;
            return ErrorCode.None;
        }
        catch (ProtocolException)
        {
            return error;
        }
    }
}
