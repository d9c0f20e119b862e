using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Healing;

/// <summary>
/// Brokers that exchange pulses, in one of four stories: one fault, which must be got round in time; an overloaded
/// cluster, in which nothing may change; planned handovers; or a storm of all faults. At the end all replicas are
/// equal, without an operator.
/// </summary>
internal sealed class HealingHistory
{
    private const int WarmUpMs = 3_000;
    private const int StaysOutMs = 3_000;
    private const int ServedWithinMs = 5_000;
    private const int LastFollowerGraceMs = 5_000;
    private const int HandoversCount = 6;

    // The manual's 0.8 s, and the time that the last record before the fault may take to reach a follower's disk.
    private const int LoneAcksMsMax = 800 + 50;

    private static readonly Story[] Stories = [Story.OneFault, Story.Overload, Story.Storm, Story.Storm, Story.Planned];

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly Story _story;

    private HealingHistory(int seed, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _story = Stories[seed % Stories.Length];
        _cluster = new BrokerCluster(seed, _world, DrawPlan, BrokerMistake.None);
        foreach (var broker in _cluster.Brokers)
        {
            broker.Ended += () => broker.Disk.CapacityBytes = long.MaxValue;
        }
    }

    private IEnumerable<PartitionImage> Partitions =>
        _cluster.Image.FindTopic(BrokerCluster.Topic)!.Partitions.ToArray();

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => new HealingHistory(seed, tell).Run());

    private BrokerPlan DrawPlan(SimulatedWorld world)
    {
        var plan = BrokerPlan.Draw(world).Vary(world).VaryDevices(world) with { HasDefaultTimeouts = true };
        if (_story == Story.OneFault)
        {
            // The others must be enough to go on.
            var replicasCount = Math.Max(2, plan.ReplicasCount);
            var insyncMin = Math.Min(plan.InsyncReplicasMin, replicasCount - 1);
            plan = plan with { ReplicasCount = replicasCount, InsyncReplicasMin = insyncMin };
        }

        return _story == Story.Storm ? plan : plan with { SyncMsMax = world.Pick([1, 5, 20]), ProduceMsMax = 100 };
    }

    private void Run()
    {
        if (_story == Story.Storm)
        {
            _cluster.Run([.. Faults().Select(fault => (Action)(() => Strike(fault, AnyBroker()))), Cure, Cure], Cure);
            return;
        }

        _cluster.SetUp();
        _world.Wait(WarmUpMs);
        foreach (var index in Enumerable.Range(0, _cluster.Plan.PartitionsCount))
        {
            _cluster.CheckOf(BrokerCluster.Topic, index).LoneAcksMsMax = _story == Story.OneFault ? LoneAcksMsMax : 0;
        }

        Action story = _story switch
        {
            Story.OneFault => GetRoundOneFault,
            Story.Overload => Overload,
            _ => HandOver,
        };
        story();
        Cure();
        _cluster.Settle();
    }

    private Fault[] Faults() =>
    [
        new("is silent", 1_600, broker => Others(broker).ForEach(other => CutBoth(broker, other))),
        new("stands still", 1_600, broker => broker.Pause(13_000)),
        new("is not heard", 1_600, broker => Others(broker).ForEach(other => Cut(broker, other))),
        new("hears nobody", 2_500, broker => Others(broker).ForEach(other => Cut(other, broker))),
        new("has its port cut", 2_500, broker => _cluster.Network.ClosePort(broker.Id)),
        new("is cut from broker 1", 2_500, broker => CutBoth(broker, _cluster.Brokers[0])),
        new("has a full disk", 1_500, broker => broker.Disk.CapacityBytes = broker.Disk.UsedBytes())
        {
            // Logs that gather have reserved their space ahead.
            MayBeHarmless = _cluster.Plan is { IsSynced: true, AppendBufferBytes: > 0 },
        },
        SlowDisk("has a disk that hangs", 2_500, () => 15_000),
        SlowDisk("takes seconds for a sync", 2_500, () => _world.Random.Next(1_500, 4_000)),
        SlowDisk("is slower than the others", 7_000, () => _world.Random.Next(250, 900)),
        .. _cluster.Plan.HasJournalVolume ? HangingDevice(NodeDevices.JournalRoot) : [],
        .. _cluster.Plan.HasTwoDirectories ? HangingDevice(NodeMachine.SecondRoot) : [],
        .. _story == Story.OneFault ? DeviceHang.DevicesOf(_cluster.Plan).Select(HangingCall) : [],
    ];

    // In a storm the operator makes calls hang.
    private Fault HangingCall(string path) =>
        new($"has a device under {path} whose next call hangs", 2_500, broker => new DeviceHang(path).Strike(broker))
        {
            MayBeHarmless = !_cluster.Plan.IsSynced && path == NodeDevices.JournalRoot,
            Directory = path == NodeDevices.JournalRoot ? null : path,
        };

    // As often as the faults of the whole disk, and got round as quickly as one that hangs.
    private IEnumerable<Fault> HangingDevice(string path) => Enumerable.Repeat(
        new Fault($"has a device under {path} that hangs", 2_500, broker => broker.Devices.SlowDown(path, 15_000))
        {
            MayBeHarmless = !_cluster.Plan.IsSynced,
            Directory = path == NodeDevices.JournalRoot ? null : path,
        },
        3);

    private Fault SlowDisk(string what, int withinMs, Func<int> drawSyncMs) =>
        new(what, withinMs, broker => broker.SlowSyncMs = drawSyncMs()) { MayBeHarmless = !_cluster.Plan.IsSynced };

    private void GetRoundOneFault()
    {
        var fault = _world.Pick(Faults());
        var isPartial = fault.What.EndsWith("broker 1", StringComparison.Ordinal);
        var victim = _cluster.Brokers[_world.Random.Next(isPartial ? 1 : 0, _cluster.Plan.ReplicasCount)];
        Strike(fault, victim);

        // Of two that do not reach each other the active controller stays, since the other gets no metadata.
        victim = isPartial && victim == _cluster.ActiveController ? _cluster.Brokers[0] : victim;
        _world.Wait(fault.WithinMs + (_cluster.Plan.ReplicasCount == 2 ? LastFollowerGraceMs : 0));
        CheckWithout(victim, fault);

        var before = _cluster.AcknowledgedCounts;
        _world.Wait(StaysOutMs);
        CheckWithout(victim, fault);
        _world.RunUntil(_world.NowMs + ServedWithinMs, AreAllServed);
        if (!AreAllServed())
        {
            throw new SimulationFailure($"a producer is not served while broker {victim.Id} {fault.What}");
        }

        bool AreAllServed() => before.Zip(_cluster.AcknowledgedCounts).All(counts => counts.Second > counts.First);
    }

    private void CheckWithout(NodeMachine victim, Fault fault)
    {
        foreach (var partition in Partitions.Where(one => !fault.MayBeHarmless || one.Isr.Length < one.Replicas.Length))
        {
            var isSpared = fault.Directory is { } path && partition.DirectoryOf(victim.Id)
                != victim.Node!.LogDirectories.Single(one => one.DirectoryPath == path).DirectoryId;
            if ((partition.Leader == victim.Id && !isSpared) || !partition.Isr.Order().SequenceEqual(
                partition.Replicas.Where(id => id != victim.Id || isSpared).Order()))
            {
                throw new SimulationFailure(
                    $"broker {victim.Id} alone was to step back; a partition is {BrokerCluster.Describe(partition)}");
            }
        }
    }

    // Processes stand still for up to 0.7 s each, or all together for seconds, and all disks are slow together.
    private void Overload()
    {
        var before = Partitions.ToList();
        for (var round = 0; round < 15; round++)
        {
            var syncMs = _world.Pick([0, 0, 300, 2_500]);
            foreach (var broker in _cluster.Brokers)
            {
                broker.SlowSyncMs = _world.Random.Next(syncMs / 2, syncMs + 1);
            }

            var togetherMs = _world.Happens(0.15) ? _world.Random.Next(3_000) : 0;
            foreach (var machine in _cluster.Nodes.Where(_ => togetherMs > 0 || _world.Happens(0.4)))
            {
                machine.Pause(togetherMs + _world.Random.Next(700));
            }

            _world.Wait(togetherMs + 1_000 + syncMs);
        }

        if (Partitions.Zip(before).FirstOrDefault(pair => pair.First.PartitionEpoch != pair.Second.PartitionEpoch).First
            is { } changed)
        {
            throw new SimulationFailure($"all were slow alike, and a partition is {BrokerCluster.Describe(changed)}");
        }
    }

    // Each step waits for health, as in a rolling restart.
    private void HandOver()
    {
        var deeds = new BrokerOperator(_world, _cluster).PlannedDeeds;
        for (var step = 0; step < HandoversCount; step++)
        {
            _world.Pick(deeds)();
            _world.Wait(_world.Random.Next(500, 1_500));
            _cluster.RunUntilNothingLacks(_cluster.FindComplaint);
        }
    }

    private void Strike(Fault fault, NodeMachine broker)
    {
        if (broker.IsServing)
        {
            _world.History.Note($"broker {broker.Id} {fault.What}");
            fault.Strike(broker);
        }
    }

    private void Cure()
    {
        _world.History.Note($"all disks and the network are well again");
        _cluster.Network.Heal();
        foreach (var broker in _cluster.Brokers)
        {
            (broker.SlowSyncMs, broker.Disk.CapacityBytes) = (0, long.MaxValue);
            broker.Devices.SpeedUp();
            broker.EndHang();
        }
    }

    private NodeMachine AnyBroker() => _world.Pick(_cluster.Brokers);

    private List<SimulatedMachine> Others(SimulatedMachine machine) =>
        [.. _cluster.Nodes.Where(other => other != machine)];

    private void Cut(SimulatedMachine from, SimulatedMachine to) => _cluster.Network.Cut(from.Id, to.Id);

    private void CutBoth(SimulatedMachine one, SimulatedMachine other)
    {
        Cut(one, other);
        Cut(other, one);
    }

    private enum Story
    {
        OneFault,
        Overload,
        Storm,
        Planned,
    }

    /// <summary>Something that happens to a broker, and how soon it has to step back.</summary>
    private sealed record Fault(string What, int WithinMs, Action<NodeMachine> Strike)
    {
        /// <summary>Whether writes may not meet it. The broker may then stay, as long as they are served.</summary>
        public bool MayBeHarmless { get; init; }

        /// <summary>The only log directory whose replicas step back; null for all.</summary>
        public string? Directory { get; init; }
    }
}
