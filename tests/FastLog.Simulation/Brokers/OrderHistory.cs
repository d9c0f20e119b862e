using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// One history of producers with several batches in flight, at the moments when a leader refuses one batch and could
/// take the next: it learns of its topic late, it wakes after it was replaced, or it has too few replicas in sync.
/// </summary>
internal sealed class OrderHistory
{
    private const string Topic = BrokerCluster.Topic;
    private const int ProducersCount = 3;
    private const int PauseMs = 6_000;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly List<PipeliningProducer> _producers;

    private OrderHistory(int seed, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cluster = new BrokerCluster(seed, _world, DrawPlan, BrokerMistake.None);
        _producers = [.. Enumerable.Range(0, ProducersCount)
            .Select(_ => _cluster.AddClient((world, id) => new PipeliningProducer(world, _cluster, id, Topic, 0)))];
    }

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => new OrderHistory(seed, tell).Run());

    private static BrokerPlan DrawPlan(SimulatedWorld world) => BrokerPlan.Draw(world) with
    {
        HasDefaultTimeouts = true,
        BrokersCount = 3,
        ReplicasCount = 3,
        InsyncReplicasMin = 2,
        ProduceMsMax = 100,
        SyncMsMax = world.Pick([1, 5]),
    };

    private void Run()
    {
        var first = _cluster.Brokers[0];
        _cluster.StartNodes();
        CreateTopicUnknownTo(first);
        WakeAfterReplacement(first);
        LoseFollowers();
        _cluster.Settle();
    }

    private void CreateTopicUnknownTo(NodeMachine leader)
    {
        foreach (var controller in _cluster.Controllers)
        {
            _cluster.Network.Cut(controller.Id, leader.Id);
        }

        _world.After(_world.Random.Next(600), _cluster.Network.Heal);
        _producers.ForEach(producer => producer.Start());
        _cluster.CreateTopic(Topic, 1);
        AwaitWrites();
    }

    private void WakeAfterReplacement(NodeMachine leader)
    {
        _world.Wait(1_000);
        leader.Pause(PauseMs);
        _world.Wait(PauseMs - _world.Random.Next(1_000));
        _producers.ForEach(producer => producer.Mislead(leader.Id));
        AwaitWrites();
    }

    private void LoseFollowers()
    {
        foreach (var follower in _cluster.Brokers.Where(broker => broker.Id != _cluster.LeaderOf(Topic, 0)?.Leader))
        {
            follower.Kill();
            _world.After(_world.Random.Next(1_000), follower.Start);
        }

        AwaitWrites();
    }

    private void AwaitWrites()
    {
        var wanted = _producers.ConvertAll(producer => (Producer: producer, Count: producer.AcknowledgedCount + 6));
        _cluster.RunUntilNothingLacks(() =>
            wanted.Exists(one => one.Producer.AcknowledgedCount < one.Count) ? "a producer is not served" : null);
    }
}
