using FastLog.Protocol.Messages;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// One history of brokers whose busy topic is deleted and restored again and again, among all their other faults. The
/// clients and the checks know nothing of that: each acknowledged record must be there once, at its offset.
/// </summary>
internal static class UndeleteHistory
{
    private const int DeletionsWeight = 8;

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, Action<string>? tell = null) => HistoryRuns.FindFailure(() =>
    {
        var world = new SimulatedWorld(seed, tell);
        var cluster = new BrokerCluster(seed, world, DrawPlan, BrokerMistake.None);
        cluster.AddClient((_, id) => new Restorer(world, cluster, id));
        cluster.SetUp();

        // The seed may switch the deletions off, so each history has this one.
        world.After(world.Random.Next(cluster.Plan.NoiseMs), Delete);
        cluster.RunNoise([.. Enumerable.Repeat(Delete, DeletionsWeight)], static () => { });
        cluster.RunUntilNothingLacks(() => cluster.Brokers.All(broker => broker.IsServing && !broker.IsPaused)
            && cluster.ActiveController is not null && cluster.Image.Deletions.Restorable is []
                ? null
                : "the topic is not restored");
        cluster.Settle();
        cluster.RunUntilNothingLacks(() => cluster.Brokers.FirstOrDefault(KeepsLogs) is { } broker
            ? $"broker {broker.Id} still keeps logs of a deleted topic"
            : null);

        void Delete() => cluster.Decide(
            controller => controller.DeleteTopicsAsync([new(BrokerCluster.Topic, Guid.Empty)]).AsTask());
    });

    private static bool KeepsLogs(NodeMachine broker) =>
        broker.Replicas!.Directories.Any(directory => directory.Kept.TopicIds.Count > 0);

    // What an unsynced topic may lose in a power cut is worked out from the replicas that are served.
    private static BrokerPlan DrawPlan(SimulatedWorld world) =>
        BrokerPlan.Draw(world).Vary(world).VaryDevices(world) with { IsSynced = true };

    /// <summary>Asks any broker to restore what is deleted, at once or after a while.</summary>
    private sealed class Restorer(SimulatedWorld world, BrokerCluster cluster, int id)
        : SimulatedClient(world, cluster, id)
    {
        private const int TimeoutMs = 15_000;

        protected override async Task RunAsync()
        {
            while (!Cluster.IsEnding || Cluster.Image.Deletions.Restorable is not [])
            {
                await PauseAsync(World.Random.Next(World.Pick([20, 500, 3_000])));
                if (Cluster.Image.Deletions.Restorable is [var deletion])
                {
                    var request = new AlterDeletedTopicRequest { TopicId = deletion.Id, TimeoutMs = TimeoutMs };
                    var response = await AskAsync(World.Pick(Cluster.Brokers).Id, request, timeoutMs: TimeoutMs);
                    World.History.Note($"the restore ends with {response?.ErrorCode} {response?.ErrorMessage}");
                }
            }
        }
    }
}
