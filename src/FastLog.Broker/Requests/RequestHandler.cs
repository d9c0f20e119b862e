using FastLog.Broker.Authorization;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Requests;

/// <summary>Answers the requests of one API. One subclass per API, in a file named after it.</summary>
public abstract class RequestHandler
{
    /// <summary>The API this handler answers; ApiVersions advertises exactly the APIs that have a handler.</summary>
    public abstract ApiKey ApiKey { get; }

    /// <summary>
    /// What the requests of this API may overlap with on one connection: see <see cref="RequestStreams"/>. Null, as for
    /// most: each waits until all before it are answered, and sees what they did.
    /// </summary>
    public virtual RequestStream? Stream => null;

    /// <summary>Whether the controller records the sender as the author of what this handler has it change.</summary>
    internal bool NamesAuthor { get; set; }

    /// <summary>
    /// Handles one request. Called on the connection's read loop in arrival order and must not block: what has to
    /// wait goes on elsewhere and completes the response later. The body's bytes are gone when this returns.
    /// </summary>
    /// <exception cref="ProtocolException">The body is malformed; the connection is closed.</exception>
    internal abstract void Handle(in RequestContext context, ref MessageReader body);
}

/// <summary>A handler that can be asked for a request within another one, or one of this broker's own.</summary>
public interface IMessageHandler
{
    /// <summary>The API it answers.</summary>
    ApiKey ApiKey { get; }

    /// <summary>Answers a request to the caller.</summary>
    ValueTask<IResponse> AnswerAsync(RequestContext context, IRequest request);
}

/// <summary>A handler off the hot path: decodes into a fresh request and may await before it answers.</summary>
internal abstract class RequestHandler<TRequest, TResponse> : RequestHandler, IMessageHandler
    where TRequest : class, IRequest, new()
    where TResponse : class, IResponse
{
    /// <inheritdoc/>
    public sealed override ApiKey ApiKey { get; } = new TRequest().ApiKey;

    /// <summary>Whether another handler does what is asked, and asks whether the sender may.</summary>
    protected virtual bool IsDoneElsewhere => false;

    /// <summary>What is to blame for the time of a request that is not answered at once.</summary>
    protected virtual RequestPhase WaitsIn => RequestPhase.Coordinator;

    /// <summary>Whether the sender says that he is a node of the cluster. If he may be one, no quota holds for
    /// him.</summary>
    protected virtual bool IsOfNode(TRequest request) => false;

    async ValueTask<IResponse> IMessageHandler.AnswerAsync(RequestContext context, IRequest request) =>
        await AnswerAsync(context, (TRequest)request).ConfigureAwait(false);

    internal sealed override void Handle(in RequestContext context, ref MessageReader body)
    {
        var request = new TRequest();
        request.Decode(ref body, context.Version);
        var asker = IsOfNode(request) && context.MayBeNode() ? context.WithoutQuota() : context;
        var handling = AnswerAsync(asker, request);
        if (handling.IsCompletedSuccessfully)
        {
            asker.Respond(handling.Result);
        }
        else
        {
            asker.Response.MarkWaiting(WaitsIn);
            _ = AnswerLaterAsync(asker, handling);
        }
    }

    /// <summary>Answers one request; errors of Kafka's are fields of the response, not exceptions.</summary>
    internal abstract ValueTask<TResponse> HandleAsync(RequestContext context, TRequest request);

    private ValueTask<TResponse> AnswerAsync(in RequestContext context, TRequest request) =>
        context.Access is { } access && !IsDoneElsewhere && access.Check(context) is not ErrorCode.None and var refusal
            ? ValueTask.FromResult((TResponse)request.ErrorResponse(refusal, context.Version))
            : NamesAuthor ? HandleForAuthorAsync(context, request)
            : HandleAsync(context, request);

    // Being async, this method keeps the author from its caller's flow.
    private async ValueTask<TResponse> HandleForAuthorAsync(RequestContext context, TRequest request)
    {
        Author.Current = context.Author with { IsAutomatic = request is CreateTopicsRequest { IsAutomatic: true } };
        return await HandleAsync(context, request).ConfigureAwait(false);
    }

    internal static async Task AnswerLaterAsync(RequestContext context, ValueTask<TResponse> handling)
    {
#pragma warning disable CA1031 // Whatever a handler throws ends this one connection, with its reason in the log.
        try
        {
            context.Respond(await handling.ConfigureAwait(false));
        }
        catch (Exception e)
        {
            context.Response.CloseConnection($"{(ApiKey)context.Header.ApiKey} failed: {e}");
        }
#pragma warning restore CA1031
    }
}
