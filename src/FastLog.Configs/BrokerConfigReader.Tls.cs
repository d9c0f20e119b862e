using FastLog.Security;
using FastLog.Security.Tls;

namespace FastLog.Configs;

/// <content>How connections are protected.</content>
internal sealed partial class BrokerConfigReader
{
    private const string ClientAuth = "ssl.client.auth";

    private Dictionary<string, TlsServerOptions> ListenerTls(BrokerListeners listeners, Listener[] overHttps) =>
        listeners.Opened.Concat(listeners.OfController).Concat(overHttps)
            .Where(listener => listener.SecurityProtocol.UsesTls())
            .DistinctBy(listener => listener.Name)
            .ToDictionary(listener => listener.Name, listener => TlsOf(listener, listeners));

    private TlsServerOptions TlsOf(Listener listener, BrokerListeners listeners)
    {
        var options = OfListener(listener.Name, () => TlsProperties.OfListener(key => ValueFor(listener, key)));
        var isOfNodes = listener.Name == listeners.InterBrokerName || listeners.ControllerNames.Contains(listener.Name);
        return options with { IsBetweenNodes = isOfNodes };
    }

    private TlsClientOptions TlsTowards(string listenerName)
    {
        var options = OfListener(listenerName, () => TlsProperties.OfClient(key => _values.GetFor(listenerName, key)));
        return options with { IsBetweenNodes = true };
    }

    /// <summary>How this node connects to a listener of another one, which its own keys of that listener say.</summary>
    private ClientSecurity SecurityTowards(string? listenerName, BrokerListeners listeners, string mechanismKey)
    {
        if (listenerName is null || listeners.FindProtocol(listenerName) is not { } protocol)
        {
            return ClientSecurity.Plaintext;
        }

        return new ClientSecurity
        {
            Protocol = protocol,
            Tls = protocol.UsesTls() ? TlsTowards(listenerName) : null,
            Sasl = NodeSasl(listeners, listenerName, mechanismKey),
        };
    }

    private void WarnOfClientCertificates(BrokerListeners listeners, List<string> warnings)
    {
        if (_values.IsSet(ClientAuth) && _values.Get(ClientAuth).Value is not "none")
        {
            warnings.AddRange(listeners.Opened.Concat(listeners.OfController)
                .Where(listener => listener.SecurityProtocol == SecurityProtocol.SaslSsl && AsksForLoginOnly(listener))
                .Select(listener => $"{ClientAuth}: clients of {listener.Name} authenticate with SASL, and need no "
                    + $"certificate unless {ListenerPrefix.Of(listener.Name, ClientAuth)} requires one"));
        }
    }

    private string? ValueFor(Listener listener, string key) =>
        key == ClientAuth && AsksForLoginOnly(listener) ? null : _values.GetFor(listener.Name, key);

    // Who logs in need not show a certificate too, unless this very listener asks for it, as in Kafka.
    private bool AsksForLoginOnly(Listener listener) =>
        listener.SecurityProtocol.UsesSasl() && !_values.IsSet(ListenerPrefix.Of(listener.Name, ClientAuth));
}
