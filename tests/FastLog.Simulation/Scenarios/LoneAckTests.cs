using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>Broker 1 has just been cut off. It holds the acks=1 writes of one topic, and still acknowledges those of
/// another alone. Such an acknowledgement must not reach the producer seconds later.</summary>
public sealed class LoneAckTests
{
    private const string Held = "held";
    private const string Lone = "lone";

    private static readonly BrokerPlan Plan =
        Plans.Brokers(3) with { Replication = Plans.Brokers(3).Replication with { LagMsMax = 30_000 } };

    [Fact]
    public void A_held_answer_withdraws_the_acknowledgement_of_its_other_partition() => Scenario.Run(Plan, s =>
    {
        CutOff(s);

        var errors = s.Ask(1, Produce(s, Held, Lone)).Responses.Select(topic => topic.PartitionResponses[0].ErrorCode);

        s.Expect(errors.SequenceEqual([ErrorCode.NotLeaderOrFollower, ErrorCode.NotLeaderOrFollower]));
    });

    [Fact]
    public void An_acknowledgement_behind_a_held_answer_is_never_sent() => Scenario.Run(Plan, s =>
    {
        CutOff(s);

        var (held, lone) = (s.SendAsync(1, Produce(s, Held)), s.SendAsync(1, Produce(s, Lone)));

        s.Await(() => held.IsCompleted && lone.IsCompleted, withinMs: 10_000);
        s.Expect(lone is { Result: null });
    });

    private static void CutOff(Scenario s)
    {
        var fetches = new FetchFilter(s);
        s.StartCluster();
        s.CreateTopic(Held, [1, 2]);
        s.CreateTopic(Lone, [1, 3]);
        s.Wait(2_000);
        fetches.Drop(from: 2, to: 1);
        s.Await(() => !s.Node(1).Replicas!.Find(Held, 0)!.IsFollowed);

        // This makes the other follower's fetch a fresh one.
        s.Expect(s.Ask(1, Produce(s, Lone)).Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None);
        s.Await(() => s.Node(1).Replicas!.Find(Lone, 0)!.HighWatermark == 1);
        s.Isolate(1);
    }

    private static ProduceRequest Produce(Scenario s, params string[] topics)
    {
        var request = new ProduceRequest { Acks = 1, TimeoutMs = 10_000 };
        foreach (var name in topics)
        {
            var topic = request.TopicData.Add();
            topic.Name = name;
            topic.PartitionData.Add().Records = new RecordsField(TestBatches.Make(timestampMs: s.World.Clock.NowMs));
        }

        return request;
    }
}
