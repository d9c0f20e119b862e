namespace FastLog.Configs;

/// <content>The schema registry.</content>
public sealed partial record BrokerConfig
{
    /// <summary>The name under which the registry's listeners have <c>ssl</c> keys of their own.</summary>
    public const string SchemaRegistryListenerName = "REGISTRY";

    /// <summary>The same for the REST proxy. Its connections to its own broker have this listener too.</summary>
    public const string RestProxyListenerName = "RESTPROXY";

    /// <summary><c>schema.registry.listeners</c>; empty when the registry is off, and on a node that is no
    /// broker.</summary>
    public required IReadOnlyList<HttpEndPoint> SchemaRegistryListeners { get; init; }

    /// <summary><c>rest.proxy.listeners</c>; empty when the proxy is off, and on a node that is no broker.</summary>
    public required IReadOnlyList<HttpEndPoint> RestProxyListeners { get; init; }

    /// <summary>The addresses of the console, the registry and the proxy.</summary>
    public IEnumerable<HttpEndPoint> AllHttpListeners =>
        HttpListeners.Concat(SchemaRegistryListeners).Concat(RestProxyListeners);
}
