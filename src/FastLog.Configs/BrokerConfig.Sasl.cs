using System.Net;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Tls;

namespace FastLog.Configs;

/// <content>Who may log in, and as whom this node does.</content>
public sealed partial record BrokerConfig
{
    /// <summary>How clients log in, for each listener that speaks SASL.</summary>
    public required IReadOnlyDictionary<string, SaslServerOptions> SaslListeners { get; init; }

    /// <summary>Whether any listener asks for a login.</summary>
    public bool HasLogins => SaslListeners.Count > 0;

    /// <summary>The <c>delegation.token</c> keys.</summary>
    public required DelegationTokenConfig DelegationTokens { get; init; }

    /// <summary>The console's single sign-on; null when it is off.</summary>
    public SignOnConfig? SignOn { get; init; }

    /// <summary>Whether the listeners ask clients who they are, by a login or by a certificate.</summary>
    /// <remarks>Certificates that only other nodes show hide nothing while a listener serves the whole network without
    /// any. They do if clients share the listener of the nodes.</remarks>
    public bool IdentifiesClients
    {
        get
        {
            var asks = Listeners.ToLookup(listener =>
                ListenerTls.GetValueOrDefault(listener.Name) is { ClientCertificates: not ClientCertificates.None });
            var servesEverybody = asks[false].Any(listener => !IsLoopback(listener.Host));
            return HasLogins
                || asks[true].Any(listener => !(servesEverybody && ListenerTls[listener.Name].IsBetweenNodes));
        }
    }

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
}

/// <summary>Delegation tokens (KIP-48); times in milliseconds.</summary>
/// <param name="Secret"><c>delegation.token.secret.key</c>, the same on all nodes; null for no tokens.</param>
/// <param name="ExpiryMs"><c>delegation.token.expiry.time.ms</c>: a token's life between renewals.</param>
/// <param name="LifetimeMsMax"><c>delegation.token.max.lifetime.ms</c>: a token's life in all.</param>
/// <param name="CheckIntervalMs"><c>delegation.token.expiry.check.interval.ms</c>.</param>
public sealed record DelegationTokenConfig(Password? Secret, long ExpiryMs, long LifetimeMsMax, long CheckIntervalMs);
