using FastLog.Broker.Delayed;
using FastLog.Broker.Fetching;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Producers;
using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Forwarding;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Topics;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Raft;
using FastLog.Replication;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Replication;

/// <summary>What of a broker replicates and serves records, on a real socket, with the metadata of a
/// <see cref="TestController"/>.</summary>
internal sealed class ReplicaBroker : IBrokerView, IAsyncDisposable
{
    private readonly TestController _controller;
    private readonly BlockPool _blocks = new();
    private readonly TimerWheel _wheel = new(TimeProvider.System);
    private readonly SocketListener _listener;
    private readonly BrokerReplication _replication;

    public ReplicaBroker(
        int id,
        string directory,
        TestController controller,
        ReplicationConfig? options = null,
        string? rack = null,
        ILoggerFactory? loggers = null,
        Func<ReplicationContext, ReplicaRegistry, TieredStorage>? tiering = null)
    {
        NodeId = id;
        _controller = controller;
        loggers ??= NullLoggerFactory.Instance;
        options ??= new ReplicationConfig();
        var time = TimeProvider.System;
        Directory = LogDirectory.Open(
            directory,
            new LogDirectoryOptions
            {
                ClusterId = controller.Image.ClusterId,
                NodeId = id,
                CommitJournalBytes = ScratchDirectory.SmallJournalBytes,
                SpaceReserveBytes = 0,
            },
            new PosixFileSystem(),
            time,
            loggers.CreateLogger<LogDirectory>());
        var store = new ReplicaStore([Directory], areAllOpen: true, 1, time, loggers.CreateLogger<ReplicaStore>());
        Replicas = new ReplicaRegistry(
            id, store, LiveBrokerConfig.Defaults.TopicSettingsIn, loggers.CreateLogger<ReplicaRegistry>());
        _replication = new BrokerReplication(id, () => options, Replicas, controller, time, loggers);
        Tiering = tiering?.Invoke(_replication.Replicator.Context, Replicas);
        _replication.Scrubber.Tiering = Tiering;
        _listener = new SocketListener(new NetworkOptions(), new RequestDispatcher(Handlers(time)), _blocks);
        _listener.Start("PLAINTEXT", "127.0.0.1", 0);
        _wheel.Run();
        controller.Start(
            id, _listener.LocalEndPoint.Port, Apply, rack, image => Replicas.OpenAsync(() => image).Wait());
        Tiering?.Start();
    }

    public int NodeId { get; }

    public Rivals Rivals { get; set; } = Rivals.None;

    public LogDirectory Directory { get; }

    public ReplicaRegistry Replicas { get; }

    public Replicator Replicator => _replication.Replicator;

    public TieredStorage? Tiering { get; }

    public MetadataImage Image => _controller.Image;

    public IMetadataQuorum Quorum { get; } = new FakeQuorum();

    public IEnumerable<Connection> Connections => _listener.Connections;

    public TestClient Connect() => new(_listener.LocalEndPoint);

    public async ValueTask DisposeAsync()
    {
        await (Tiering?.DisposeAsync() ?? default);
        await _replication.DisposeAsync();
        _wheel.Stop();
        await _listener.DisposeAsync();
        await Replicas.StopAsync();
        Replicas.Close();
        _wheel.Dispose();
        await Directory.DisposeAsync();
        Assert.Equal(0, _blocks.Outstanding);
        _blocks.Dispose();
    }

    // Tests use at once what they have changed, as a client does after its answer.
    private void Apply(MetadataDelta delta)
    {
        Replicas.Apply(delta);
        Replicas.WhenSettledAsync().Wait();
    }

    private List<RequestHandler> Handlers(TimeProvider time)
    {
        var hints = new LeaderHints(this);
        var versions = new ApiVersionsHandler(this);
        List<RequestHandler> handlers =
        [
            versions,
            new ProduceHandler(Replicas, _wheel, hints, gate: null, () => Rivals),
            new FetchHandler(Replicas, _wheel, new FetchSessionCache(100, time), 1 << 26, hints)
            {
                Rivals = () => Rivals,
            },
            new ListOffsetsHandler(Replicas, () => Rivals),
            new OffsetForLeaderEpochHandler(Replicas, () => Rivals),
            new DeleteRecordsHandler(Replicas, _wheel),
        ];
        versions.Advertise(handlers);
        return handlers;
    }
}
