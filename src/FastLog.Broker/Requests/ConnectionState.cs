using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Delayed;
using FastLog.Broker.Memory;
using FastLog.Broker.Producers;
using FastLog.Broker.Quotas;
using FastLog.Broker.Racks;
using FastLog.Broker.Trouble;
using FastLog.Broker.Usage;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Requests;

/// <summary>
/// What the broker keeps for one connection: who the client is, objects that its frequent requests are decoded into
/// again and again, and the strings that it repeats (topic names, client id). Only the connection's read loop changes
/// it.
/// </summary>
public sealed class ConnectionState(RequestErrors errors, KafkaPrincipal principal, AccessControl? access = null)
{
    private string? _address;
    private string? _host;
    private ClientRoom? _room;
    private RackTraffic.Counter? _inbound;
    private RackTraffic.Counter? _outbound;

    /// <summary>Counts the errors that requests are answered with; all connections share it.</summary>
    public RequestErrors Errors => errors;

    /// <summary>The quotas that the client is held to; null where there are none, as among nodes.</summary>
    public ClientQuotas? Quotas { get; init; }

    /// <summary>Those of them that were found for the last request.</summary>
    public ClientMeters? Meters { get; set; }

    /// <summary>Counts traffic by topic, or null; all connections share it.</summary>
    public TopicTraffic? Traffic { get; init; }

    /// <summary>Counts traffic by rack; null on a broker without one. All connections share it.</summary>
    public RackTraffic? Racks { get; init; }

    /// <summary>Counts what this connection does; null on a controller's listener.</summary>
    internal ConnectionUsage? Usage { get; init; }

    /// <summary>Notes who is refused; null on a controller's listener. All connections share it.</summary>
    internal TroubleWatch? Trouble { get; init; }

    /// <summary>The last right that the client lacked; any thread may replace it.</summary>
    internal Denial? LastDenial { get; set; }

    /// <summary>Whether its last request for metadata looked like a producer's. That is a guess: many consumers and
    /// tools allow topics to be created too.</summary>
    internal bool AsksAsProducer { get; set; }

    /// <summary>Whether it has ever fetched, or asked for offsets or for a group's coordinator.</summary>
    internal bool HasConsumed { get; set; }

    /// <summary>Bounds what clients pile up; null where nothing does. All connections share it.</summary>
    public StateBudget? Budget { get; init; }

    /// <summary>The client id of the last request.</summary>
    public string? ClientId { get; set; }

    /// <summary>The API of the last request that was handled.</summary>
    public ApiKey LastApi { get; set; }

    /// <summary>Requests so far.</summary>
    public long RequestsCount { get; set; }

    /// <summary>The batches that the client has sent, refused ones too.</summary>
    public long BatchesCount { get; set; }

    /// <summary>The bytes of those batches.</summary>
    public long BatchesBytes { get; set; }

    /// <summary>Who sends the requests. Whatever authenticates the client by requests (SASL) sets it.</summary>
    public KafkaPrincipal Principal { get => Guest?.Who.Principal ?? field; set; } = principal;

    /// <summary>Whom the client acts for; null unless it is a REST proxy. A renewed login does not change it.</summary>
    internal Guest? Guest { get; set; }

    /// <summary>Knows whether he may; null when everybody may do everything.</summary>
    public AccessControl? Access => access;

    /// <summary>Where the client stands on the way to its login; null on a listener without SASL.</summary>
    public SaslGate? Gate { get; init; }

    /// <summary>Closes it when its user or token is deleted; null on a listener without SASL. All connections share it.
    /// </summary>
    public LoggedInConnections? LoggedIn { get; init; }

    /// <summary>The strings that were decoded on this connection: one that comes again, as topic names do, is not
    /// allocated again.</summary>
    public StringCache Strings { get; } = new();

    /// <summary>What the client says it is (ApiVersions from version 3 on); empty when it does not say.</summary>
    public string SoftwareName { get; set; } = "";

    /// <summary>Its version; empty when it does not say.</summary>
    public string SoftwareVersion { get; set; } = "";

    /// <summary>The produce request being handled; valid until its handler returns.</summary>
    public ProduceRequest Produce { get; } = new();

    /// <summary>Whether the client has sent a produce that gets an answer.</summary>
    public bool HasProduced { get; set; }

    /// <summary>Whether its next one is refused; <see cref="Topics.SilentLeaderNotice"/> sets it, from outside the read
    /// loop.</summary>
    public bool MustAskWhoLeads { get; set; }

    /// <summary>The batches that the client is to send again. Threads of disks note them too.</summary>
    public RefusedBatches Refused { get; init; } = new();

    /// <inheritdoc cref="RefusedBatches.ExplainsGap"/>
    public bool ExpectsGap => Refused.ExplainsGap;

    /// <summary>The produces that cannot be appended yet.</summary>
    public ProduceLine Line { get; } = new();

    /// <summary>The partitions of the client's last transactions.</summary>
    public UsualPartitions UsualPartitions => field ??= new();

    /// <summary>The partitions for which this pass of the read loop has queued batches.</summary>
    public AppendRounds Rounds { get; } = new();

    /// <summary>The connection's part in each disk that it has written to.</summary>
    public List<DiskWriter> Writers { get; } = [];

    /// <summary>The fetch request being handled; valid until its handler returns.</summary>
    public FetchRequest Fetch { get; } = new();

    /// <summary>What disks read for its fetches; null while it has sent none.</summary>
    public ColdReads? ColdReads { get; set; }

    /// <summary>The waiting fetches of a follower that streams; null for anybody else.</summary>
    public FetchLine? FetchLine { get; set; }

    /// <summary>The offset commit being handled; valid until its handler returns.</summary>
    public OffsetCommitRequest OffsetCommit { get; set; } = new();

    /// <summary>Ends the share sessions of the connection; null while it has had none.</summary>
    public Action<Connection>? OnDisconnected { get; set; }

    /// <summary>Starts what the requests that arrived together have left to do.</summary>
    public void OnPassCompleted(Connection connection)
    {
        Rounds.Start();
        if (FetchLine is { } line && connection.Admission.IsWaitingForTurn)
        {
            // The follower's reports, and so its producers, would wait behind that request.
            line.CutShort();
        }
    }

    /// <summary>What <see cref="Racks"/> remembers of this connection; any thread may replace it.</summary>
    public ref RackTraffic.Counter? RackCounterOf(bool isInbound) => ref isInbound ? ref _inbound : ref _outbound;

    /// <summary>The room that a client of this connection has for new state; any thread may ask.</summary>
    public ClientRoom? RoomOf(Connection connection, string? clientId) =>
        Budget is null ? null
        : _room is { } room && room.IsOf(Principal, clientId) ? room
        : _room = new ClientRoom(Budget, Principal, clientId, AddressOf(connection));

    /// <summary>The client's address.</summary>
    public string AddressOf(Connection connection) =>
        Guest?.Who.Host ?? (_address ??= ClientHost.Of(connection.RemoteEndPoint.Address));

    /// <summary>The client's address after a slash, which is how Java, and thus Kafka, writes an address without a host
    /// name.</summary>
    public string HostOf(Connection connection) =>
        Guest is null ? _host ??= "/" + AddressOf(connection) : "/" + AddressOf(connection);

    /// <summary>Whether the node itself asks, in its own name.</summary>
    public bool IsOwn(Connection connection) => connection.IsInProcess && Guest is null;
}
