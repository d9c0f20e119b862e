using FastLog.Cluster.Failover;
using FastLog.Cluster.Health;
using FastLog.Cluster.Node.Network;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node;

/// <summary>Runs the <see cref="NodeWatch"/> of a real node, from the moment it has peers. It has a thread and
/// connections of its own, so that pulses leave while the pool starves and the disk hangs.</summary>
internal sealed class WatchedNode : IWatchedNode, IAsyncDisposable
{
    private const int ConnectTimeoutMs = 2_000;
    private const int AnswerTimeoutMs = 3_000;

    private readonly Lock _lock = new();
    private readonly NodeParts _parts;
    private readonly TimeProvider _time;
    private readonly ProgressWatch _progress;
    private readonly BlockPool _pool = new();
    private readonly PeerConnections _toBrokers;
    private readonly PeerConnections _toControllers;
    private readonly Dictionary<PeerConnection, PulseLink> _links = [];
    private readonly CancellationTokenSource _stopping = new();
    private IWorker? _worker;
    private bool _isStopped;

    public WatchedNode(
        NodeParts parts, Guid incarnationId, ProgressWatch progress, ILoggerFactory loggers, TimeProvider time)
    {
        var config = parts.Config.Given;
        _parts = parts;
        _time = time;
        IncarnationId = incarnationId;
        _progress = progress;
        var options = new NodeConnectionOptions
        {
            ClientId = $"fastlog-node-{config.NodeId}",
            ConnectTimeoutMs = ConnectTimeoutMs,
            RequestTimeoutMs = AnswerTimeoutMs,
            Security = config.Quorum.Security,
            Logger = loggers.CreateLogger<NodeWatch>(),
            ContinuesOnReadLoop = true,
        };
        _toControllers = new PeerConnections(config.ControllerListenerName, options, _pool);
        _toBrokers = new PeerConnections(null, options with { Security = config.Replication.Security }, _pool);
        Watch = new NodeWatch(
            this, DetectionTimes.From(config), time, loggers.CreateLogger<NodeWatch>(), BackgroundWork.OnPool);
    }

    public NodeWatch Watch { get; }

    public int NodeId => _parts.NodeId;

    public Guid IncarnationId { get; }

    public MetadataImage Image => _parts.Metadata.Current;

    public int ControllerId => _parts.Quorum.Leader.LeaderId;

    public IEnumerable<int> VoterIds => _parts.Quorum.Voters.Voters.Select(voter => voter.Id);

    public int InsyncReplicasMin { get; private set; } = 1;

    public IReadOnlyList<IWatchedDisk> Disks => _progress.Devices;

    public long StuckMs => (long)_progress.Queues.OnMetadata.Max(queue => queue.Oldest.Age).TotalMilliseconds;

    public IReadOnlyList<Stall> Stalls => _progress.Stalls;

    public Controller? Controller => _parts.Controller;

    public Replicator? Replicator => _parts.Replication?.Replicator;

    /// <summary>Begins as soon as the metadata names another node.</summary>
    public void Start()
    {
        _parts.Metadata.Published += OnPublished;
        Follow(Image);
    }

    public Task<PulseAnswer> SendAsync(int nodeId, PulseRoute route, ReadOnlyMemory<byte> pulse)
    {
        if (FindConnection(nodeId, route) is not { } connection)
        {
            return Task.FromResult(default(PulseAnswer));
        }

        if (!_links.TryGetValue(connection, out var link))
        {
            _links[connection] = link = new PulseLink(connection, _time);
        }

        return link.SendAsync(pulse, _stopping.Token);
    }

    public void OnVoterAbsent(int nodeId) => _parts.Quorum.OnPeerSilent(nodeId);

    public void Resign()
    {
        _parts.Quorum.Resign(_parts.Quorum.Leader.Epoch);

        // The quorum's thread may hang with the disk, and would not tell those who wait for a decision.
        _parts.Controller.Resign();
    }

    public void SetStuck(bool isStuck)
    {
        _parts.Quorum.DeclinesLead = isStuck;
        if (isStuck)
        {
            _parts.Controller.Resign();
        }
    }

    public void SetQuorumGrace(int graceMs) => _parts.Quorum.GraceMs = graceMs;

    public async ValueTask DisposeAsync()
    {
        _parts.Metadata.Published -= OnPublished;
        lock (_lock)
        {
            _isStopped = true;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await NodeEnvironment.Current.Run(() => _worker?.Close()).ConfigureAwait(false);
        await _toBrokers.DisposeAsync().ConfigureAwait(false);
        await _toControllers.DisposeAsync().ConfigureAwait(false);
        _pool.Dispose();
        _stopping.Dispose();
    }

    private void OnPublished(MetadataDelta delta) => Follow(delta.After);

    private void Follow(MetadataImage image)
    {
        InsyncReplicasMin = _parts.Config.In(image).TopicDefaults.InsyncReplicasMin;
        lock (_lock)
        {
            if (_worker is null && !_isStopped && HasPeers(image))
            {
                _worker = NodeEnvironment.Current.CreateWorker("pulses", Turn);
                _worker.Wake();
            }
        }
    }

    private bool HasPeers(MetadataImage image) =>
        image.Brokers.Length > (image.FindBroker(NodeId) is null ? 0 : 1)
        || image.Controllers.Any(controller => controller.Id != NodeId);

    private int Turn()
    {
        Watch.Tick();
        return FailureDetector.TickMs;
    }

    private PeerConnection? FindConnection(int nodeId, PulseRoute route)
    {
        if (route == PulseRoute.Controller)
        {
            return _parts.Quorum.Voters.Find(nodeId) is { EndPoints.IsDefaultOrEmpty: false } voter
                ? _toControllers.To(voter.EndPoints)
                : null;
        }

        var listener = _parts.Config.Given.Replication.InterBrokerListener;
        return Image.FindBroker(nodeId)?.FindEndPoint(listener) is { } endPoint
            ? _toBrokers.To(endPoint.Host, endPoint.Port)
            : null;
    }
}
