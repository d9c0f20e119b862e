using FastLog.Raft.Quorum;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Controllers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Disks;

/// <summary>A controller leads only while most of them run, and often notices at once that a broker has
/// ended.</summary>
internal sealed class ControllerMajority(SimulatedWorld world, BrokerCluster cluster)
{
    private const int ElectionMsMax = 500;
    private const int NoticeMsMax = 50;

    private ControllerMachine? Leader =>
        cluster.Controllers.FirstOrDefault(controller => controller.Id == cluster.Journal.Leader.LeaderId);

    public void Begin()
    {
        foreach (var controller in cluster.Controllers)
        {
            controller.Ended += OnControllerEnded;
        }

        foreach (var broker in cluster.Brokers)
        {
            broker.Ended += () => OnBrokerEnded(broker);
        }

        Watch();
    }

    private void Watch()
    {
        var awake = cluster.Controllers.Where(one => one is { IsUp: true, IsPaused: false }).ToList();
        if (Leader is not { IsUp: true, IsPaused: false } && IsMajority(awake.Count))
        {
            Elect(world.Pick(awake).Id);
        }

        world.After(world.Random.Next(ElectionMsMax), Watch);
    }

    private void OnControllerEnded()
    {
        if (Leader is { } leader && (!leader.IsUp || !IsMajority(cluster.Controllers.Count(one => one.IsUp))))
        {
            Elect(QuorumState.NoNode);
        }
    }

    // As by the connection that the controller holds to each broker.
    private void OnBrokerEnded(BrokerMachine broker)
    {
        var epoch = broker.LastEpoch;
        if (world.Happens(0.6) && cluster.ActiveController is { } machine)
        {
            machine.After(
                world.Random.Next(NoticeMsMax),
                () => machine.Begin(() => machine.Controller!.BrokerGoneAsync(broker.Id, epoch)));
        }
    }

    private bool IsMajority(int count) => 2 * count > cluster.Controllers.Count;

    private void Elect(int id)
    {
        cluster.Journal.Elect(id);
        world.History.Note($"controller {id} leads epoch {cluster.Journal.Leader.Epoch}");
        cluster.TellJournal();
    }
}
