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
            "The security protocol of each listener: NAME:PROTOCOL, separated by commas.").Used(),
        TextKey("controller.listener.names", null, Any, High, ReadOnly,
            "Names of the listeners that only the controller uses.").Used(),
        TextKey("inter.broker.listener.name", null, Any, Medium, ReadOnly,
            "Name of the listener for connections between brokers.").Used(),
        TextKey("security.inter.broker.protocol", "PLAINTEXT",
            OneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"), Medium, ReadOnly,
            "Security protocol between brokers, if inter.broker.listener.name is not set.")
            .Protecting("connections are neither encrypted nor authenticated").Used(),
        TextKey("http.listeners", "http://127.0.0.1:9644", Any, Medium, ReadOnly,
            "FastLog's own: addresses of the console and /metrics, as http://host:port, separated by commas; empty for "
            + "none. If an address that you set cannot be bound, the broker refuses to start; for the default address "
            + "it only warns. An https:// address uses the ssl keys, and those of listener.name.http first.")
            .Used(),
        TextKey("http.console", "on", OneOf("on", "read-only", "off"), Medium, ReadOnly,
            "FastLog's own: whether the web console and its API are on, read-only or off. Unless this is set, they "
            + "accept only connections from this machine.").Used(),
        ListKey("http.console.hosts", "", Any, Low, ReadOnly,
            "FastLog's own: more host names under which browsers reach the console, such as a proxy's. With SASL, "
            + "/metrics and /health accept the same names.").Used(),
        TextKey("http.console.oidc.base.url", null, Any, Low, ReadOnly,
            "FastLog's own: the address at which browsers open this console, for single sign-on.").Used(),
        TextKey("http.console.oidc.client.id", null, Any, Low, ReadOnly,
            "FastLog's own: the console's client id at the OpenID Connect provider.").Used(),
        PasswordKey("http.console.oidc.client.secret", Low, ReadOnly,
            "FastLog's own: that client's secret, unless it is a public client.").Used(),
        TextKey("http.console.oidc.issuer.url", null, Any, Low, ReadOnly,
            "FastLog's own: the provider's issuer. Setting it turns single sign-on on.").Used(),
        ListKey("http.console.oidc.scopes", "profile", Any, Low, ReadOnly,
            "FastLog's own: the scopes that the console requests besides openid.").Used(),
        LongKey("http.console.oidc.session.max.ms", "43200000", AtLeast(1), Low, ReadOnly,
            "FastLog's own: how long a single sign-on lasts at most.").Used(),
        BooleanKey("http.metrics.anonymous", "false", Medium, ReadOnly,
            "FastLog's own: whether anyone may read /metrics and the reasons in /health even when SASL, client "
            + "certificates or ACLs are enabled. They contain topic and group names.").Used(),
        TextKey("rest.proxy.listeners", "", Any, Medium, ReadOnly,
            "FastLog's own: addresses of the REST proxy, as http://host:port or https://host:port, separated by "
            + "commas; empty for none. With https it uses the ssl keys, and those of listener.name.restproxy first.")
            .Used(),
        TextKey("schema.registry.listeners", "", Any, Medium, ReadOnly,
            "FastLog's own: addresses of the schema registry, as http://host:port or https://host:port, separated by "
            + "commas; empty for none. With https it uses the ssl keys, and those of listener.name.registry first.")
            .Used(),
        TextKey("early.start.listeners", null, Any, High, ReadOnly,
            "Listeners that accept connections before the authorizer is ready."),
    ];
}
