namespace FastLog.Configs;

/// <content>The schema registry.</content>
public sealed partial record BrokerConfig
{
    /// <summary>The name under which the registry's listeners have <c>ssl</c> keys of their own.</summary>
    public const string SchemaRegistryListenerName = "REGISTRY";

    /// <summary><c>schema.registry.listeners</c>; empty when the registry is off, and on a node that is no
    /// broker.</summary>
    public required IReadOnlyList<HttpEndPoint> SchemaRegistryListeners { get; init; }
}
