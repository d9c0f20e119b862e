using FastLog.Simulation.Brokers;
using FastLog.Simulation.Mistakes;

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
}
