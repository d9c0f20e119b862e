using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>A broker that is down keeps a mirror from being promoted, but not from copying the rest.</summary>
public sealed class MirrorOutageTests
{
    private static readonly BrokerPlan Pair =
        Plans.Brokers(2) with { ReplicasCount = 1, Properties = "offsets.topic.replication.factor=1" };

    [Theory]
    [InlineData("at the source")]
    [InlineData("here")]
    public void A_dead_coordinator_is_reported_and_holds_up_no_other_group(string side) => Scenario.Run(Pair, source =>
    {
        var standby = source.AddSite(Pair);
        var mirror = ScriptedMirror.Start(source, standby, coordinatorsCount: 2);
        source.Write(2);
        Enumerable.Range(0, 80).ToList().ForEach(number => mirror.Commit($"g{number}", 1));
        mirror.AwaitInSync();

        // Broker 1 coordinates g1, and broker 2 coordinates g2.
        var struck = side == "here" ? standby : source;
        struck.Stop(2);
        source.Wait(15_000);
        mirror.Commit("g1", 2);
        source.Wait(2_000);
        standby.Expect(mirror.AskCopiedOffset("g1") == 2);
        var gap = $"{side}, __consumer_offsets-1 has no leader, so its groups are unknown";
        standby.Expect(mirror.AskStatus().Problems.Contains($"groups: {gap}"));

        var promotion = mirror.BeginPromotion();
        standby.Await(() => promotion.Obstacles.Contains(gap));
        struck.Start(2);
        standby.Await(() => promotion.HasBegun);
        standby.Expect(mirror.AskCopiedOffset("g2") == 1);
    });

    [Fact]
    public void A_promotion_does_not_begin_with_too_few_replicas_to_end_it() => Scenario.Run(Pair, source =>
    {
        var standby = source.AddSite(Pair);
        var mirror = ScriptedMirror.Start(source, standby);
        mirror.Configure("min.insync.replicas", "2");
        source.Write(1);
        mirror.AwaitInSync();
        standby.Stop(2);

        var promotion = mirror.BeginPromotion();
        source.Wait(5_000);

        standby.Expect(!promotion.HasBegun && promotion.Obstacles.Any(text => text.Contains("fewer in-sync replicas")));
        standby.Start(2);
        standby.Await(() => promotion.HasBegun);
    });
}
