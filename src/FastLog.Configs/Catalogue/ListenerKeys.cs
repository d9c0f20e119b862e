using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Addresses: where to listen, what to tell clients.</summary>
internal static class ListenerKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        TextKey("listeners", "PLAINTEXT://127.0.0.1:9092", Any, High, ReadOnly,
            "Addresses to listen on: NAME://host:port, separated by commas; an empty host means every " +
            "interface.").Used(),
        TextKey("advertised.listeners", null, Any, High, ReadOnly,
            "Addresses that clients are told to connect to, when they differ from the listeners.").Used(),
        TextKey("listener.security.protocol.map",
            "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT", Any, Low, ReadOnly,
            "Which security protocol each listener name speaks: NAME:PROTOCOL, separated by commas.").Used(),
        TextKey("controller.listener.names", null, Any, High, ReadOnly,
            "Names of the listeners that only the controller uses.").Used(),
        TextKey("inter.broker.listener.name", null, Any, Medium, ReadOnly,
            "Name of the listener that brokers use among themselves.").Used(),
        TextKey("security.inter.broker.protocol", "PLAINTEXT",
            OneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"), Medium, ReadOnly,
            "Security protocol among brokers, when no listener name is given for it.")
            .Protecting("connections are neither encrypted nor authenticated").Used(),
        TextKey("http.listeners", "http://127.0.0.1:9644", Any, Medium, ReadOnly,
            "FastLog's own: addresses of the console and /metrics, as http://host:port, separated by commas; "
            + "empty for none. One that is given and cannot be bound stops the start, the default one only warns.")
            .Used(),
        TextKey("http.console", "on", OneOf("on", "read-only", "off"), Medium, ReadOnly,
            "FastLog's own: whether the web console and its API are served, and may change anything. Unless it is "
            + "set, they serve only this machine.").Used(),
        ListKey("http.console.hosts", "", Any, Low, ReadOnly,
            "FastLog's own: more host names under which browsers reach the console, such as a proxy's; where "
            + "clients log in, also those under which /metrics and /health are read.").Used(),
        BooleanKey("http.metrics.anonymous", "false", Medium, ReadOnly,
            "FastLog's own: whether anybody may read /metrics and the reasons in /health, which name topics and "
            + "groups, although clients log in or ACLs are on.").Used(),
        TextKey("early.start.listeners", null, Any, High, ReadOnly,
            "Listeners that accept before the authorizer is ready."),
    ];
}
