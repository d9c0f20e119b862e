using FastLog.Security;

namespace FastLog.Configs;

/// <content>The schema registry.</content>
internal sealed partial class BrokerConfigReader
{
    // One file often serves all nodes, so a controller passes over the key.
    private List<HttpEndPoint> SchemaRegistryListeners(bool isBroker)
    {
        const string Key = "schema.registry.listeners";
        var endPoints = HttpEndPoint.ParseList(Key, _values.Get(Key).Value ?? "");
        return isBroker ? endPoints : [];
    }

    /// <summary>The registry as a listener with TLS, or none. Where clients log in, its clients do too.</summary>
    private static IEnumerable<Listener> EncryptedRegistry(List<HttpEndPoint> endPoints, BrokerListeners listeners)
    {
        var hasLogins = listeners.Opened.Any(listener => listener.SecurityProtocol.UsesSasl());
        return endPoints.Where(endPoint => endPoint.UsesTls).Take(1).Select(endPoint => new Listener(
            BrokerConfig.SchemaRegistryListenerName,
            hasLogins ? SecurityProtocol.SaslSsl : SecurityProtocol.Ssl,
            endPoint.Host,
            endPoint.Port));
    }
}
