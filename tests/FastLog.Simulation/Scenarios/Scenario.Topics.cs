using FastLog.Protocol;

namespace FastLog.Simulation.Scenarios;

// How a scenario creates and deletes further topics.
internal sealed partial class Scenario
{
    private const int TopicLifeMs = 500;

    /// <summary>Creates a topic with one partition, and waits until that is committed.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="replicas">Its brokers, of which the first leads.</param>
    /// <param name="configs">Where it differs from the plan.</param>
    public void CreateTopic(string name, int[] replicas, params KeyValuePair<string, string?>[] configs)
    {
        var topic = Cluster.Plan.NewTopic(name, 1, configs) with { Assignments = [new(0, replicas)] };
        Cluster.Decide(controller => controller.CreateTopicsAsync([topic], false).AsTask());
        Await(() => Cluster.LeaderOf(name, 0) is not null, what: $"topic {name}");
    }

    /// <summary>Twice a second, creates a topic on all brokers and deletes the one before, or purges it.</summary>
    /// <param name="goesOn">Ends that when it is false.</param>
    /// <param name="onReplaced">Is told of each new topic, once the one before is deleted.</param>
    public void ReplaceTopics(Func<bool> goesOn, Action<string> onReplaced)
    {
        Replace(1);

        void Replace(int number)
        {
            if (!goesOn())
            {
                return;
            }

            Cluster.Decide(async controller =>
            {
                var topic = Cluster.Plan.NewTopic($"brief-{number}", Cluster.Plan.BrokersCount, []);
                var created = await controller.CreateTopicsAsync([topic], false);
                var deleted = await controller.DeleteTopicsAsync(
                    [new($"brief-{number - 1}", Guid.Empty) { IsPurged = number % 2 == 0 }]);
                if (created[0].Error == ErrorCode.None && deleted[0].Error == ErrorCode.None)
                {
                    onReplaced(topic.Name);
                }
            });
            World.After(TopicLifeMs, () => Replace(number + 1));
        }
    }
}
