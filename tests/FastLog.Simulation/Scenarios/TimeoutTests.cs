using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>A node falls silent, so the others go on only after a timeout.</summary>
public sealed class TimeoutTests
{
    private static readonly BrokerPlan Combined =
        Plans.Brokers(3) with { ControllersCount = 3, IsCombined = true, HasDefaultTimeouts = true };

    // A write times out before such a session ends, so only the leader's limit on lag can let it through.
    private static readonly BrokerPlan LongSession =
        Plans.Brokers(3) with { Properties = "broker.session.timeout.ms=15000" };

    [Fact]
    public void What_a_silent_controller_was_asked_is_answered_by_the_next_one() => Scenario.Run(Combined, s =>
    {
        s.StartCluster();
        var silent = s.Cluster.ActiveController!;
        var asking = s.Cluster.Nodes.First(node => node != silent);
        var request = new AllocateProducerIdsRequest { BrokerId = asking.Id, BrokerEpoch = asking.Node!.BrokerEpoch };
        AllocateProducerIdsResponse? response = null;

        s.Isolate(silent.Id);
        asking.Begin(async () => response = await asking.Node!.Channel.SendAsync(request, TimeSpan.FromSeconds(30)));

        s.Await(() => response is not null, withinMs: 10_000);
        s.Expect(response!.ErrorCode == ErrorCode.None && s.Cluster.ActiveController != silent);
        s.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void A_follower_that_is_gone_leaves_the_in_sync_replicas_and_joins_again() => Scenario.Run(LongSession, s =>
    {
        s.StartCluster();
        s.Write(1);

        s.CutPower(3);
        s.Write(1);
        s.AwaitLeader(1, inSync: [1, 2]);
        s.Expect(s.Cluster.Image.FindBroker(3) is { IsFenced: false });

        s.Start(3);
        s.AwaitLeader(1, inSync: [1, 2, 3]);
        s.Await(() => s.Partition.Replicas.All(id => s.LogOf(id) is { LogEndOffset: 2, DurableEndOffset: 2 }));
        s.ExpectRecovery();
    });

    [Fact]
    public void A_leader_that_hangs_is_replaced_when_its_session_ends() => Scenario.Run(Plans.Brokers(3), s =>
    {
        s.StartCluster();
        s.Write(3);

        s.Hang(1, durationMs: 4_000);
        s.ExpectFor(1_000, () => s.Partition.Leader == 1);
        s.AwaitLeader(2, inSync: [2, 3]);
        s.Write(3);

        s.Expect(s.Node(1).IsPaused);
        s.Expect(s.TryWrite(1) == ErrorCode.NotLeaderOrFollower);
        s.ExpectRecovery();
    });
}
