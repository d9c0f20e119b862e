using FastLog.Simulation.Brokers;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Tiering;

namespace FastLog.Simulation.Scenarios;

// A second cluster in the same history.
internal sealed partial class Scenario
{
    private Scenario(Scenario first, BrokerPlan plan)
    {
        (World, _events) = (first.World, first._events);
        Cluster = new BrokerCluster(seed: 0, World, _ => plan, BrokerMistake.None) { Remote = first.Cluster };
        _client = new ScriptedClient(World, Cluster);
    }

    /// <summary>Adds a cluster whose nodes do not run yet. It has the same verbs, time and events as this one.
    /// </summary>
    public Scenario AddSite(BrokerPlan plan)
    {
        var site = new Scenario(this, plan with { Site = Cluster.Plan.Site + 1 });
        Cluster.Remote = site.Cluster;
        return site;
    }

    /// <summary>Kills this tiered cluster. Its successor has the same store and brokers' disks, and controllers from
    /// an older copy. Its nodes do not run yet.</summary>
    public Scenario ReplaceControllers(ClusterCopy backup)
    {
        foreach (var node in Cluster.Nodes)
        {
            node.IsKeptDown = true;
            node.Kill();
        }

        Wait(TieringPlan.LateMsMax);
        var next = new Scenario(this, Cluster.Plan);
        next.Cluster.Remote = null;
        backup.PutMetadataInto(next.Cluster);
        new ClusterCopy(Cluster).PutDisksInto(next.Cluster);
        next.Cluster.OnCommitted(backup.Image);
        next.Cluster.Tiers = new TierWatch(World, next.Cluster, Store);
        next.Cluster.Tiers.Succeed(Cluster.Tiers!);
        return next;
    }
}
