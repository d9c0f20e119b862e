using FastLog.Cluster.Balancing;
using FastLog.Cluster.Events;
using FastLog.Cluster.Node;
using FastLog.Cluster.Node.Network;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Raft;
using FastLog.Replication;
using FastLog.Replication.Mirroring;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Storage;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster;

/// <summary>
/// What a node is made of, wired. All roles have all parts, so that nobody need ask: a controller hosts no replicas,
/// and the controller of a broker answers that it is not the active one.
/// </summary>
public sealed class NodeParts
{
    public required LiveBrokerConfig Config { get; init; }

    public int NodeId => Config.Given.NodeId;

    public required LogDirectories Directories { get; init; }

    public required MetadataPublisher Metadata { get; init; }

    public required MetadataQuorum Quorum { get; init; }

    public required Controller Controller { get; init; }

    public required ReplicaRegistry Replicas { get; init; }

    /// <summary>Replicates what this broker hosts; null on a node that is no broker.</summary>
    public required BrokerReplication? Replication { get; init; }

    /// <summary>Keeps history in the object store; null on a node that has none, or is no broker.</summary>
    public required TieredStorage? Tiering { get; init; }

    /// <summary>Null on a node that is no broker.</summary>
    public required BrokerMirrors? Mirrors { get; init; }

    /// <summary>Moves replicas between the log directories.</summary>
    public required ReplicaMoves Moves { get; init; }

    public required LogCleaner Cleaner { get; init; }

    public required NodeMaintenance Maintenance { get; init; }

    public required INodeNetwork Network { get; init; }

    public required ControllerApis Apis { get; init; }

    public required ControllerChannel Channel { get; init; }

    public required EventList Events { get; init; }

    public required LoadReports Loads { get; init; }

    internal ElectionCounts Elections { get; private init; } = new();

    /// <summary>Opens the metadata log; committed records are applied from here on.</summary>
    /// <exception cref="RaftException">The metadata log cannot be used.</exception>
    public static async Task<NodeParts> BuildAsync(
        BrokerConfig config,
        LogDirectories directories,
        IFileSystem files,
        INodeNetwork? network,
        EventList events,
        ILoggerFactory loggers,
        TimeProvider time)
    {
        var bootstrap = MetadataQuorums.ReadBootstrap(directories, files, loggers);
        var live = new LiveBrokerConfig(config);
        var opened = directories.Opened;
        var store = new ReplicaStore(
            opened,
            directories.AreAllOpen,
            config.RecoveryThreadsPerDataDir,
            time,
            loggers.CreateLogger(ReplicationLoggers.ReplicaStore));
        var replicas = new ReplicaRegistry(
            config.NodeId, store, live.TopicSettingsIn, loggers.CreateLogger(ReplicationLoggers.ReplicaRegistry));
        var cleaner = new LogCleaner(
            opened, replicas.LastStableOffsetOf, time, loggers.CreateLogger<LogCleaner>());
        var follower = new ConfigFollower(live, opened, cleaner, loggers.CreateLogger<ConfigFollower>());
        ReplicaMoves? moves = null;
        var order = new MetadataOrder();
        var metadata = new MetadataPublisher(
            directories.ClusterId,
            delta =>
            {
                order.Check(delta);
                if (config.IsBroker)
                {
                    replicas.Apply(delta);
                    moves?.Look();
                }

                follower.Apply(delta);
            })
        {
            WhenSettledAsync = replicas.WhenSettledAsync,
        };
        var elections = new ElectionCounts();
        metadata.Published += elections.Follow;
        store.IsCordoned = directory => live.IsCordoned(metadata.Current, directory.DirectoryPath);
        var objects = config.IsBroker
            ? ObjectStores.Open(config.Tiering, files, () => metadata.Current.Topics.Any(HasRemoteSegments))
            : null;
        Func<ReplicationConfig> replicationConfig = () => live.In(metadata.Current).Replication;
        moves = new ReplicaMoves(
            replicas, store, replicationConfig, time, loggers.CreateLogger(ReplicationLoggers.ReplicaMoves));
        network ??= new SocketNetwork(config, loggers.CreateLogger<SocketNetwork>());
        var quorum = await MetadataQuorums
            .OpenAsync(config, directories, files, metadata, network, loggers, time)
            .ConfigureAwait(false);
        replicas.OnStep = quorum.NoteApplied;
        var loads = new LoadReports(
            config.NodeId, config.IsBroker ? () => BrokerLoadReport.Measure(opened, replicas) : null, time);
        var options = ControllerOptions.From(live) with
        {
            Bootstrap = bootstrap,
            IsSlow = store.IsSlow,
            MeasureRoom = image => new ReportedRoom(
                image, loads.Collect(ReportedRoom.ReportAgeMsMax), live.In(image).Balance.DiskPercentMax),
        };
        var state = new ControllerState(options, RandomIds.New);
        var controller = new Controller(state, metadata, quorum, loggers.CreateLogger(Controller.LoggerName), time);
        store.IsAiling = controller.IsAiling;
        var apis = new ControllerApis(controller);
        var channel = new ControllerChannel(config.NodeId, quorum, apis, network, time);
        metadata.LeaderChanged += _ => channel.OnLeaderChanged();
        var replication = config.IsBroker
            ? new BrokerReplication(config.NodeId, replicationConfig, replicas, channel, time, loggers)
            : null;
        var tiering = objects is null ? null : new TieredStorage(
            replication!.Replicator.Context,
            replicas,
            metadata,
            channel,
            NodeEnvironment.Current.Choose(objects),
            () => live.In(metadata.Current).Tiering,
            loggers.CreateLogger<TieredStorage>());
        replication?.Scrubber.Tiering = tiering;
        return new NodeParts
        {
            Config = live,
            Directories = directories,
            Metadata = metadata,
            Quorum = quorum,
            Controller = controller,
            Replicas = replicas,
            Replication = replication,
            Tiering = tiering,
            Mirrors = replication?.Replicator.Context is { } context
                ? new BrokerMirrors(context, replicas, metadata, channel, config, loggers.CreateLogger<BrokerMirrors>())
                : null,
            Moves = moves,
            Cleaner = cleaner,
            Maintenance = new NodeMaintenance(opened, replicas, loggers.CreateLogger<NodeMaintenance>())
            {
                Backlogs = new NodeBacklogs(opened, replicas, cleaner, tiering),
            },
            Network = network,
            Apis = apis,
            Channel = channel,
            Events = events,
            Elections = elections,
            Loads = loads,
        };
    }

    /// <summary>Ends what the parts hold: the quorum, the connections, and the directories at last.</summary>
    public async Task CloseAsync()
    {
        await Quorum.DisposeAsync().ConfigureAwait(false);
        await Network.DisposeAsync().ConfigureAwait(false);
        await Directories.CloseAsync().ConfigureAwait(false);
    }

    private static bool HasRemoteSegments(TopicImage topic) =>
        topic.Remote?.Logs.Values.Any(log => !log.Segments.IsEmpty) == true;
}
