using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Brokers;

/// <summary>One history of brokers in any configuration, among failing machines and a busy operator.</summary>
internal static class BrokerHistory
{
    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, BrokerMistake mistake, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() =>
        {
            var cluster = new BrokerCluster(seed, new SimulatedWorld(seed, tell), DrawPlan, mistake);

            // In every other history the nodes are so far apart that followers have several fetches under way.
            cluster.Network.DistanceMs = seed % 2 == 0 ? 3 : 0;
            cluster.Run();
        });

    private static BrokerPlan DrawPlan(SimulatedWorld world) =>
        BrokerPlan.Draw(world).Vary(world).VaryDevices(world);
}
