using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>Broker 1 is replaced as leader and as coordinator, and gets no metadata that says so. It must refuse to
/// give offsets, because a mirror or a consumer would take the past for the present.</summary>
public sealed class ReplacedLeaderTests
{
    private static readonly BrokerPlan Plan = Plans.Brokers(3) with { HasGroup = true };

    [Fact]
    public void An_isolated_leader_gives_no_old_offsets() => Scenario.Run(Plan, s =>
    {
        StartAtOffsetOne(s);

        s.Isolate(1);
        GoOnWithBrokerTwo(s);
        s.Await(() => LedByBrokerOne(s).All(led => led.TurnedAway != TurnedAway.Nobody));

        ExpectRefusals(s);
        s.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void A_leader_that_wakes_from_a_pause_gives_no_old_offsets() => Scenario.Run(Plan, s =>
    {
        StartAtOffsetOne(s);

        s.Isolate(1);
        s.Hang(1, 5_000);
        GoOnWithBrokerTwo(s);
        s.Expect(s.Node(1).IsPaused);

        // The first question waits in the socket, so the broker answers before it has noticed its isolation.
        ExpectRefusals(s);
        s.Expect(LedByBrokerOne(s).All(led => led.TurnedAway == TurnedAway.Nobody));
        s.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void A_leader_whose_epoch_the_controller_has_refused_gives_no_old_end_offset() => Scenario.Run(Plan, s =>
    {
        var fetches = new FetchFilter(s);
        StartAtOffsetOne(s);

        fetches.Drop(from: 1, to: 101);
        s.Hang(1, 4_000);
        GoOnWithBrokerTwo(s);

        // It hears all nodes again. A write makes it ask for a smaller ISR, and the answer is its only hint.
        var led = LedByBrokerOne(s).First();
        s.Await(() => !s.Node(1).Node!.MayBeReplaced);
        s.Expect(s.TryWrite(1) != ErrorCode.None);
        s.Expect(led is { IsLeading: true, Followers.IsFenced: true, TurnedAway: TurnedAway.Nobody });
        s.Expect(!s.Node(1).Node!.MayBeReplaced);

        s.Expect(s.AskEndOffset(1).Error == ErrorCode.NotLeaderOrFollower);
        fetches.Heal();
        s.ExpectRecovery();
    });

    private static void StartAtOffsetOne(Scenario s)
    {
        s.StartCluster();
        s.Write(1);
        s.CommitOffset(1);
        s.Expect(s.AskEndOffset(1) == (ErrorCode.None, 1) && s.AskGroupOffset(1) == (ErrorCode.None, 1));
    }

    private static void GoOnWithBrokerTwo(Scenario s)
    {
        s.AwaitLeader(2, inSync: [2, 3]);
        s.Write(1);
        s.CommitOffset(2);
    }

    private static void ExpectRefusals(Scenario s)
    {
        s.Expect(s.AskEndOffset(1).Error == ErrorCode.NotLeaderOrFollower);
        s.Expect(s.AskGroupOffset(1).Error == ErrorCode.NotCoordinator);
        s.Expect(LedByBrokerOne(s).All(led => led.IsLeading));
    }

    private static IEnumerable<Partition> LedByBrokerOne(Scenario s) =>
        new[] { BrokerCluster.Topic, InternalTopics.ConsumerOffsets }.Select(topic =>
            s.Node(1).Replicas!.Find(topic, 0) ?? throw s.World.Fail($"broker 1 knows that it has lost {topic}"));
}
