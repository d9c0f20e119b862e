using FastLog.Security;

namespace FastLog.Configs;

/// <content>The schema registry and the REST proxy.</content>
internal sealed partial class BrokerConfigReader
{
    // One file often serves all nodes, so a controller passes over the key.
    private List<HttpEndPoint> EndPointsOfBroker(string key, bool isBroker)
    {
        var endPoints = HttpEndPoint.ParseList(key, _values.Get(key).Value ?? "");
        return isBroker ? endPoints : [];
    }

    /// <summary>Such addresses as a listener with TLS, or none. Where clients log in, its clients do too.</summary>
    private static IEnumerable<Listener> Encrypted(string name, List<HttpEndPoint> endPoints, BrokerListeners listeners)
    {
        var hasLogins = listeners.Opened.Any(listener => listener.SecurityProtocol.UsesSasl());
        return endPoints.Where(endPoint => endPoint.UsesTls).Take(1).Select(endPoint => new Listener(
            name, hasLogins ? SecurityProtocol.SaslSsl : SecurityProtocol.Ssl, endPoint.Host, endPoint.Port));
    }
}
