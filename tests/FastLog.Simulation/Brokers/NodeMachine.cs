using FastLog.Broker;
using FastLog.Cluster;
using FastLog.Cluster.Health;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Network.Transport;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Tiering;
using FastLog.Storage;
using FastLog.Tiering;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// A machine that runs the node that ships, a <see cref="BrokerServer"/> of any role. Only its environment is
/// simulated: disk, network, clock, scheduler, random source and object store.
/// </summary>
internal sealed class NodeMachine(SimulatedWorld world, BrokerCluster cluster, int id) : SimulatedMachine(world, id)
{
    public const string Root = "/data";
    public const string SecondRoot = "/more";
    public const string MetadataRoot = "/metadata";
    public const int BrokerPort = 9092;
    public const int ControllerPort = 9093;
    public const string GatheredNote = "dies with committed records that are gathered and not in their segment";

    private const int RestartMsMax = 3_000;
    private const double CacheMissChance = 0.03;

    private SimulatedEnvironment? _environment;
    private TaskCompletionSource<bool> _stopAsked = new();
    private Action? _whenDown;
    private (long Bytes, long Writes) _charged;
    private bool _isStopping;
    private Guid _directoryId;

    public BrokerConfig Config { get; } = NodeProperties.Parse(cluster.Plan, id);

    /// <summary>Null while it is down.</summary>
    public BrokerServer? Server { get; private set; }

    public ClusterNode? Node => Server?.Node;

    public ReplicaRegistry? Replicas => Node?.Replicas;

    public Controller? Controller => Node?.Controller;

    public TieredStorage? Tiering => Node?.Tiering;

    /// <summary>The metadata as far as this node has read it.</summary>
    public MetadataImage Image => Node?.Image ?? MetadataImage.Empty(cluster.Plan.ClusterId);

    /// <summary>Whether it has started, and was not asked to stop.</summary>
    public bool IsServing { get; private set; }

    /// <summary>The broker epoch of the last run that has ended; -1 before the first.</summary>
    public long LastEpoch { get; private set; } = -1;

    /// <summary>How much longer than usual a sync takes, that of its metadata too.</summary>
    public int SlowSyncMs { get; set; }

    public NodeDevices Devices => field ??= new NodeDevices(World, this);

    /// <summary>Null unless workers hang, or are about to.</summary>
    public Hang? Hang
    {
        get => field is { IsOver: false } ? field : null;
        private set;
    }

    /// <summary>Starts what the executable runs beside a node once it serves.</summary>
    public Func<BrokerServer, ILoggerFactory, IAsyncDisposable>? StartBeside { get; set; }

    public override string Host => cluster.Plan.HostOf(Id);

    public override string ToString() => cluster.Plan.NameOf(Id);

    /// <summary>What <c>fastlog storage format</c> does before the first start.</summary>
    public void Format()
    {
        var features = new Dictionary<string, short>
        {
            [FeatureLevels.EligibleLeaderReplicasVersion] = (short)(cluster.Plan.HasEligibleLeaders ? 1 : 0),
            [FeatureLevels.TransactionVersion] = cluster.Plan.TransactionVersion,
        };
        using (NewEnvironment().Enter())
        {
            StorageFormatter.Format(
                new() { Config = Config, ClusterId = cluster.Plan.ClusterId, Features = features }, Disk, Clock);
        }
    }

    /// <summary>What production judges its health by. The descriptors of this process are not the node's.</summary>
    public NodeFacts ReadFacts()
    {
        using var entered = _environment!.Enter();
        return NodeFacts.Read(Node!, new FileDescriptors(0, int.MaxValue));
    }

    /// <summary>Lets workers hang until <see cref="EndHang"/>, a stop or the death of the process.</summary>
    /// <param name="crewOf">Names the crew of a worker; null for a worker that does not hang.</param>
    public Hang BeginHang(Func<string, string?> crewOf) => Hang = Hang is null
        ? new Hang(World, this, _environment!, crewOf)
        : throw new InvalidOperationException($"node {this} hangs already");

    // A paused machine runs its overdue timers first, and one of them may begin the next hang of a series.
    public override void EndHang() => Do(BootsCount, () => Hang?.End());

    /// <summary>What <c>cluster skip-damage</c> asks of a leader.</summary>
    public void SkipDamage(TopicPartition partition, long firstOffset, long endOffset) =>
        Do(BootsCount, () => Node!.SkipDamage(partition, firstOffset, endOffset));

    /// <summary>Starts the node; one that is stopping, when it has stopped.</summary>
    public override void Start()
    {
        if (IsUp && _isStopping)
        {
            _whenDown += Start;
        }

        base.Start();
    }

    /// <summary>The node begins to close its logs in order, and hands nothing over.</summary>
    public override void Stop() => AskToStop(handsOver: false, whenDown: null);

    /// <summary>The same, with something to do afterwards.</summary>
    public void Stop(Action whenDown) => AskToStop(handsOver: false, whenDown);

    /// <summary>The node hands over what it leads, stops then, and is started again.</summary>
    public void Leave() => AskToStop(handsOver: true, () => World.After(World.Random.Next(RestartMsMax), Start));

    protected override void Run(Action action)
    {
        using ((_environment ??= NewEnvironment()).Enter())
        {
            action();
        }
    }

    protected override void OnStart()
    {
        Devices.BeforeStart(cluster.Plan.HasJournalVolume);
        Disk.MissesCache = _ => World.Happens(CacheMissChance);
        if (Config.IsBroker)
        {
            cluster.Disks?.OnStarting(this);
            cluster.Mistake.BeforeStart(this);
        }

        (_stopAsked, _isStopping) = (new(), false);
        Begin(RunProcessAsync);
    }

    protected override void OnDone()
    {
        if (Node is not { } node)
        {
            return;
        }

        using var entered = _environment!.Enter();
        cluster.OnCommitted(node.Metadata.Committed);
        if (Config.IsBroker)
        {
            cluster.Mistake.OnDone(this);
            Replica[] replicas = [.. node.Replicas.Replicas];
            cluster.Synced.Look(Id, replicas);
            cluster.Leaving.Look(replicas);
            cluster.Disks?.Look(this);
            cluster.Tiers?.Look(this);
        }
    }

    protected override void OnPowerLost()
    {
        if (cluster.Plan.IsSynced || !Config.IsBroker)
        {
            Disk.Crash();
        }
        else if (cluster.Disks is { } disks)
        {
            Disk.Crash();
            disks.OnMemoryLost(this);
        }
        else
        {
            // Here no loss is excused, so the last holder of a partition is lucky: its kernel had written all.
            Disk.Crash(survival: cluster.CanDoWithout(Id) ? null : 1);
        }
    }

    protected override void OnEnd()
    {
        Hang?.Abandon();
        if (Replicas?.Replicas.Any(replica => replica.HighWatermark == replica.Log.LogEndOffset
            && replica.Log.Set.Segments is [.., { Log.WrittenEnd: < long.MaxValue }]) == true)
        {
            World.History.Note($"broker {this} {GatheredNote}");
        }

        if (Node?.LogDirectories.Any(directory => directory.CommitLoad.BytesPerWrite is not null) == true)
        {
            World.History.Note($"broker {this} {CappedDisk.SavingNote}");
        }

        if (_whenDown is { } next)
        {
            World.After(0, next);
        }

        LastEpoch = Math.Max(LastEpoch, Node?.BrokerEpoch ?? -1);
        (_environment, Server, _whenDown, IsServing) = (null, null, null, false);
    }

    private SimulatedEnvironment NewEnvironment()
    {
        var boot = BootsCount;
        var environment = new SimulatedEnvironment(
            Clock, World.Random, (delayMs, action) => World.After(delayMs, () => Do(boot, action)))
        {
            DelayMsOf = work => DrawDelayMs(work) + CappedMsOf(work),
            OnWrongThread = problem => World.Fail($"node {this}: {problem}\n{Environment.StackTrace}"),
        };
        environment.Replace<INetwork>(_ => new NodeNetwork(cluster, this));
        environment.Replace<LogDirectoryOptions>(options => (cluster.Plan.Cap?.Tune(options) ?? options) with
        {
            NewDirectoryId = cluster.Mistake.DirectoryIdOfEmptied(_directoryId) ?? options.NewDirectoryId,
            SpaceReserveBytes = 64 * 1024,
            UnreadMsMin = 200,
        });
        if (cluster.Plan.Tiering is { } tiering)
        {
            environment.Replace<IObjectStore>(_ => new StoreWire(World, cluster.Tiers!, this, cluster.Mistake));
            environment.Replace<TieringOptions>(tiering.Tune);
        }

        return environment;
    }

    // A sync takes its time, and a disk's other work sometimes waits for one. Now and then any work is overtaken.
    private long DrawDelayMs(string work)
    {
        if (NodeDevices.IsFlusher(work) || NodeDevices.IsProbe(work))
        {
            return World.Random.Next(cluster.Plan.SyncMsMax + 1) + SlowSyncMs + Devices.DelayMsOf(work);
        }

        return NodeDevices.IsExecutor(work) && World.Happens(0.05) ? World.Random.Next(cluster.Plan.SyncMsMax + 1)
            : World.Happens(0.05) ? World.Random.Next(1, 4)
            : 0;
    }

    // The next commit waits until the volume has taken what was written since the last one.
    private long CappedMsOf(string work)
    {
        if (cluster.Plan.Cap is not { } cap || !NodeDevices.IsFlusher(work))
        {
            return 0;
        }

        var before = _charged;
        _charged = (Disk.WrittenBytes, Disk.Steps.GetValueOrDefault("pwrite"));
        return cap.DelayMsOf(Math.Max(0, _charged.Bytes - before.Bytes), Math.Max(0, _charged.Writes - before.Writes));
    }

    private void AskToStop(bool handsOver, Action? whenDown)
    {
        if (IsUp && !_isStopping)
        {
            World.History.Note($"node {this} is to stop{(handsOver ? " after a handover" : "")}");
            (_whenDown, _isStopping, IsServing) = (whenDown, true, false);

            // The thread that stops a node does wait for its disks.
            EndHang();
            Do(BootsCount, () => _stopAsked.SetResult(handsOver));
        }
    }

    // What the server command does: it serves until it is told to stop, and exits at once when the node has failed.
    private async Task RunProcessAsync()
    {
        try
        {
            var server = await BrokerServer.OpenAsync(Config, Disk, new NodeLog(World, this, HasCause), Clock);
            Observe(server);
            await TryJoinAsync(server);
            var beside = IsServing ? StartBeside?.Invoke(server, new NodeLog(World, this, HasCause)) : null;
            if (await Task.WhenAny(server.Failed, _stopAsked.Task) == server.Failed)
            {
                throw new IOException(await server.Failed);
            }

            await (beside?.DisposeAsync() ?? default);
            await (await _stopAsked.Task ? server.DisposeAsync().AsTask() : server.AbortAsync());
            After(0, base.Stop);
        }
        catch (IOException failure) when (cluster.Disks is { } disks && !Disk.HasStopped)
        {
            After(0, () => disks.OnProcessFailed(this, failure));
        }
    }

    private async Task TryJoinAsync(BrokerServer server)
    {
        using var givingUp = new CancellationTokenSource();
        var joined = server.JoinUnlessFailedAsync(givingUp.Token);
        if (await Task.WhenAny(joined, _stopAsked.Task) == joined)
        {
            await joined;
            IsServing = !_isStopping;
            World.History.Note($"node {this} serves");
        }
        else
        {
            await givingUp.CancelAsync();
            await joined.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Observe(BrokerServer server)
    {
        Server = server;
        var node = server.Node;
        _directoryId = node.LogDirectories is [var first, ..] ? first.DirectoryId : _directoryId;
        node.Metadata.LeaderChanged += cluster.OnElected;
        node.Metadata.Published += delta =>
        {
            cluster.OnCommitted(delta.After);
            cluster.Mistake.OnMetadata(this);
        };

        // A replica may get its log or its role later than its image.
        node.Replicas.Retried += () => cluster.Mistake.OnMetadata(this);
        if (node.Replication?.Replicator.Context is { } context)
        {
            context.IsrChanges = cluster.Mistake.Meddle(context.IsrChanges);
        }
    }

    private bool HasCause(string error) => Disk.CapacityBytes < long.MaxValue
        || Devices.Dead is not null
        || (HasLostDisk && error.Contains("partition(s) are offline because", StringComparison.Ordinal))
        || (error.Split(" are damaged in ") is [var records, var folder] && HasCutWrite(records, folder))
        || (cluster.Disks?.ExplainsErrors ?? cluster.Tiers?.HadUncleanElection ?? cluster.Plan.HasRot);

    // No broker can tell a write that a crash has cut within its last bytes from damage.
    private bool HasCutWrite(string records, string folder) => Disk.ListFiles(folder)
        .Where(name => Path.GetExtension(name) == ".log")
        .SelectMany(name => Disks.StoredBatch.Split(Disk.ReadAll($"{folder}/{name}")))
        .Any(batch => batch.IsCutShort
            && records.EndsWith($" {batch.Offset} to {batch.NextOffset - 1}", StringComparison.Ordinal));
}
