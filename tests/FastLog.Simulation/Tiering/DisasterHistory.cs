using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;

namespace FastLog.Simulation.Tiering;

/// <summary>What an operator does with a tiered cluster that was lost.</summary>
internal enum Recovery
{
    /// <summary>The controllers come back from an older copy, and the brokers keep their logs.</summary>
    ControllersFromCopy,

    /// <summary>All nodes come back from an older copy.</summary>
    NodesFromCopy,

    /// <summary>New nodes restore it from the store, and then the old ones start again.</summary>
    Restore,

    /// <summary>The same with a planted mistake: the restore leaves no mark in the store.</summary>
    RestoreWithoutMark,
}

/// <summary>
/// One history of two clusters on one store: the first is lost, and the second must serve all that it had uploaded,
/// give none of those offsets out again, and delete no last copy.
/// </summary>
internal sealed class DisasterHistory
{
    // Keeps the second cluster's producers and their records apart from the first one's.
    private const int ClientIdMargin = 1_000;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _old;
    private readonly BrokerCluster _new;

    private DisasterHistory(int seed, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _old = new BrokerCluster(seed, _world, DrawPlan, BrokerMistake.None);
        _new = new BrokerCluster(seed, _world, _ => _old.Plan, BrokerMistake.None);
        _old.Tiers = new TierWatch(_world, _old);
    }

    private SimulatedStore Store => _old.Tiers!.Store;

    private IEnumerable<int> Partitions => Enumerable.Range(0, _old.Plan.PartitionsCount);

    /// <summary>Runs one history and tells what failed in it; null when nothing did. Seeds take the sound recoveries
    /// in turn.</summary>
    public static string? FindFailure(int seed, Action<string>? tell = null, Recovery? recovery = null) =>
        HistoryRuns.FindFailure(() =>
            new DisasterHistory(seed, tell).Run(recovery ?? (Recovery)(seed % (int)Recovery.RestoreWithoutMark)));

    private static BrokerPlan DrawPlan(SimulatedWorld world)
    {
        var plan = TieredHistory.DrawPlan(world);
        var tiering = plan.Tiering! with { Switches = false, DeletesTopic = false };
        return plan with { NoiseMs = 5_000, Tiering = tiering with { UncleanElections = UncleanElections.Never } };
    }

    private static List<SimulatedMachine> MachinesOf(BrokerCluster cluster) =>
        [.. cluster.Nodes];

    private void Run(Recovery recovery)
    {
        ClusterCopy? backup = null;
        _old.SetUp();
        new BrokerOperator(_world, _old).Watch();
        _world.After(_world.Random.Next(_old.Plan.NoiseMs), () => backup = new ClusterCopy(_old));
        RunNoise(_old);
        _old.RunUntilNothingLacks(() => backup!.IsOutdated() ? null : "nothing more is uploaded");
        _world.Wait(_world.Random.Next(_old.Plan.NoiseMs));
        if (recovery == Recovery.ControllersFromCopy)
        {
            // The old metadata may name any replica as the leader, which is a loss for untiered topics too.
            Settle(_old);
            recovery = _old.Brokers.SelectMany(broker => broker.Replicas!.Replicas).Any(EndsWithLoneBatch)
                ? Recovery.NodesFromCopy
                : recovery;
        }

        _world.History.Note($"the cluster is lost: {recovery}");
        MachinesOf(_old).ForEach(machine => machine.IsKeptDown = true);
        MachinesOf(_old).ForEach(machine => machine.Kill());
        _world.Wait(TieringPlan.LateMsMax);
        Store.Names.Where(name => name.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal) && _world.Happens(0.1))
            .ToList().ForEach(Store.Lose);
        if (recovery < Recovery.Restore)
        {
            backup!.PutMetadataInto(_new);
            (recovery == Recovery.NodesFromCopy ? backup : new ClusterCopy(_old)).PutDisksInto(_new);
            _new.OnCommitted(backup.Image);
        }
        else
        {
            _new.Nodes.ToList().ForEach(node => node.Format());
        }

        _new.Tiers = new TierWatch(_world, _new, Store);
        _new.Tiers.Succeed(_old.Tiers!);
        Start(_new);
        new BrokerOperator(_world, _new).Watch();
        if (recovery >= Recovery.Restore)
        {
            Restore(leavesMark: recovery == Recovery.Restore);
            Start(_old);
        }

        Serve();
        RunNoise(_new);
        Settle(_new);
        _world.Wait(TieringPlan.LateMsMax);
        _new.RunUntilNothingLacks(_new.Tiers.FindLeak);
        _new.Tiers.CheckReplicas();
        _new.RunUntilNothingLacks(() =>
            _old.Brokers.Any(broker => broker.Tiering is { Ownership.Refusal: null })
                ? "a broker of the old cluster does not say that it was replaced"
                : _new.Brokers.Select(broker => broker.Tiering?.Ownership.Refusal).Max());
    }

    // A single batch of a later epoch than the metadata's cannot be told from a flipped bit, and needs an operator.
    private static bool EndsWithLoneBatch(Replica replica)
    {
        var log = replica.Log;
        var first = log.EpochEntries().LastOrDefault(entry => entry.StartOffset < log.LogEndOffset).StartOffset;
        using var batches = log.ReadBatches(Math.Max(first, log.LogStartOffset), log.LogEndOffset);
        return batches.MoveNext() && !batches.MoveNext();
    }

    private void Start(BrokerCluster cluster)
    {
        _world.History.Note($"the {(cluster == _old ? "old" : "new")} cluster starts");
        MachinesOf(cluster).ForEach(machine => machine.IsKeptDown = false);
        MachinesOf(cluster).ForEach(machine => machine.Start());
    }

    // Replicas stay where they are: older metadata would look for them on the wrong disks.
    private void RunNoise(BrokerCluster cluster)
    {
        var misfortune = cluster.NewMisfortune();
        var operations = new TieringOperator(_world, cluster);
        misfortune.Begin();
        operations.Begin();
        _world.Wait(cluster.Plan.NoiseMs);
        operations.End();
        misfortune.End();
        MachinesOf(cluster).ForEach(machine => machine.ClockErrorMs = 0);
    }

    private void Settle(BrokerCluster cluster)
    {
        Partitions.ToList().ForEach(index => cluster.CheckOf(BrokerCluster.Topic, index));
        cluster.IsEnding = true;
        cluster.RunUntilNothingLacks(cluster.FindDifference);
    }

    // The clients are there before the leaders, so they ask while nothing is adopted yet.
    private void Serve()
    {
        List<IdempotentProducer> producers = [];
        foreach (var index in Partitions)
        {
            _new.AddClient((world, id) => new HistoryReader(world, _new, id, index, restartChance: 0.1)).Start();
            producers.Add(_new.AddClient((world, id) =>
                new IdempotentProducer(world, _new, id + ClientIdMargin, BrokerCluster.Topic, index, isAcksAll: true)));
            producers[^1].Start();
        }

        _new.RunUntilNothingLacks(
            () => producers.TrueForAll(one => one.AcknowledgedCount > 0) ? null : "the new cluster takes no writes");
    }

    private void Restore(bool leavesMark)
    {
        _new.RunUntilNothingLacks(() => _new.Brokers.All(broker => broker.IsServing) ? null : "not all brokers serve");
        var (machine, image) = (_new.ActiveController!, _old.Image);
        var topic = image.FindTopic(BrokerCluster.Topic)!;
        machine.Begin(async () =>
        {
            using var store = new StoreWire(_world, _new.Tiers!, machine, BrokerMistake.None);
            var claim = await StoreOwners.NextClaimAsync(store, image.ClusterFolder!.Id, _world.NewId(), default);
            await machine.Controller!.AlterConfigsAsync(
                [new(ConfigResource.AllBrokers, [new(TieringConfig.ClaimKey, ConfigOperationKind.Set, $"{claim}")])],
                validateOnly: false);
            await (leavesMark ? StoreOwners.TakeAsync(store, claim, [], default) : Task.CompletedTask);
            List<RemoteLog> logs = [];
            foreach (var names in Partitions.Select(index => new ObjectNames(topic.Remote!.Folder, index)))
            {
                var stored = await StoredPartition.ListAsync(store, names, 0, long.MaxValue, default);
                logs.Add((await stored.ReadChainAsync(store, stored.MarkedStart, _ => true, default)).Log);
            }

            var restored = new NewTopic
            {
                Name = topic.Name,
                PartitionsCount = logs.Count,
                ReplicationFactor = (short)_new.Plan.ReplicasCount,
                Configs = [.. topic.Overrides.Select(pair => KeyValuePair.Create(pair.Key, (string?)pair.Value))],
                Restored = new RestoredTopic(topic.Remote!.Folder.Id, 2 * RestoredTopic.LeaderEpochMargin, 0, logs),
            };
            if (await machine.Controller.CreateTopicsAsync([restored], validateOnly: false)
                is [{ Error: not ErrorCode.None } refused])
            {
                throw new SimulationFailure($"the topic cannot be restored: {refused.Message}");
            }
        });
        _new.RunUntilNothingLacks(() => _new.LeaderOf(topic.Name, 0) is null ? "the topic is not restored" : null);
    }
}
