using FastLog.Cluster.Health;
using FastLog.Cluster.Node;
using FastLog.Cluster.Node.Lifecycle;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using FastLog.Replication.Tiering;
using FastLog.Simulation.Controllers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Tiering;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// A machine with one broker, made of the parts that production brokers are made of: membership, metadata, log
/// directory, replicas, and what replicates them. What differs is the disk, the network, the clock, and who calls.
/// </summary>
internal sealed class BrokerMachine(SimulatedWorld world, BrokerCluster cluster, int id) : SimulatedMachine(world, id)
{
    public const string Root = "/data";
    public const string GatheredNote = "dies with committed records that are gathered and not in their segment";

    private const int MetadataWaitMsMax = 1_000;
    private const int MaintenanceMs = 1_000;
    private const int RestartMsMax = 3_000;

    private LogDirectory? _directory;
    private MetadataPublisher? _metadata;
    private BrokerMembership? _membership;
    private ControllerWire? _controllers;
    private BrokerService? _service;
    private Replicator? _replicator;
    private ReplicaRepairs? _repairs;
    private Scrubber? _scrubber;
    private Guid _incarnationId;
    private Guid _directoryId;
    private bool _isSyncPlanned;
    private long _syncPlannedMs;

    /// <summary>What is kept on this machine; null while it is down.</summary>
    public ReplicaRegistry? Replicas { get; private set; }

    /// <summary>Its tiered storage; null while it is down, and where no topic is tiered.</summary>
    public TieredStorage? Tiering { get; private set; }

    /// <summary>The metadata as far as this broker has read it.</summary>
    public MetadataImage Image => _metadata?.Current ?? MetadataImage.Empty(BrokerCluster.ClusterId);

    /// <summary>Whether clients are sent here.</summary>
    public bool IsServing { get; private set; }

    /// <summary>The epoch of this run, also after its end; -1 before the first.</summary>
    public long LastEpoch { get; private set; } = -1;

    /// <summary>How much longer than usual a sync takes, that of its metadata too.</summary>
    public int SlowSyncMs { get; set; }

    /// <summary>For how long the running commit has lasted; 0 when there is none.</summary>
    public long CommitMs => _isSyncPlanned ? World.NowMs - _syncPlannedMs : 0;

    /// <summary>A client or another broker asks something.</summary>
    /// <param name="request">The request, in Kafka's words.</param>
    /// <param name="answer">Takes the answer; null when nobody listens here.</param>
    public void OnAsked(IRequest request, Action<IResponse?> answer)
    {
        if (_service is { } service)
        {
            service.Answer(request, answer);
        }
        else
        {
            answer(null);
        }
    }

    /// <summary>What production judges the health of a serving broker by.</summary>
    public NodeFacts ReadFacts() =>
        new NodeFacts(Id, cluster.Journal.Leader.LeaderId, [new(Root, !_directory!.IsOffline)], new(0, int.MaxValue))
        {
            IsBroker = true,
        }.WithReplicas(Image, Replicas!, _scrubber);

    /// <summary>What <c>cluster skip-damage</c> asks of a leader.</summary>
    public void SkipDamage(TopicPartition partition, long firstOffset, long endOffset)
    {
        if (!_replicator!.TryAcceptLoss(partition, new LostOffsets(firstOffset, endOffset)))
        {
            _repairs!.Skip(partition, firstOffset, endOffset);
        }
    }

    /// <summary>The broker hands over what it leads, stops then, and is started again.</summary>
    public void Leave() => Begin(async () =>
    {
        if (_membership is not { } membership)
        {
            return;
        }

        World.History.Note($"broker {Id} wants to stop");
        var boot = BootsCount;
        await (_replicator?.HandOverAsync() ?? Task.CompletedTask);
        membership.Want((rules, nowMs) => rules.Leave(nowMs, timeoutMs: 5_000));
        await membership.WaitForAsync(rules => rules.HasEnded);
        World.After(0, () =>
        {
            if (boot == BootsCount)
            {
                Stop();
                World.After(World.Random.Next(RestartMsMax), Start);
            }
        });
    });

    protected override void OnStart()
    {
        var loggers = new MachineLoggers(World, this)
        {
            Reader = RepairParts.LogReaderOf(World, cluster, this) ?? cluster.Pulses?.LogReaderOf(this),
        };
        var background = new MachineWork(World, this) { TellsEnd = cluster.Tiers is not null };
        _incarnationId = World.NewId();
        cluster.Disks?.OnStarting(this);
        cluster.Mistake.BeforeStart(this);
        try
        {
            _directory = OpenDirectory(loggers);
        }
        catch (IOException refusal) when (cluster.Disks is { } disks)
        {
            disks.OnProcessFailed(this, refusal);
            return;
        }

        var store = new ReplicaStore([_directory], areAllOpen: true, 1, Clock, loggers.For<ReplicaStore>());
        var replicas = new ReplicaRegistry(Id, store, TopicSettingsCache.Find, loggers.For<ReplicaRegistry>());
        Replicas = replicas;
        _metadata = new MetadataPublisher(BrokerCluster.ClusterId, replicas.Apply) { Background = background };
        _controllers = new ControllerWire(World, cluster, this);
        var isrChanges = new AlterPartitionSender(
            Id, Epoch, _controllers, Clock, loggers.For<AlterPartitionSender>(), background);
        var context = new ReplicationContext(
            Id,
            Epoch,
            () => cluster.Plan.Replication,
            replicas.StandingOf,
            cluster.Mistake.Meddle(isrChanges),
            Clock,
            background);
        var fetchers = new ReplicaFetchers(context, new LeaderWire(cluster, this), loggers.For<ReplicaFetchers>());
        var replicator = new Replicator(context, replicas, fetchers, loggers.For<Replicator>());
        Tiering = TieringParts.Create(World, cluster, this, context, _metadata, loggers);
        _membership = NewMembership(loggers, background);
        cluster.Pulses?.Start(this, _incarnationId, () => Image, replicator: replicator, directory: _directory);
        Begin(FollowMetadataAsync);
        Begin(() => JoinAsync(replicator, loggers, background));

        long Epoch() => replicas.StandingOf(Id).Epoch;
    }

    protected override void OnDone()
    {
        cluster.Disks?.Look(this);
        cluster.Tiers?.Look(this);
        if (_directory?.Failure is { } failure && cluster.Disks is { } disks)
        {
            // As DirectoryWatch has it: a node ends with its last directory.
            disks.OnProcessFailed(this, failure);
        }

        if (!_isSyncPlanned && _directory is { IsFlusherWanted: true })
        {
            _isSyncPlanned = true;
            _syncPlannedMs = World.NowMs;
            After(World.Random.Next(cluster.Plan.SyncMsMax + 1) + SlowSyncMs, Sync);
        }
    }

    protected override void OnStop()
    {
        if (_directory is not { } directory || Replicas is not { } replicas)
        {
            return;
        }

        // Logs are closed in an order that another process would not repeat, so the power does not fail just then.
        Disk.StepsToCrash = -1;
        directory.RunFlusher();
        cluster.Disks?.Look(this);
        if (IsServing)
        {
            CheckpointHighWatermarks();
        }

        replicas.Close();
        directory.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    protected override void OnPowerLost()
    {
        if (cluster.Plan.IsSynced)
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
        if (Replicas?.Replicas.Any(replica => replica.HighWatermark == replica.Log.LogEndOffset
            && replica.Log.CurrentSegments is [.., { Log.WrittenEnd: < long.MaxValue }]) == true)
        {
            World.History.Note($"broker {Id} {GatheredNote}");
        }

        LastEpoch = Math.Max(LastEpoch, _membership?.Epoch ?? -1);
        (_directory, _metadata, _membership, _controllers, _service, Replicas) = (null, null, null, null, null, null);
        (_replicator, _repairs, _scrubber, Tiering) = (null, null, null, null);
        _isSyncPlanned = IsServing = false;
    }

    private LogDirectory OpenDirectory(MachineLoggers loggers)
    {
        var options = new LogDirectoryOptions
        {
            ClusterId = BrokerCluster.ClusterId,
            NodeId = Id,
            NewDirectoryId = cluster.Mistake.DirectoryIdOfEmptied(_directoryId) ?? World.NewId(),
            CommitJournalBytes = cluster.Plan.CommitJournalBytes,
            SpaceReserveBytes = cluster.Plan.HasPulses ? 64 * 1024 : 0,
            AppendBufferBytes = cluster.Plan.AppendBufferBytes,
            BusyAppendsMin = 3,
            UnreadMsMin = 200,
        };
        var directory = LogDirectory.OpenWith(
            Root, options, Disk, Clock, loggers.For<LogDirectory>(), startsFlusher: false);
        _directoryId = directory.DirectoryId;
        return directory;
    }

    private BrokerMembership NewMembership(MachineLoggers loggers, BackgroundWork background)
    {
        var times = new LifecycleOptions
        {
            HeartbeatIntervalMs = BrokerPlan.SessionTimeoutMs / 4,
            SessionTimeoutMs = BrokerPlan.SessionTimeoutMs,
            RegistrationTimeoutMs = int.MaxValue,
            PreviousEpoch = cluster.Mistake.PreviousEpoch(this, _directory!.PreviousBrokerEpoch),
        };
        return new BrokerMembership(
            times, _controllers!, Describe, Look, Clock, loggers.For<BrokerMembership>(), background);
    }

    private async Task JoinAsync(Replicator replicator, MachineLoggers loggers, BackgroundWork background)
    {
        try
        {
            await BecomePartAsync(replicator, loggers, background);
        }
        catch (IOException refusal)
            when (refusal is DiskException or CheckpointFormatException or LogCorruptException
                && cluster.Disks is { } disks)
        {
            disks.OnProcessFailed(this, refusal);
        }
        catch (IOException)
        {
            // It was to stop before it served anybody.
        }
    }

    // As BrokerRole does it.
    private async Task BecomePartAsync(Replicator replicator, MachineLoggers loggers, BackgroundWork background)
    {
        var (membership, directory, replicas) = (_membership!, _directory!, Replicas!);
        membership.Start();
        await membership.WaitForAsync(rules => rules.IsCaughtUp);
        directory.BrokerEpoch = membership.Epoch;
        replicas.Open(() => Image);
        var reporter = new DirectoryReporter(
            _controllers!,
            _metadata!,
            Id,
            () => membership.Epoch,
            replicas.DirectoryOf,
            loggers.For<LogDirectory>(),
            background);
        replicas.LostOrRepaired += reporter.Look;
        await reporter.StartAsync(CancellationToken.None);
        _replicator = replicator;
        replicator.Context.ReportsChanged += () => membership.Want((rules, nowMs) => rules.HurryUp(nowMs));
        _service = new BrokerService(World, cluster, this, replicas);
        OnMetadata();
        membership.Want((rules, nowMs) => rules.BeReady(nowMs));
        await membership.WaitForAsync(rules => rules.IsServing);
        if (replicas.Replicas.Any(replica => replica.LostEndOffset >= 0))
        {
            CheckpointHighWatermarks();
        }

        IsServing = true;
        World.History.Note($"broker {Id} serves in epoch {membership.Epoch}");
        (_repairs, _scrubber) = RepairParts.Start(cluster, this, replicator.Context, loggers);
        TieringParts.Start(World, cluster, this, loggers);
        PlanCheckpoint();
        PlanMaintenance();
    }

    private async Task FollowMetadataAsync()
    {
        var metadata = _metadata!;
        var isCaughtUp = false;
        var position = 0;
        while (true)
        {
            var (controller, from) = (cluster.AnyController(), position);
            var news = await cluster.Network.CallAsync<MetadataNews>(
                this, controller, MetadataWaitMsMax, answer => controller.Fetch(from, answer));
            if (news is null)
            {
                await PauseAsync(World.Random.Next(20, 100));
                continue;
            }

            if (SlowSyncMs > 0)
            {
                await PauseAsync(SlowSyncMs);
            }

            foreach (var batch in news.Batches)
            {
                metadata.OnCommitted(batch);
            }

            position += news.Batches.Count;
            if (!isCaughtUp)
            {
                isCaughtUp = true;
                metadata.OnCaughtUp();
            }

            OnMetadata();
        }
    }

    private void OnMetadata()
    {
        if (_service is not null)
        {
            _service.OnMetadata();
            cluster.Mistake.OnMetadata(this);
        }
    }

    private void Sync()
    {
        _isSyncPlanned = false;
        _directory!.RunFlusher();
        _directory.RunCatchUp();
    }

    private void PlanCheckpoint() => After(World.Random.Next(cluster.Plan.CheckpointMsMax), () =>
    {
        CheckpointHighWatermarks();
        if (cluster.Plan.CheckpointsRecoveryPoints)
        {
            _directory!.CheckpointRecoveryPoints();
        }

        PlanCheckpoint();
    });

    private void CheckpointHighWatermarks() => _directory!.CheckpointHighWatermarks(
        Replicas!.Replicas.Select(replica => KeyValuePair.Create(replica.Log.Partition, replica.HighWatermark)));

    private void PlanMaintenance() => After(MaintenanceMs, () =>
    {
        Replicas!.GiveUpDamaged();
        _directory!.WriteBehind();
        PlanMaintenance();
    });

    private BrokerHeartbeatRequest Look()
    {
        var request = new BrokerHeartbeatRequest { BrokerId = Id, CurrentMetadataOffset = Image.LastOffset };
        _replicator?.AddReports(request);
        return request;
    }

    private BrokerRegistrationRequest Describe()
    {
        var request = new BrokerRegistrationRequest
        {
            BrokerId = Id,
            ClusterId = BrokerCluster.ClusterId,
            IncarnationId = _incarnationId,
        };
        request.LogDirs.Add(_directory!.DirectoryId);
        var listener = request.Listeners.Add();
        (listener.Name, listener.Host, listener.Port) = ("PLAINTEXT", $"broker-{Id}", 9092);
        var features = FeatureLevels.Supported.Concat([FeatureLevels.ReplicaReports, FeatureLevels.Handovers]);
        features = Tiering is null ? features : features.Append(FeatureLevels.RemoteStore);
        foreach (var supported in cluster.Plan.HasPulses ? features.Append(FeatureLevels.Pulses) : features)
        {
            var feature = request.Features.Add();
            (feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion) =
                (supported.Name, supported.MinLevel, supported.MaxLevel);
        }

        return request;
    }
}
