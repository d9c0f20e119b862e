using System.Net;
using FastLog.Broker.Listeners;
using FastLog.Broker.Usage;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Network.Transport;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Security.Connecting;
using FastLog.Security.Tls;

namespace FastLog.Broker.Proxying;

/// <summary>What the REST proxy has of the broker beside it.</summary>
public sealed class ProxyAccess(ClientService broker, ListenerChannels channels)
{
    private readonly ClientSecurity _inProcess = new()
    {
        InProcess = new InProcessChannels(
            () => broker.Listener.Sockets.ConnectInProcess(BrokerConfig.RestProxyListenerName)),
    };

    /// <summary>The certificates of the proxy's listeners; null when none speaks TLS.</summary>
    public TlsServerChannels? Tls => channels.Of(BrokerConfig.RestProxyListenerName) as TlsServerChannels;

    /// <summary>What the broker knows of the cluster now.</summary>
    public MetadataImage Image => broker.Node.Image;

    /// <summary>The configuration in force.</summary>
    public BrokerConfig Config => broker.Node.Config;

    /// <summary>The broker's own id.</summary>
    public int NodeId => broker.Node.NodeId;

    private ClientSecurity ToBrokers => field ??= channels.Following(broker.Config).Replication.Security;

    /// <summary>A producer id that nobody has had.</summary>
    public ValueTask<(ErrorCode Error, long ProducerId)> NextProducerIdAsync() => broker.ProducerIds.NextAsync();

    /// <summary>Has <c>fastlog trouble</c> show a failed login, with nothing but its address.</summary>
    public void NoteFailedLogin(IPAddress address) => broker.Trouble.Refusals.Add(
        new(
            new UsageClient(UsageClient.NoUser, null, ClientHost.Of(address)),
            "Login",
            null,
            new(ErrorCode.SaslAuthenticationFailed.Name(), ErrorEffect.Refused)),
        "A login at the REST proxy failed.",
        count: 1,
        broker.Usage.NowMs);

    /// <summary>How to connect to a broker: to this one within the process, and to others as a node does. Null if its
    /// address is not known.</summary>
    public (NodeAddress Address, ClientSecurity Security)? FindWayTo(int brokerId) =>
        brokerId == NodeId ? (new NodeAddress("this-broker", 1), _inProcess)
        : Image.FindBroker(brokerId)?.FindEndPoint(broker.Config.Replication.InterBrokerListener) is { } endPoint
            ? (new NodeAddress(endPoint.Host, endPoint.Port), ToBrokers)
        : null;
}
