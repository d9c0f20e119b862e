using FastLog.Broker.Authorization;
using FastLog.Broker.Memory;
using FastLog.Broker.Quotas;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security;

namespace FastLog.Broker.Requests;

/// <summary>One request on its way: who asked, in which version, and where the answer goes.</summary>
public readonly struct RequestContext(Connection connection, RequestHeader header, PendingResponse response)
{
    private readonly ForwardedClient? _forwarded;

    private RequestContext(Connection connection, RequestHeader header, PendingResponse response, ForwardedClient? client)
        : this(connection, header, response) => _forwarded = client;

    /// <summary>The connection that the request came on.</summary>
    public Connection Connection { get; } = connection;

    /// <summary>API key, version, correlation id and client id.</summary>
    public RequestHeader Header { get; } = header;

    /// <summary>Where the answer goes; answers leave in request order.</summary>
    public PendingResponse Response { get; } = response;

    /// <summary>Who asks; for a request that another broker hands on, whoever asked that one.</summary>
    public KafkaPrincipal Principal => _forwarded?.Principal ?? State.Principal;

    /// <summary>The same with the address that he asks from.</summary>
    internal Requester Requester =>
        _forwarded?.Requester ?? new Requester(State.Principal, State.AddressOf(Connection));

    /// <summary>Whom the history names for what the request changes. A node that asks itself has no address.</summary>
    internal Author Author => (Connection is { IsInProcess: true } && State.IsOwn(Connection))
        || Requester.Host.Length == 0
        ? Author.OfNode(Header.ClientId ?? "")
        : new(Principal.ToString(), Requester.Host, Header.ClientId ?? "");

    /// <summary>Knows whether he may; null when everybody may do everything.</summary>
    internal AccessControl? Access => _forwarded is null ? State.Access : _forwarded.Access;

    /// <summary>What the broker keeps for the connection.</summary>
    internal ConnectionState State => (ConnectionState)Connection.State!;

    /// <summary>The room that the client has for new state; null where nothing bounds it.</summary>
    internal ClientRoom? Room => (Connection?.State as ConnectionState)?.RoomOf(Connection!, Header.ClientId);

    /// <summary>Version of the request's API.</summary>
    public short Version => Header.ApiVersion;

    /// <summary>Asked with how many partitions of a topic are to be created or deleted: false when the client has changed
    /// too many. Null for as many as he likes.</summary>
    internal Func<int, bool>? MayChangePartitions { get; init; }

    /// <summary>The quotas of clients while there are any. Only connections that the dispatcher serves have a state; others,
    /// in tests, have no quotas.</summary>
    internal ClientQuotas? Quotas =>
        (Connection.State as ConnectionState)?.Quotas is { AreSet: true } quotas ? quotas : null;

    /// <summary>Whether no quota holds for the request, as when a node of the cluster asks.</summary>
    internal bool HasNoQuota { get; init; }

    /// <summary>A request that came on no connection of this node, and is answered to the caller: a client's that another
    /// broker hands on, or one of this node's own, which may do everything.</summary>
    /// <param name="header">Its header.</param>
    /// <param name="principal">Who asked it.</param>
    /// <param name="host">The address that he asked from.</param>
    /// <param name="access">Knows whether he may.</param>
    internal static RequestContext WithoutConnection(
        RequestHeader header, KafkaPrincipal principal, string host = "", AccessControl? access = null) =>
        new(null!, header, null!, new ForwardedClient(new Requester(principal, host), access));

    /// <summary>A request that this one makes necessary, for the same client. It is answered to the caller.</summary>
    /// <param name="header">Its header.</param>
    internal RequestContext Needing(RequestHeader header) => new(Connection, header, Response, _forwarded);

    /// <summary>A request that this one makes necessary, and that the node needs done whoever the client is.</summary>
    internal RequestContext OfThisNode() =>
        Access is null ? this : new(Connection, Header, Response, new ForwardedClient(Requester, null, IsNode: true));

    /// <summary>Whether the node needs it done, whoever the client is.</summary>
    internal bool IsOfThisNode => _forwarded is { IsNode: true };

    /// <summary>The same request, now that it is known to come from a node of the cluster.</summary>
    internal RequestContext WithoutQuota()
    {
        HandlingTime.End();
        Connection.IsSendTimed = false;
        return this with { HasNoQuota = true };
    }

    /// <summary>Notes that the client asks what consumers ask: see <see cref="ConnectionState.HasConsumed"/>.</summary>
    internal void NoteConsumer() => (Connection?.State as ConnectionState)?.HasConsumed = true;

    /// <summary>Encodes the response in the request's version and hands it to the connection.</summary>
    public void Respond(IResponse message) => Respond(message, Version);

    /// <summary>Encodes the response in another version than the request's. ApiVersions needs it: to a version that it
    /// does not know it answers in version 0.</summary>
    public void Respond(IResponse message, short version)
    {
        Encode(message, version);
        Response.Complete();
    }

    /// <summary>
    /// Like <see cref="Respond(IResponse)"/>, but never throws, since the threads of the flusher, the deadlines and the
    /// pool answer for many connections: a response that cannot be encoded closes its own connection only.
    /// </summary>
    /// <returns>False when the connection is closed instead; the caller then still has to release what the response
    /// holds.</returns>
    internal bool RespondOrClose(IResponse message, Action<IResponse>? onFailure = null)
    {
#pragma warning disable CA1031 // Whatever is wrong with one response must not take down the thread that many share.
        try
        {
            Encode(message, Version);
        }
        catch (Exception e)
        {
            onFailure?.Invoke(message);
            Response.CloseConnection($"{(ApiKey)Header.ApiKey} cannot be answered: {e}");
            return false;
        }
#pragma warning restore CA1031
        Response.Complete();
        return true;
    }

    private void Encode(IResponse message, short version)
    {
        Quotas?.Throttle(this, message);
        var writer = new MessageWriter(Response.Output);
        new ResponseHeader(Header.CorrelationId).Encode(ref writer, (ApiKey)Header.ApiKey, version);
        message.Encode(ref writer, version);
        writer.Flush();
        if (message.ThrottleTimeMs is > 0 and var throttleMs)
        {
            Response.MarkThrottled(throttleMs);
        }

        if (Connection.State is ConnectionState state && state.Errors.CountIn(message))
        {
            state.Trouble?.OnErrors(Connection, message);
        }
    }

    private sealed record ForwardedClient(Requester Requester, AccessControl? Access, bool IsNode = false)
    {
        public KafkaPrincipal Principal => Requester.Principal;
    }
}
