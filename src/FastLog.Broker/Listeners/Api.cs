using FastLog.Broker.Authorization;
using FastLog.Broker.Forwarding;
using FastLog.Broker.Requests;
using FastLog.Protocol;

namespace FastLog.Broker.Listeners;

/// <summary>
/// The declaration of an API: who may call it, on which listeners, and which handler answers. It is the only way to be
/// served, so no API is served without rights.
/// </summary>
internal sealed class Api
{
    private Api(ApiKey key, ApiRight rights) => (Key, Rights) = (key, rights);

    /// <summary>Which API this is.</summary>
    public ApiKey Key { get; }

    /// <summary>What its senders need.</summary>
    public ApiRight Rights { get; }

    /// <summary>Makes its handler for the listeners of clients; null when it is not served there.</summary>
    public Func<ClientService, RequestHandler>? OnBrokers { get; private init; }

    /// <summary>Makes its handler for the listeners of controllers; null when it is not served there.</summary>
    public Func<ControllerService, RequestHandler>? OnControllers { get; private init; }

    /// <summary>Makes the handler for what other nodes hand on; null when the API is not forwarded.</summary>
    public Func<ControllerService, IMessageHandler>? OnActiveController { get; private init; }

    /// <summary>An API that the broker answers which is asked.</summary>
    public static Api OfBrokers(ApiKey key, ApiRight rights, Func<ClientService, RequestHandler> handler) =>
        new(key, rights) { OnBrokers = handler };

    /// <summary>An API that is served only on the listeners of controllers.</summary>
    public static Api OfControllers(ApiKey key, ApiRight rights, Func<ControllerService, RequestHandler> handler) =>
        new(key, rights) { OnControllers = handler };

    /// <summary>An API that every node answers itself, on every listener.</summary>
    public static Api OfAllNodes(ApiKey key, ApiRight rights, Func<NodeService, RequestHandler> handler) =>
        new(key, rights) { OnBrokers = handler, OnControllers = handler };

    /// <summary>An API that the active controller answers. Every listener takes it, and brokers forward it.</summary>
    /// <param name="key">The API.</param>
    /// <param name="rights">What the client needs; the controller checks it.</param>
    /// <param name="handler">Makes the active controller's handler.</param>
    /// <param name="first">Makes a handler that does its part on the node that is asked and hands on the rest; null
    /// when the whole request is the controller's.</param>
    public static Api Forwarded<TRequest, TResponse>(
        ApiKey key,
        ApiRight rights,
        Func<ControllerService, RequestHandler<TRequest, TResponse>> handler,
        Func<NodeService, RequestHandler?>? first = null)
        where TRequest : class, IRequest<TResponse>, new()
        where TResponse : class, IResponse, new() => new(key, rights)
        {
            OnBrokers = broker =>
                first?.Invoke(broker) ?? new ForwardingHandler<TRequest, TResponse>(broker.Controller),
            OnControllers = controller => NamingAuthor(first?.Invoke(controller) ?? handler(controller)),
            OnActiveController = controller => NamingAuthor(handler(controller)),
        };

    private static THandler NamingAuthor<THandler>(THandler handler)
        where THandler : RequestHandler
    {
        handler.NamesAuthor = true;
        return handler;
    }
}
