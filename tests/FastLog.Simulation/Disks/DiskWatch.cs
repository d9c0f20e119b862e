using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Disks;

/// <summary>Sees all that brokers do to their disks, and knows which disk is bad and when it is whole again.</summary>
internal sealed class DiskWatch
{
    private const int RestartMsMax = 2_000;
    private const int HealthLookMs = 50;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly List<string> _story = [];
    private readonly Dictionary<(int BrokerId, int Partition), long> _garbledUntilMs = [];
    private SimulatedFileSystem? _undamaged;

    public DiskWatch(SimulatedWorld world, BrokerCluster cluster)
    {
        (_world, _cluster) = (world, cluster);
        Partitions = [.. Enumerable.Range(0, cluster.Plan.PartitionsCount)
            .Select(index => new PartitionCopies(world, cluster, index))];
        Vandal = new DiskVandal(world, Partitions);
        foreach (var broker in cluster.Brokers)
        {
            broker.Disk.Fault = (call, path) => OnStep(broker, call, path);
            broker.Ended += () => OnEnded(broker);
        }

        WatchHealth();
    }

    public PartitionCopies[] Partitions { get; }

    public DiskVandal Vandal { get; }

    /// <summary>The damage from which a disk has not recovered yet; null while all are whole.</summary>
    public Damage? Damage { get; private set; }

    /// <summary>All damage so far, the newest first.</summary>
    public string Story => _story.Count == 0 ? "no disk was damaged" : string.Join("; before that ", _story);

    /// <summary>Whether segments were changed under a running broker, which sends unchecked what it has just
    /// written or checked.</summary>
    public bool IsGarbled(int brokerId, int partition) =>
        Damage is { IsInJournal: false } && IsUnderDamage(brokerId, partition);

    /// <summary>Whether that held at any time since: an answer may arrive after its broker has ended.</summary>
    public bool WasGarbledSince(long timeMs, int brokerId, int partition) =>
        IsGarbled(brokerId, partition) || _garbledUntilMs.GetValueOrDefault((brokerId, partition), -1) >= timeMs;

    /// <summary>Whether segments or the journal were changed under a running broker.</summary>
    public bool IsUnderDamage(int brokerId, int partition) =>
        Damage is { IsUnderProcess: true } damage
        && damage.Broker.Id == brokerId
        && damage.Hit.Contains(Partitions[partition]);

    /// <summary>Whether brokers have a reason to log errors.</summary>
    public bool ExplainsErrors => _story.Count > 0 || !_cluster.Plan.IsSynced;

    /// <summary>A broker has done something.</summary>
    public void Look(NodeMachine broker)
    {
        foreach (var partition in Partitions)
        {
            partition.Look(broker);
        }
    }

    /// <summary>The metadata has changed.</summary>
    public void OnMetadata() => Array.ForEach(Partitions, partition => partition.OnMetadata());

    /// <summary>A broker is about to open its directory.</summary>
    public void OnStarting(NodeMachine broker) =>
        Array.ForEach(Partitions, partition => partition.OnStarting(broker));

    /// <summary>The power has failed under a broker whose topic is not synced.</summary>
    public void OnMemoryLost(NodeMachine broker) =>
        Array.ForEach(Partitions, partition => partition.OnMemoryLost(broker));

    /// <summary>Damages a disk.</summary>
    /// <param name="broker">Whose.</param>
    /// <param name="strike">Does it, or returns null.</param>
    /// <param name="circumstances">What else goes on.</param>
    public void Strike(NodeMachine broker, Func<NodeMachine, Damage?> strike, string circumstances)
    {
        _undamaged = broker.Disk.Copy(NodeMachine.Root, isSyncedOnly: true);
        if (strike(broker) is not { } damage)
        {
            return;
        }

        var states = Partitions.Where(partition => partition.Image.HasReplica(broker.Id)).Select(partition =>
            $"{partition.Folder.Name} committed to {partition.CommittedEnd}, led by {partition.Image.Leader}, "
            + $"in sync {string.Join(' ', partition.Image.Isr)}");
        Damage = damage;
        _story.Insert(0, $"[{damage.Kind}] on broker {broker.Id} at {_world.Passed}, {circumstances} "
            + $"({damage.Detail}; {string.Join("; ", states)})");
        _world.History.Note($"DAMAGE {_story[0]}");
        Array.ForEach(Partitions, partition => partition.OnStruck(broker, _undamaged));
        foreach (var partition in damage.Hit)
        {
            partition.OnDamaged(damage, _undamaged);
        }
    }

    /// <summary>A broker's process ends over its directory, and is started again. If it has refused to start, the
    /// operator first writes the small file again that the refusal names.</summary>
    public void OnProcessFailed(NodeMachine broker, Exception cause)
    {
        if (Damage is not { } damage || damage.Broker != broker)
        {
            throw _world.Fail($"broker {broker.Id} ends over a healthy disk: {cause}");
        }

        _world.History.Note($"broker {broker.Id} ends: {cause.Message}");
        var isRefused = !damage.IsUnderProcess;
        broker.Kill();
        if (isRefused)
        {
            var path = _undamaged!.ListFiles(NodeMachine.Root).Select(name => $"{NodeMachine.Root}/{name}")
                .FirstOrDefault(path => !damage.IsInJournal && cause.Message.Contains(path, StringComparison.Ordinal))
                ?? (cause is LogDirectoryException ? $"{NodeMachine.Root}/{DiskVandal.Identity}" : null)
                ?? throw _world.Fail($"broker {broker.Id} does not start, and names no file to put right: {cause}");
            _world.History.Note($"the operator writes {path} again");
            broker.Disk.WriteAll(path, _undamaged.ReadAll(path));
        }

        _world.After(_world.Random.Next(RestartMsMax), broker.Start);
    }

    /// <summary>Forgets the damage once its broker was started anew, is in sync, and has all that is
    /// committed.</summary>
    public void LookForRecovery()
    {
        if (Damage is not { IsUnderProcess: false, Broker: { IsServing: true } broker }
            || Damage.Flipped?.IsOn(broker.Disk) == true
            || !Partitions.All(partition => IsWhole(broker, partition)))
        {
            return;
        }

        _world.History.Note($"the disk of broker {broker.Id} is whole again");
        Damage = null;
        foreach (var partition in Partitions)
        {
            partition.Replicas[broker.Id - 1].TornFrom = long.MaxValue;
        }
    }

    // A leader may still count on what the run before had reported, until this run has taken part in a commit.
    private static bool IsWhole(NodeMachine broker, PartitionCopies partition) =>
        !partition.Image.HasReplica(broker.Id)
        || (partition.Image.Isr.Contains(broker.Id)
            && partition.Replicas[broker.Id - 1].FirstWrittenOffset < partition.CommittedEnd
            && partition.FindLacking(partition.Replicas[broker.Id - 1].Held) is null);

    private void WatchHealth() => _world.After(HealthLookMs, () =>
    {
        if (Array.Exists(Partitions, partition => partition.HasLoss) && _cluster.FindComplaint() is null)
        {
            Array.ForEach(Partitions, partition => partition.OnHealthy());
        }

        WatchHealth();
    });

    private void OnEnded(NodeMachine broker)
    {
        if (Damage is { IsInJournal: false } damage && damage.Broker == broker && damage.Boot == broker.BootsCount
            && damage.WasUnderProcess)
        {
            foreach (var partition in damage.Hit)
            {
                _garbledUntilMs[(broker.Id, partition.Index)] = _world.NowMs;
            }
        }

        foreach (var partition in Partitions)
        {
            var replica = partition.Replicas[broker.Id - 1];
            (replica.IsToBeRead, replica.FirstWrittenOffset) = (true, long.MaxValue);
        }
    }

    private int OnStep(NodeMachine broker, string call, string path)
    {
        if (call is "ftruncate" or "unlink" or "rename" or "rmdir"
            && Array.Find(Partitions, one => one.Folder.IsSegment(path) || one.Folder.Path == path) is { } partition)
        {
            partition.Replicas[broker.Id - 1].IsToBeRead = true;
        }

        return 0;
    }
}
