using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>Broker 1 is replaced as leader and as coordinator, and gets no metadata that says so. It must refuse to
/// give offsets, because a mirror or a consumer would take the past for the present. Where nobody can have replaced it,
/// it must serve on.</summary>
public sealed class ReplacedLeaderTests
{
    // After a refusal the broker closes the connection, and the next request needs a new one.
    private const int DisconnectMs = 300;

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

        // A write makes it ask for a smaller ISR. The answer is enough, even where no heartbeats show a rival.
        var led = LedByBrokerOne(s).First();
        s.Expect(s.TryWrite(1) != ErrorCode.None);
        s.Expect(led is { IsLeading: true, Followers.IsFenced: true } && led.MayBeReplaced(Rivals.None));
        s.Wait(DisconnectMs);

        s.Expect(s.AskEndOffset(1).Error == ErrorCode.NotLeaderOrFollower);
        fetches.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void An_idle_leader_that_hears_all_nodes_but_gets_no_metadata_gives_up() => Scenario.Run(Plan, s =>
    {
        var fetches = new FetchFilter(s);
        StartAtOffsetOne(s);

        fetches.Drop(from: 1, to: 101);
        s.Hang(1, 4_000);
        GoOnWithBrokerTwo(s);
        s.Wait(15_000);

        ExpectRefusals(s);
        s.Wait(DisconnectMs);
        s.Expect(s.TryFetch(1, offset: 1).Error == ErrorCode.NotLeaderOrFollower);
        s.Wait(DisconnectMs);
        s.Expect(s.TryWrite(1, acks: 1) == ErrorCode.NotLeaderOrFollower);
        fetches.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void Two_brokers_that_are_cut_off_together_send_their_consumers_away() => Scenario.Run(Plan, s =>
    {
        StartAtOffsetOne(s);
        s.Wait(1_000);

        s.Separate(1, from: [2, 101]);
        s.Separate(3, from: [2, 101]);
        var separatedMs = s.World.NowMs;

        s.Expect(s.TryFetch(1, offset: 1, waitMs: 20_000).Error == ErrorCode.NotLeaderOrFollower);
        s.Expect(s.TryFetch(3, offset: 1, rack: "a") == (ErrorCode.None, 1));
        s.Expect(s.World.NowMs - separatedMs < 6_000);
        s.Wait(DisconnectMs);
        ExpectRefusals(s);
        s.Wait(DisconnectMs);
        s.Expect(s.TryFetch(1, offset: 0).Error == ErrorCode.None);

        // Broker 3 still names broker 1 as the leader, so the client must not keep asking there.
        s.Wait(3_000);
        s.Ask(3, new MetadataRequest { Topics = [new() { Name = BrokerCluster.Topic }] });
        s.Await(() => s.HasEvent("metadata is out of date"), withinMs: 2_000);
        s.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void The_last_replica_in_sync_may_be_replaced_by_an_eligible_one() =>
        Scenario.Run(Plans.Brokers(2) with { InsyncReplicasMin = 2 }, s =>
        {
            s.StartCluster();
            s.Write(1);
            s.Wait(1_000);
            s.Isolate(2);
            s.AwaitLeader(1, inSync: [1]);
            s.Wait(1_000);
            s.Expect(s.AskEndOffset(1) == (ErrorCode.None, 1));

            s.Isolate(1);
            s.Wait(2_000);

            s.Expect(s.AskEndOffset(1).Error == ErrorCode.NotLeaderOrFollower);
        });

    [Theory]
    [InlineData(false, ErrorCode.None)]
    [InlineData(true, ErrorCode.NotLeaderOrFollower)]
    public void A_replica_that_is_out_of_sync_is_a_rival_only_with_unclean_elections(bool isUnclean, ErrorCode error) =>
        Scenario.Run(Plans.Brokers(2) with { InsyncReplicasMin = 1, ElectsUncleanly = isUnclean }, s =>
        {
            s.StartCluster();
            s.Write(1);
            s.Wait(1_000);
            s.Isolate(2);
            s.AwaitLeader(1, inSync: [1]);
            s.Write(1);
            s.Wait(1_000);

            s.Isolate(1);
            s.Wait(2_000);

            s.Expect(s.AskEndOffset(1).Error == error);
        });

    [Theory]
    [InlineData(new[] { 101 }, new int[0])]
    [InlineData(new int[0], new[] { 101 })]
    [InlineData(new[] { 101 }, new[] { 3 })]
    [InlineData(new[] { 3 }, new[] { 101 })]
    [InlineData(new[] { 101, 3 }, new int[0])]
    public void Brokers_that_nobody_can_replace_serve_on(int[] killed, int[] silent) => Scenario.Run(Plan, s =>
    {
        StartAtOffsetOne(s);
        s.Wait(1_000);

        s.CutPower(silent);
        s.Kill(killed);
        s.Wait(15_000);

        s.Expect(s.AskEndOffset(1) == (ErrorCode.None, 1) && s.AskGroupOffset(1) == (ErrorCode.None, 1));
        s.Expect(s.TryFetch(1, offset: 1) == (ErrorCode.None, -1));
        s.Expect(s.TryFetch(2, offset: 1, rack: "a") == (ErrorCode.None, -1));
        s.Expect(s.TryWrite(1, acks: 1) == ErrorCode.None);
    });

    [Fact]
    public void Brief_pauses_of_the_others_send_no_client_away() => Scenario.Run(Plan, s =>
    {
        StartAtOffsetOne(s);
        s.Wait(1_000);

        s.Hang(101, 3_000);
        s.Hang(2, 3_000);

        s.ExpectFor(3_000, () => LedByBrokerOne(s).All(led => led.TurnedAway == TurnedAway.Nobody));
        s.Expect(s.Node(1).Node!.MayBeReplaced);
    });

    [Fact]
    public void Replicas_that_only_lack_metadata_serve_on() => Scenario.Run(Plan, s =>
    {
        var fetches = new FetchFilter(s);
        StartAtOffsetOne(s);

        fetches.Drop(from: 1, to: 101);
        fetches.Drop(from: 2, to: 101);
        s.Wait(600);
        s.CreateTopic("news", [3]);
        s.Wait(6_000);

        s.Expect(s.Node(1).Node!.MayBeReplaced && s.AskEndOffset(1) == (ErrorCode.None, 1));
        s.Expect(s.TryFetch(1, offset: 1) == (ErrorCode.None, -1));
        s.Expect(s.TryFetch(2, offset: 1, rack: "a") == (ErrorCode.None, -1));
    });

    private static void StartAtOffsetOne(Scenario s)
    {
        s.StartCluster();
        s.Write(1);
        s.CommitOffset(1);
        s.Expect(s.AskEndOffset(1) == (ErrorCode.None, 1) && s.AskGroupOffset(1) == (ErrorCode.None, 1));
        s.Expect(s.TryAskEpochEnd(1) == ErrorCode.None && s.TryAskForGroups(1) == (ErrorCode.None, ErrorCode.None));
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
        s.Wait(DisconnectMs);
        s.Expect(s.AskGroupOffset(1).Error == ErrorCode.NotCoordinator);
        s.HangUp(1);
        s.Expect(s.TryAskForGroups(1) == (ErrorCode.CoordinatorNotAvailable, ErrorCode.NotCoordinator));
        s.Expect(s.TryAskEpochEnd(1) == ErrorCode.NotLeaderOrFollower);
        s.Wait(DisconnectMs);
        s.Expect(LedByBrokerOne(s).All(led => led.IsLeading));
    }

    private static IEnumerable<Partition> LedByBrokerOne(Scenario s) =>
        new[] { BrokerCluster.Topic, InternalTopics.ConsumerOffsets }.Select(topic =>
            s.Node(1).Replicas!.Find(topic, 0) ?? throw s.World.Fail($"broker 1 knows that it has lost {topic}"));
}
