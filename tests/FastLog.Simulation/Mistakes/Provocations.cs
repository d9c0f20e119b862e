using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>Faults in the order in which a mistake shows soonest. Sound nodes keep all promises through them.</summary>
internal sealed class Provocations(SimulatedWorld world, BrokerCluster cluster)
{
    private NodeMachine Leader => cluster.Brokers[0];

    private NodeMachine Follower => cluster.Brokers[1];

    /// <summary>Only clients reach the leader, until it has been replaced.</summary>
    public void IsolateLeader()
    {
        LetWrite();
        foreach (var other in cluster.Nodes)
        {
            cluster.Network.Cut(Leader.Id, other.Id);
            cluster.Network.Cut(other.Id, Leader.Id);
        }

        world.Wait(3 * BrokerPlan.SessionTimeoutMs);
        cluster.Network.Heal();
        LetWrite();
    }

    /// <summary>The leader dies while its successor is behind the other followers.</summary>
    public void ElectLaggard()
    {
        LetWrite();
        cluster.Network.Cut(Leader.Id, Follower.Id);
        LetWrite();
        Leader.Kill();
        LetWrite();
        cluster.Network.Heal();
        Restart(Leader);
    }

    /// <summary>Both replicas lose power, and only the follower's disk is left.</summary>
    public void LoseLeadersDisk()
    {
        LetWrite();
        Follower.LosePower();
        Leader.LosePower();
        Leader.ReplaceDisk();
        Restart(Follower, Leader);
    }

    /// <summary>Both replicas die, and the leader comes back first, from an older copy of its directory.</summary>
    public void PutLeaderBack()
    {
        var disks = cluster.Disks!;
        LetWrite();
        disks.Vandal.Copy(Leader);
        LetWrite();
        PauseClients();
        Follower.Kill();
        world.Wait(50);
        Leader.Kill();
        disks.Strike(Leader, disks.Vandal.PutDirectoryBack, "after a kill, in an outage of all");
        Restart(Leader, Follower);
    }

    /// <summary>The follower is fenced, and copies on outside the in-sync replicas.</summary>
    public void FenceFollower()
    {
        cluster.Network.Cut(Follower.Id, cluster.Controllers[0].Id);
        world.Wait(2 * BrokerPlan.SessionTimeoutMs);
        Follower.Ended += cluster.Network.Heal;
    }

    /// <summary>The leader goes on alone and dies, and the follower comes back first.</summary>
    public void ReturnFollowerFirst()
    {
        LetWrite();
        Follower.Stop();
        LetWrite();
        PauseClients();
        Leader.Kill();
        Restart(Follower, Leader);
    }

    /// <summary>Each replica in turn misses some segments, catches up, and takes over.</summary>
    public void TakeTurns()
    {
        foreach (var broker in new[] { Follower, Leader, Follower, Leader })
        {
            broker.Kill();
            LetWrite();
            LetWrite();
            Restart(broker);
        }
    }

    private void LetWrite() => world.Wait(world.Random.Next(500, 1_000));

    // So that the disks show a loss before a client meets it.
    private void PauseClients()
    {
        foreach (var client in cluster.Clients)
        {
            client.Pause(3_000);
        }
    }

    private void Restart(params NodeMachine[] brokers)
    {
        foreach (var broker in brokers)
        {
            world.Wait(50);
            broker.Start();
            LetWrite();
        }
    }
}
