using FastLog.Cluster.Balancing;
using FastLog.Cluster.Events;
using FastLog.Cluster.Failover;
using FastLog.Cluster.Health;
using FastLog.Cluster.Node;
using FastLog.Cluster.Node.Network;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Replication;
using FastLog.Replication.Mirroring;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using FastLog.Replication.Tiering;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster;

/// <summary>
/// One node of any role: its log directories, its replica of the metadata log, its controller, and the partitions that
/// it hosts.
/// <para>Lifecycle: <see cref="OpenAsync"/>, then the controller's listeners can be opened; <see cref="JoinAsync"/>,
/// then those for clients; <see cref="ServeAsync"/>. At the end <see cref="LeaveAsync"/> while clients are still
/// served, and <see cref="StopAsync"/> once nobody appends any more.</para>
/// </summary>
public sealed class ClusterNode : IBrokerNode, IAsyncDisposable
{
    private readonly NodeParts _parts;
    private readonly BrokerRole? _broker;
    private readonly ControllerRole? _controller;
    private readonly DirectoryWatch _watch;
    private readonly WatchedNode? _watched;
    private readonly TimeProvider _time;
    private readonly ILogger<ClusterNode> _logger;
    private int _isStopped;

    private ClusterNode(NodeParts parts, IFileSystem files, ILoggerFactory loggers, TimeProvider time)
    {
        var config = parts.Config.Given;
        _parts = parts;
        _time = time;
        _logger = loggers.CreateLogger<ClusterNode>();
        LogDirectoryPaths = [.. config.LogDirs.Select(FastLog.Cluster.LogDirectories.FullPath)];
        var incarnationId = RandomIds.New();
        _watch = new DirectoryWatch(parts.Directories, () => _broker?.HurryUp(), _logger);
        Failed = WatchAsync(parts, _watch.Failed);
        _controller = config.IsController ? new ControllerRole(parts, incarnationId, loggers, time) : null;
        _broker = config.IsBroker ? new BrokerRole(parts, _watch, incarnationId, HasEnded, loggers, time) : null;
        Progress = new ProgressWatch(parts, files, _logger, time);
        _watched = parts.Network is SocketNetwork
            ? new WatchedNode(parts, incarnationId, Progress, loggers, time)
            : null;
        parts.Channel.IsOutOfDate = () => IsOutOfDate;
    }

    /// <summary>This node's node.id.</summary>
    public int NodeId => _parts.NodeId;

    /// <summary>The cluster's id: 22 characters of base64url.</summary>
    public string ClusterId => _parts.Directories.ClusterId;

    /// <summary>Offset of the record that registered this run of the broker; -1 before that, and on a node that is no
    /// broker.</summary>
    public long BrokerEpoch => _broker?.Epoch ?? -1;

    /// <summary>Decides what changes in the cluster, while this node leads the metadata quorum.</summary>
    public Controller Controller => _parts.Controller;

    /// <summary>The controller as brokers ask it.</summary>
    public ControllerApis ControllerApis => _parts.Apis;

    /// <summary>The way to the active controller, wherever it is.</summary>
    public ControllerChannel Channel => _parts.Channel;

    /// <summary>What has happened in the cluster lately.</summary>
    public EventList Events => _parts.Events;

    /// <summary>How often partitions have got other leaders since this node started.</summary>
    internal ElectionCounts Elections => _parts.Elections;

    /// <summary>The nodes and disks that have stepped back, as this node sees them.</summary>
    public IReadOnlyList<Ailment> Ailments => [.. _watched?.Watch.Verdict.Ailments.Lasting ?? []];

    /// <summary>Finds the queues of this node that do not move, and keeps the figures of its disks.</summary>
    internal ProgressWatch Progress { get; }

    /// <summary>The queues that must move. Parts that run above the node add theirs.</summary>
    public NodeQueues Queues => Progress.Queues;

    /// <summary>The queues that do not move, here and on the controllers that are no brokers.</summary>
    public IReadOnlyList<Stall> Stalls => [.. Progress.Stalls, .. _watched?.Watch.ControllerStalls ?? []];

    /// <inheritdoc cref="NodeWatch.Hearing"/>
    internal IReadOnlyList<(int Id, bool IsHeard)> Hearing => _watched?.Watch.Hearing ?? [];

    /// <summary>The last figures of one of <see cref="AllDirectories"/>.</summary>
    public DirectorySurvey SurveyOf(LogDirectory directory) =>
        Progress.Surveys.First(survey => survey.Directory == directory);

    /// <summary>Whether this node was out of touch lately, so that others may lead in its place.</summary>
    public bool MayBeReplaced => Rivals != Rivals.None;

    /// <inheritdoc cref="NodeWatch.Rivals"/>
    public Rivals Rivals => _watched?.Watch.Rivals ?? Rivals.None;

    Rivals IBrokerNode.Rivals => Rivals;

    IControllerChannel IBrokerNode.Channel => Channel;

    /// <inheritdoc cref="Verdict.IsOutOfDate"/>
    public bool IsOutOfDate => _watched?.Watch.Verdict.IsOutOfDate ?? false;

    /// <summary>Has something done several times a second for as long as this node has rivals.</summary>
    public void WhileRivalled(Action remedy) => _watched?.Watch.FoundRivals += remedy;

    /// <summary>An operator gives up lost offsets of a partition that this broker leads.</summary>
    /// <returns>None, or why they are not given up.</returns>
    public ErrorCode SkipDamage(TopicPartition partition, long firstOffset, long endOffset) =>
        _parts.Replication!.Replicator.TryAcceptLoss(partition, new LostOffsets(firstOffset, endOffset))
        || Tiering?.TrySkip(partition, firstOffset, endOffset) == true
            ? ErrorCode.None
            : Repairs!.Skip(partition, firstOffset, endOffset);

    /// <summary>The brokers' disks and replicas, for automatic balancing.</summary>
    public LoadReports Loads => _parts.Loads;

    /// <summary>What automatic balancing is doing; set by whoever runs it.</summary>
    public BalancingReport Balancing { get; set; } = BalancingReport.Off;

    /// <summary>What the coordinators on this node cannot load.</summary>
    public CoordinatorHealth Coordinators { get; } = new();

    /// <summary>Reports missing or old signing keys. Logins are checked above the node, which sets this.</summary>
    public Func<IReadOnlyList<HealthCheck>> FindKeyProblems { get; set; } = () => [];

    /// <summary>Reports that clients fill the heap. The owner of the clients' listeners sets this.</summary>
    public Func<IReadOnlyList<HealthCheck>> FindMemoryProblems { get; set; } = () => [];

    /// <summary>Reports that clients lose writes. The owner of the clients' listeners sets this.</summary>
    public Func<IReadOnlyList<HealthCheck>> FindRefusedWrites { get; set; } = () => [];

    /// <summary>Reports the dead letter topics that ACLs keep from being used. The queues' owner sets this.</summary>
    public Func<IEnumerable<string>> FindDeadLetterProblems { get; set; } = () => [];

    /// <summary>Reports the limits whose host names have no address. The listeners' owner sets this.</summary>
    public Func<IEnumerable<string>> FindHostProblems { get; set; } = () => [];

    /// <summary>Reports what hinders this broker's Iceberg tables. Their host sets this.</summary>
    public Func<IReadOnlyList<HealthCheck>> FindTableProblems { get; set; } = () => [];

    /// <summary>Follows the metadata log, and tells what changed.</summary>
    public MetadataPublisher Metadata => _parts.Metadata;

    /// <summary>The newest image.</summary>
    public MetadataImage Image => Metadata.Current;

    /// <summary>The configuration in force: what was given at start, and over it what was set at run time.</summary>
    public BrokerConfig Config => _parts.Config.In(Image);

    /// <summary>The configuration in force, for whoever has an image of his own.</summary>
    public LiveBrokerConfig LiveConfig => _parts.Config;

    /// <summary>The replicas hosted here; none on a node that is no broker.</summary>
    public ReplicaRegistry Replicas => _parts.Replicas;

    /// <summary>Has a replica hosted here lie in one of the <see cref="LogDirectories"/>; it moves while it is
    /// served.</summary>
    /// <returns>NONE when it lies there or is on its way; else why it cannot.</returns>
    public Task<ErrorCode> MoveReplicaAsync(TopicPartition partition, LogDirectory directory) =>
        _parts.Moves.AlterAsync(partition, directory);

    /// <summary>What replicates them; null on a node that is no broker.</summary>
    internal BrokerReplication? Replication => _parts.Replication;

    /// <summary>What repairs their damaged records; null on a node that is no broker.</summary>
    public ReplicaRepairs? Repairs => _parts.Replication?.Repairs;

    /// <summary>What looks for damage in them; null on a node that is no broker.</summary>
    public Scrubber? Scrubber => _parts.Replication?.Scrubber;

    /// <summary>What keeps their history in the object store; null on a node that has none.</summary>
    public TieredStorage? Tiering => _parts.Tiering;

    /// <summary>Copies the topics of other clusters; null on a node that is no broker.</summary>
    public BrokerMirrors? Mirrors => _parts.Mirrors;

    /// <summary>Why it creates no mirror, where its host cannot let topics and groups follow.</summary>
    public string? MirrorRefusal { get; set; }

    /// <summary>The metadata quorum.</summary>
    public IMetadataQuorum Quorum => _parts.Quorum;

    /// <summary>The log directories for partitions that could be opened, in the order of log.dirs.</summary>
    public IReadOnlyList<LogDirectory> LogDirectories => _parts.Directories.Opened;

    /// <summary>The same, and the directory with the metadata where that is another one.</summary>
    internal IReadOnlyList<LogDirectory> AllDirectories => _parts.Directories.All;

    /// <summary>The paths of log.dirs as configured, made absolute; those that could not be opened too.</summary>
    public IReadOnlyList<string> LogDirectoryPaths { get; }

    /// <summary>The threads that compact logs.</summary>
    public LogCleaner Cleaner => _parts.Cleaner;

    /// <summary>
    /// Completes with the reason when the node cannot go on: the directory with the metadata has failed, or all have, or
    /// the metadata could not be applied. The process is to end then without a clean stop, as Kafka's does.
    /// </summary>
    public Task<string> Failed { get; }

    /// <summary>
    /// Opens the log directories and the metadata log. From here on the node can be asked by others of the quorum, and
    /// needs them: open the controller's listeners, then go on with <see cref="JoinAsync"/>.
    /// </summary>
    /// <param name="config">The configuration.</param>
    /// <param name="files">The disk.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clock.</param>
    /// <param name="network">The way to other nodes; null for sockets.</param>
    /// <exception cref="IOException">A log directory cannot be used; the message says which and why.</exception>
    /// <exception cref="RaftException">The metadata log cannot be used.</exception>
    public static async Task<ClusterNode> OpenAsync(
        BrokerConfig config, IFileSystem files, ILoggerFactory loggers, TimeProvider time, INodeNetwork? network = null)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        var events = new EventList(config.NodeId, time);
        loggers = events.Listen(loggers);
        var directories = await FastLog.Cluster.LogDirectories
            .OpenAsync(config, files, time, loggers.CreateLogger<LogDirectory>())
            .ConfigureAwait(false);
        try
        {
            var parts = await NodeParts
                .BuildAsync(config, directories, files, network, events, loggers, time)
                .ConfigureAwait(false);
            return new ClusterNode(parts, files, loggers, time);
        }
        catch
        {
            await directories.CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Becomes part of the cluster: a broker is registered, has read the metadata, and its partitions are
    /// open.</summary>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="IOException">The broker cannot be registered.</exception>
    /// <exception cref="RaftException">The metadata log cannot be written.</exception>
    public async Task JoinAsync(CancellationToken cancellation = default)
    {
        await Progress.StartAsync().ConfigureAwait(false);
        _controller?.Start();
        _watched?.Start();
        if (_broker is not null)
        {
            await UnlessFailedAsync(_broker.JoinAsync, cancellation).ConfigureAwait(false);
            _parts.Maintenance.Start(() => Config, _time);
            Scrubber!.Start();
            Repairs!.Start();
            Tiering?.Start();
            Mirrors!.Start();
            _parts.Cleaner.Start(ConfigFollower.OptionsOf(Config.Cleaner));
        }

        _logger.LogInformation(
            "Node {NodeId} of cluster {ClusterId} started: {Topics} topic(s), broker epoch {Epoch}",
            NodeId,
            ClusterId,
            Image.TopicsCount,
            BrokerEpoch);
    }

    /// <summary>Clients can connect: they are sent here from now on.</summary>
    /// <param name="cancellation">Gives up waiting for it.</param>
    public Task ServeAsync(CancellationToken cancellation = default) =>
        _broker is null ? Task.CompletedTask : UnlessFailedAsync(_broker.ServeAsync, cancellation);

    /// <summary>
    /// Tells clients other end points than those of the start: a listener on port 0 knows its port only once it is
    /// open.
    /// </summary>
    /// <param name="endPoints">Where clients reach the broker.</param>
    /// <exception cref="IOException">The controller refuses.</exception>
    public Task AdvertiseAsync(IReadOnlyList<BrokerEndPoint> endPoints)
    {
        ArgumentNullException.ThrowIfNull(endPoints);
        return _broker?.AdvertiseAsync(endPoints) ?? Task.CompletedTask;
    }

    /// <summary>Reports the stored configs that are not in force here.</summary>
    public IReadOnlyList<HealthCheck> FindConfigProblems() =>
    [
        .. StoredConfigsCheck.In(Config, Image),
        .. FindHostProblems().Concat(FindDeadLetterProblems()).Select(StoredConfigsCheck.Of),
    ];

    /// <summary>Takes the pulse of another node, and gives this node's own.</summary>
    /// <param name="pulse">An encoded NodePulse.</param>
    /// <exception cref="ProtocolException">It cannot be read.</exception>
    public ReadOnlyMemory<byte> AnswerPulse(ReadOnlyMemory<byte> pulse) => _watched?.Watch.Answer(pulse) ?? default;

    /// <summary>Asks another broker over the listener that brokers use among themselves.</summary>
    /// <typeparam name="TResponse">The response of the same API.</typeparam>
    /// <param name="brokerId">The broker.</param>
    /// <param name="request">The request; its response must not hold bytes.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="IOException">It cannot be reached, or the connection ended before the answer.</exception>
    public Task<TResponse> AskBrokerAsync<TResponse>(
        int brokerId, IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        var listener = _parts.Config.Given.Replication.InterBrokerListener;
        return Image.FindBroker(brokerId)?.FindEndPoint(listener) is { } endPoint
            ? _parts.Network.AskBrokerAsync(endPoint, request, cancellation)
            : throw new IOException($"broker {brokerId} has no listener {listener}");
    }

    /// <summary>
    /// Takes over from another configuration what may change at run time; it is in force when this returns. What was
    /// set at run time stays stronger.
    /// </summary>
    /// <param name="given">The configuration.</param>
    /// <returns>What differs from the one before.</returns>
    /// <exception cref="ConfigException">Its values cannot be used with those that stay; nothing changed.</exception>
    public async Task<IReadOnlyList<ConfigChange>> ReloadAsync(BrokerConfig given) =>
        await Controller.ReconfigureAsync(image => LiveConfig.Reload(image, given)).ConfigureAwait(false);

    /// <summary>
    /// Hands over what this node leads, so that nobody misses it: partitions to other brokers, the quorum to another
    /// controller. Clients and nodes are still to be served meanwhile. Bounded in time, and over at once on a node that
    /// is alone.
    /// </summary>
    public async Task LeaveAsync()
    {
        if (_broker is not null)
        {
            await _broker.LeaveAsync().ConfigureAwait(false);
        }

        if (_controller is not null)
        {
            await _controller.LeaveAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Syncs everything, tells those who still wait that nobody leads here any more, and leaves the clean-shutdown
    /// marker. Call it when no request is being worked on.
    /// </summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) == 1)
        {
            return;
        }

        await EndRolesAsync().ConfigureAwait(false);
        await _parts.Maintenance.DisposeAsync().ConfigureAwait(false);
        _parts.Cleaner.Dispose();
        await Task.WhenAll(AllDirectories.Select(one => one.Disk.RunAsync(DiskClass.Commit, one.FlushAll)))
            .ConfigureAwait(false);
        await _parts.Maintenance.CheckpointHighWatermarksAsync().ConfigureAwait(false);
        Replicas.Close();
        await _parts.CloseAsync().ConfigureAwait(false);
        _logger.LogInformation("Node {NodeId} stopped", NodeId);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(false);

    private static async Task<string> WatchAsync(NodeParts parts, Task<string> directories)
    {
        await Task.WhenAny(directories, parts.Quorum.Failed, parts.Replicas.Failed).ConfigureAwait(false);
        if (parts.Replicas.Failed.IsCompleted)
        {
            return $"the metadata cannot be applied: {await parts.Replicas.Failed.ConfigureAwait(false)}";
        }

        // The quorum fails with its disk, and the disk is the cause to name.
        return directories.IsCompleted || parts.Directories.Metadata.IsOffline
            ? await directories.ConfigureAwait(false)
            : "the metadata quorum has failed: " + (await parts.Quorum.Failed.ConfigureAwait(false)).Message;
    }

    // A node that has failed would wait for the controller's word for ever.
    private async Task UnlessFailedAsync(Func<CancellationToken, Task> stepAsync, CancellationToken cancellation)
    {
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var step = stepAsync(giveUp.Token);
        if (await Task.WhenAny(step, Failed).ConfigureAwait(false) != step)
        {
            await giveUp.CancelAsync().ConfigureAwait(false);
            await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException(await Failed.ConfigureAwait(false));
        }

        await step.ConfigureAwait(false);
    }

    private bool HasEnded(BrokerImage broker) => _controller?.HasEnded(broker) ?? false;

    private async Task EndRolesAsync()
    {
        if (_watched is not null)
        {
            await _watched.DisposeAsync().ConfigureAwait(false);
        }

        await Progress.DisposeAsync().ConfigureAwait(false);
        await _parts.Moves.DisposeAsync().ConfigureAwait(false);
        if (Mirrors is { } mirrors)
        {
            await mirrors.DisposeAsync().ConfigureAwait(false);
        }

        if (Tiering is { } tiering)
        {
            await tiering.DisposeAsync().ConfigureAwait(false);
        }

        if (_parts.Replication is { } replication)
        {
            await replication.DisposeAsync().ConfigureAwait(false);
        }

        if (_broker is not null)
        {
            await _broker.DisposeAsync().ConfigureAwait(false);
        }

        if (_controller is not null)
        {
            await _controller.DisposeAsync().ConfigureAwait(false);
        }

        await Controller.CloseAsync().ConfigureAwait(false);
        await Replicas.StopAsync().ConfigureAwait(false);
    }
}
