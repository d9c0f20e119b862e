using System.Net;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Security.Authentication.Tokens;
using FastLog.Security.Authorization;
using FastLog.Security.Tls;
using FastLog.WebConsole.Views;

namespace FastLog.WebConsole;

/// <summary>What the console must be told of its node. Everything else it asks for like any Kafka client.</summary>
/// <param name="Config">The configuration that the node started with.</param>
/// <param name="EndPoints">The addresses that its Kafka listeners are bound to, by their names.</param>
/// <param name="Acls">The ACLs in force.</param>
public sealed record ConsoleNode(
    BrokerConfig Config,
    IReadOnlyList<(string Name, IPEndPoint EndPoint)> EndPoints,
    Func<IReadOnlyList<AclBinding>> Acls)
{
    /// <summary>Whether neither the page nor the API is served.</summary>
    public bool IsOff => Config.HttpConsoleMode == "off";

    /// <summary>Takes the samples of the node's traffic, so that the consoles of other nodes can ask for them.
    /// </summary>
    public Action<TrafficSample>? OnTraffic { get; init; }

    /// <summary>The certificates for its HTTPS addresses; null when it has none.</summary>
    public TlsServerChannels? Tls { get; init; }

    /// <summary>Checks the cluster's health as a client; null when the host program has no such checks.</summary>
    public Func<ClientOptions, CancellationToken, Task<IReadOnlyList<HealthRow>>>? CheckCluster { get; init; }

    /// <summary>The keys with which the node checks the tokens of single sign-on; null when the host program does not
    /// share them.</summary>
    public Func<KeySetSource>? SigningKeys { get; init; }

    internal bool IsReadOnly => Config.HttpConsoleMode == "read-only";

    // Opening http.listeners for Prometheus must not hand out records and a delete button by the way.
    internal bool ServesOtherMachines => Config.HttpConsoleMode is not null;

    /// <summary>How the console reaches the node's schema registry; null when that is off. The handler is shared, and
    /// not to be disposed.</summary>
    public (Uri Url, HttpMessageHandler Handler)? SchemaRegistry { get; init; }

    /// <inheritdoc cref="BrowserRules.IsOwnHost"/>
    internal bool IsCalled(string host) => BrowserRules.IsOwnHost(Config, host);
}
