using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Tiering;

/// <summary>What happens to a tiered topic and its store, one thing after the other, until it is told to end.</summary>
internal sealed class TieringOperator(SimulatedWorld world, BrokerCluster cluster)
{
    private const int PauseMsMax = 1_000;

    private bool _hasEnded;

    private TieringPlan Plan => cluster.Plan.Tiering!;

    private TopicImage? Topic => cluster.Image.FindTopic(BrokerCluster.Topic);

    public void Begin() => world.After(world.Random.Next(PauseMsMax), Act);

    public void End()
    {
        _hasEnded = true;
        SetWeather(StoreWeather.Calm);
    }

    public void SetWeather(StoreWeather weather)
    {
        world.History.Note($"the store has {weather}");
        cluster.Tiers!.Store.Weather = weather;
    }

    /// <summary>Gives each partition without a leader any replica that runs, where the plan allows that.</summary>
    public void ElectUncleanly()
    {
        if (Plan.UncleanElections != UncleanElections.Never)
        {
            cluster.Decide(controller => controller.ElectLeadersAsync(ElectionType.Unclean, null).AsTask());
        }
    }

    private void Act()
    {
        if (_hasEnded)
        {
            return;
        }

        switch (world.Random.Next(10))
        {
            case 0 or 1 or 2:
                SetWeather(StoreWeather.Draw(world));
                break;
            case 3 when Plan.DeletesRecords:
                DeleteRecords(world.Random.Next(cluster.Plan.PartitionsCount));
                break;
            case 4 or 5 when Plan.Switches && (Topic?.Remote is null || world.Happens(0.5)):
                Switch(isOn: Topic?.Remote is null);
                break;
            case 6 when Plan.DeletesTopic:
                world.History.Note($"the topic is to be deleted");
                cluster.Decide(
                    controller => controller.DeleteTopicsAsync([new(BrokerCluster.Topic, Guid.Empty)]).AsTask());
                break;
            case 7 or 8 when Plan.UncleanElections != UncleanElections.Never:
                SwapReplicas(world.Random.Next(cluster.Plan.PartitionsCount));
                break;
            case 9:
                LeaveBehind(world.Pick(cluster.Brokers));
                break;
        }

        ElectUncleanly();
        Begin();
    }

    // Its disk is whole, and soon ends before the store does.
    private void LeaveBehind(NodeMachine broker)
    {
        broker.Kill();
        world.After(world.Random.Next(4_000), broker.Start);
    }

    // Those that are in sync die, and those that are behind come back.
    private void SwapReplicas(int index)
    {
        if (Topic?.Partitions[index] is not { } partition || partition.Isr.Length == partition.Replicas.Length)
        {
            return;
        }

        foreach (var broker in partition.Replicas.Select(id => cluster.Brokers[id - 1]))
        {
            if (partition.Isr.Contains(broker.Id))
            {
                LeaveBehind(broker);
            }
            else
            {
                broker.Start();
            }
        }
    }

    private void DeleteRecords(int index)
    {
        var leaders = cluster.Brokers.Where(one => one.Replicas?.Find(BrokerCluster.Topic, index) is not null).ToList();
        if (leaders.Count == 0)
        {
            return;
        }

        // It may be one that has not heard that it leads no more.
        var (broker, ledger) = (world.Pick(leaders), cluster.Tiers!.LedgerOf(index));
        var partition = broker.Replicas!.Find(BrokerCluster.Topic, index)!;
        var (start, end) = (partition.LogStartOffset, partition.HighWatermark);
        var offset = world.Happens(0.2) ? end : world.Random.NextInt64(Math.Min(start, end), end + 1);
        world.History.Note($"broker {broker.Id} is to delete {ledger.Name} below {offset}");
        ledger.AllowStart(offset);
        broker.Begin(async () =>
        {
            if (await partition.DeleteRecordsAsync(offset) == ErrorCode.None)
            {
                ledger.OnStart(partition.LeaderEpoch, offset, startMin: 0);
            }
        });
    }

    private void Switch(bool isOn)
    {
        world.History.Note($"tiering is to be {(isOn ? "on" : "off")}");
        ConfigAlteration alteration = new(
            new ConfigResource(ConfigResourceType.Topic, BrokerCluster.Topic),
            [new ConfigOperation("remote.storage.enable", ConfigOperationKind.Set, isOn ? "true" : "false")]);
        cluster.Decide(async controller =>
        {
            if ((await controller.AlterConfigsAsync([alteration], validateOnly: false))[0]
                is { Error: ErrorCode.InvalidConfig } refused)
            {
                throw new SimulationFailure($"tiering cannot be switched: {refused.Message}");
            }
        });
    }
}
