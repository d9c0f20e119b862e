using System.Buffers;
using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Loggers;
using FastLog.Broker.Memory;
using FastLog.Broker.Producers;
using FastLog.Broker.Quotas;
using FastLog.Broker.Racks;
using FastLog.Broker.Trouble;
using FastLog.Broker.Usage;
using FastLog.Configs;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Security;
using FastLog.Security.Authentication;

namespace FastLog.Broker.Requests;

/// <summary>Finds the handler of each frame by its API key. Stateless but for the table of handlers.</summary>
public sealed class RequestDispatcher : IRequestProcessor
{
    private readonly RequestHandler?[] _handlers;
    private readonly AccessControl? _access;

    /// <summary>Counts the errors that requests were answered with.</summary>
    internal RequestErrors Errors { get; } = new();

    /// <summary>Tells who has connected.</summary>
    internal KafkaPrincipalBuilder Principals { get; init; } = KafkaPrincipalBuilder.OfPlaintext;

    /// <summary>How clients log in; null where nobody has to.</summary>
    internal Logins? Logins { get; init; }

    /// <summary>The quotas that clients are held to; null where only nodes ask.</summary>
    internal ClientQuotas? Quotas { get; init; }

    /// <summary>Counts traffic by topic; null where nobody asks for that.</summary>
    internal TopicTraffic? Traffic { get; init; }

    /// <summary>Counts traffic by rack; null on a node without one.</summary>
    internal RackTraffic? Racks { get; init; }

    /// <summary>Counts who causes the load; null on a controller's listener.</summary>
    internal UsageService? Usage { get; init; }

    /// <summary>Notes who is refused or slow; null where <see cref="Usage"/> is.</summary>
    internal TroubleWatch? Trouble { get; init; }

    /// <inheritdoc/>
    IRequestWatcher? IRequestProcessor.Watcher => Trouble;

    /// <summary>Bounds what clients pile up; null where nothing does.</summary>
    internal StateBudget? Budget { get; init; }

    /// <summary>Logs the limits that connections reach.</summary>
    internal LimitWarnings? Warnings { get; init; }

    /// <summary>Creates a dispatcher over the given handlers, one per API. Everybody may ask everything.</summary>
    public RequestDispatcher(IReadOnlyCollection<RequestHandler> handlers)
    {
        _handlers = new RequestHandler?[handlers.Max(handler => (int)handler.ApiKey) + 1];
        foreach (var handler in handlers)
        {
            Invariant.Check(_handlers[(int)handler.ApiKey] is null, "one handler per API");
            _handlers[(int)handler.ApiKey] = handler;
        }
    }

    /// <summary>The same, where an authorizer may be asked.</summary>
    /// <param name="handlers">The handlers.</param>
    /// <param name="rights">What the requests need.</param>
    /// <param name="authorizer">Knows who has it; null when everybody may do everything.</param>
    internal RequestDispatcher(
        IReadOnlyCollection<RequestHandler> handlers, ApiRights rights, Authorizer? authorizer)
        : this(handlers)
    {
        _access = authorizer is null ? null : new AccessControl(rights, authorizer);
    }

    /// <inheritdoc/>
    public void OnConnected(Connection connection)
    {
        var usage = Usage is null ? null : new ConnectionUsage(Usage, connection);
        if (connection.IsInProcess && connection.ListenerName != BrokerConfig.RestProxyListenerName)
        {
            // The node itself asks, so it needs no login, and has all rights and no quota.
            connection.State = new ConnectionState(Errors, KafkaPrincipal.Anonymous)
            {
                Usage = usage,
                Trouble = Trouble,
            };
            connection.TryIntroduce(PeerKind.Operator);
            return;
        }

        var listener = connection.IsInProcess ? null : Logins?.Find(connection.ListenerName);
        connection.State = new ConnectionState(Errors, Principals.Build(connection), _access)
        {
            Gate = listener is null ? null : new SaslGate(() => Logins!.Find(connection.ListenerName) ?? listener),
            LoggedIn = listener is null ? null : Logins!.Connections,
            Quotas = Quotas,
            Traffic = Traffic,
            Racks = Racks,
            Usage = usage,
            Trouble = Trouble,
            Budget = Budget,
            Refused = new RefusedBatches(Warnings),
        };
        if (listener is not null)
        {
            connection.BeginLogin(listener.Options.RequestBytesMax);
        }
    }

    /// <inheritdoc/>
    void IRequestProcessor.OnPassCompleted(Connection connection) =>
        ((ConnectionState)connection.State!).OnPassCompleted(connection);

    /// <inheritdoc/>
    public void OnDisconnected(Connection connection)
    {
        var state = connection.State as ConnectionState;
        state?.LoggedIn?.Remove(connection);
        state?.OnDisconnected?.Invoke(connection);
    }

    /// <inheritdoc/>
    public RequestStream? StreamOf(in ReadOnlySequence<byte> frame)
    {
        var reader = new SequenceReader<byte>(frame);
        return reader.TryReadBigEndian(out short apiKey) ? FindHandler(apiKey)?.Stream : null;
    }

    /// <inheritdoc/>
    public void Process(Connection connection, in ReadOnlySequence<byte> frame, PendingResponse response)
    {
        var state = (ConnectionState)connection.State!;
        if (state.Gate is { ExpectsBareToken: true } gate)
        {
            SaslReplies.AnswerBareToken(connection, gate, frame, response);
            return;
        }

        var reader = new MessageReader(frame, state.Strings);
        var header = RequestHeader.Decode(ref reader);
        (state.ClientId, response.Header) = (header.ClientId, header);
        state.RequestsCount++;
        state.Usage?.CountRequest(state, frame.Length);
        if (connection.Kind == PeerKind.Unknown && !connection.TryIntroduce(PeerKinds.Of(header)))
        {
            response.CompleteWithoutResponse();
            return;
        }

        var handler = FindHandler(header.ApiKey);
        if (handler is null)
        {
            response.CloseConnection($"API key {header.ApiKey} is not supported");
            return;
        }

        if (state.Gate?.WhyClosed(handler.ApiKey) is { } reason)
        {
            // The reason may quote a token.
            Trouble?.OnFailedLogin(
                connection,
                ErrorCode.IllegalSaslState.Name(),
                $"The client sent {handler.ApiKey} without a login, or after its session had expired.");
            response.CloseConnection(reason);
            return;
        }

        // ApiVersions itself answers a request in a version that it does not know, so that clients learn which it
        // knows.
        if (handler.ApiKey != ApiKey.ApiVersions && !ApiCatalog.Get(handler.ApiKey).Serves(header.ApiVersion))
        {
            var unsupported = $"{handler.ApiKey} version {header.ApiVersion} is not supported";
            Trouble?.OnClosing(connection, handler.ApiKey, ErrorCode.UnsupportedVersion, unsupported);
            response.CloseConnection(unsupported);
            return;
        }

        if (state.Guest is not null && !Guest.MayAsk(handler.ApiKey))
        {
            response.CloseConnection($"{handler.ApiKey} cannot be asked for a caller of the REST proxy");
            return;
        }

        state.LastApi = handler.ApiKey;
        var context = new RequestContext(connection, header, response);
        if (Quotas is { AreSet: true } quotas)
        {
            context = context with { HasNoQuota = ClientQuotas.AreNotFor(state, header) };
            quotas.Handle(handler, context, frame.Length, ref reader);
        }
        else
        {
            handler.Handle(context, ref reader);
        }
    }

    private RequestHandler? FindHandler(short apiKey) =>
        (uint)apiKey < (uint)_handlers.Length ? _handlers[apiKey] : null;
}
