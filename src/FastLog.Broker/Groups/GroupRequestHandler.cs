using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>
/// A handler of requests about one group: gives them to the shard that keeps the group, in the order in which they came,
/// and answers when the shard does.
/// </summary>
internal abstract class GroupRequestHandler<TRequest, TResponse>(
    GroupCoordinator groups, ChangeReporter? changes = null)
    : RequestHandler
    where TRequest : class, IRequest<TResponse>, new()
    where TResponse : class, IResponse, new()
{
    public sealed override ApiKey ApiKey { get; } = new TRequest().ApiKey;

    public sealed override RequestStream? Stream => RequestStreams.Groups;

    internal sealed override void Handle(in RequestContext context, ref MessageReader body)
    {
        var request = Rent(context);
        request.Decode(ref body, context.Version);
        Keep(request);
        if (Check(context, request) is not ErrorCode.None and var refusal)
        {
            context.Respond(Fail(request, refusal, context.Version));
            return;
        }

        NameTopics(request, context.Version);
        var complete = context.Access is null ? null : TakeOutRefused(context, request);
        // The shard may answer from another thread before this one has returned.
        var waitsForMembers = ApiKey is ApiKey.JoinGroup or ApiKey.SyncGroup;
        context.Response.MarkWaiting(waitsForMembers ? RequestPhase.Idle : RequestPhase.Coordinator);
        var reply = new GroupReply<TResponse>(context);
        var (origin, room) = (GroupOrigins.Of(context), context.Room);
        var give = complete is null ? reply.Give : complete + reply.Give;
        var hasRun = groups.Shards.RunOrQueue(
            GroupOf(request),
            (shard, turn) => Decide(
                shard, turn.Within(room), origin, request, Reporting(reply.Context, shard, turn, request, give)),
            error => give(Fail(request, error, origin.ApiVersion)));
        if (!hasRun)
        {
            KeepRented(context);
        }
    }

    /// <summary>Whether the sender may ask this of the group.</summary>
    protected virtual ErrorCode Check(in RequestContext context, TRequest request) =>
        context.Check(AclResourceType.Group, GroupOf(request));

    /// <summary>Fills in the names of topics where the request has their ids.</summary>
    protected virtual void NameTopics(TRequest request, short version)
    {
    }

    /// <summary>Takes the topics out of a request that the sender has no right to.</summary>
    /// <returns>Adds them to the answer; null when there are none.</returns>
    protected virtual Action<TResponse>? TakeOutRefused(in RequestContext context, TRequest request) => null;

    /// <summary>What the request is decoded into: a new one, unless it is done with when <see cref="Handle"/> returns.</summary>
    protected virtual TRequest Rent(in RequestContext context) => new();

    /// <summary>The request waits for its turn, so <see cref="Rent"/> must not give its object out again.</summary>
    protected virtual void KeepRented(in RequestContext context)
    {
    }

    /// <summary>The group that the request is about.</summary>
    protected abstract string GroupOf(TRequest request);

    /// <summary>Asked just before the shard decides.</summary>
    /// <returns>Gives the entries of the history from the answer; null for a request that makes none.</returns>
    protected virtual Func<TResponse, IEnumerable<Change>>? FindChanges(
        in RequestContext context, GroupShard shard, Turn turn, TRequest request) => null;

    /// <summary>Has the shard decide.</summary>
    protected abstract void Decide(
        GroupShard shard, Turn turn, RequestOrigin origin, TRequest request, Action<TResponse> reply);

    /// <summary>The answer to a request that no shard has seen.</summary>
    protected virtual TResponse Fail(TRequest request, ErrorCode error, short version) =>
        request.ErrorResponse(error, version);

    /// <summary>Copies the byte fields of a request that may wait: they refer to the frame, which is gone by then.</summary>
    protected virtual void Keep(TRequest request)
    {
    }

    private Action<TResponse> Reporting(
        in RequestContext context, GroupShard shard, Turn turn, TRequest request, Action<TResponse> give) =>
        FindChanges(context, shard, turn, request) is { } changesIn ? Reporting(context.Author, changesIn, give) : give;

    // A method of its own, so that only requests that change something pay for the closure.
    private Action<TResponse> Reporting(
        Author author, Func<TResponse, IEnumerable<Change>> changesIn, Action<TResponse> give)
    {
        return response => _ = GiveLaterAsync(response);

        async Task GiveLaterAsync(TResponse response)
        {
            try
            {
                await changes!.ReportAsync(author, changesIn(response)).ConfigureAwait(false);
            }
            finally
            {
                give(response);
            }
        }
    }
}
