using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>A mirror must not claim to be newer than it is while its leader copies records that it cannot commit.
/// </summary>
public sealed class MirrorLagTests
{
    private static readonly BrokerPlan Source = Plans.Brokers(1) with { HasGroup = true };

    // A stalled follower stays in the ISR. The offsets of groups have one replica, so it does not hold them up.
    private static readonly BrokerPlan Standby = Plans.Brokers(2) with
    {
        ReplicasCount = 1,
        Replication = Source.Replication with { LagMsMax = 60_000 },
    };

    [Fact]
    public void Records_that_only_the_leader_has_copied_count_as_lag() => Scenario.Run(Source, source =>
    {
        var standby = source.AddSite(Standby);
        var fetches = new FetchFilter(standby);
        var mirror = ScriptedMirror.Start(source, standby);
        source.Write(1);
        mirror.AwaitInSync();

        fetches.Drop(from: 2, to: 1);
        source.Write(2);
        source.Wait(6_000);
        standby.Expect(standby.LogOf(1)!.LogEndOffset == 3 && standby.AskEndOffset(1).Offset == 1);

        standby.Expect(mirror.AskStatus().LagMs >= 6_000);
        fetches.Heal();
        mirror.AwaitInSync();
    });

    [Fact]
    public void An_election_does_not_make_the_offsets_of_a_held_group_look_newer() => Scenario.Run(Source, source =>
    {
        var standby = source.AddSite(Standby);
        var fetches = new FetchFilter(standby);
        var mirror = ScriptedMirror.Start(source, standby);
        source.Write(1);
        source.CommitOffset(1);
        mirror.AwaitInSync();

        // The copy commits nothing more, whoever leads it. A second passes so that no fetch waits at the leader.
        fetches.Drop(from: 2, to: 1);
        fetches.Drop(from: 1, to: 2);
        source.Wait(1_000);
        source.Write(2);
        source.CommitOffset(3);
        source.Wait(6_000);
        standby.MoveLeadership(2);
        source.Wait(2_000);
        standby.Expect(standby.LogOf(2)!.LogEndOffset == 3 && standby.AskGroupOffset(1).Offset == 1);

        standby.Expect(mirror.AskStatus() is { IsHealthy: true, ComparedMs: >= 8_000 });
        fetches.Heal();
        mirror.AwaitInSync();
        standby.Expect(standby.AskGroupOffset(1).Offset == 3);
    });
}
