using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>What a follower of a tiered topic serves to consumers.</summary>
public sealed class TieredFollowerTests
{
    private static readonly BrokerPlan ShortLocalRetention = TieredPlans.Brokers(2, localRetentionMs: 100);

    [Fact]
    public void An_empty_follower_knows_the_epochs_of_the_store() => Scenario.Run(ShortLocalRetention, s =>
    {
        s.StartTieredCluster();
        s.Stop(2);
        s.AwaitLeader(1, inSync: [1]);
        var uploaded = s.WriteAndUpload(4);
        s.Await(() => s.LogOf(1)!.LogStartOffset == 4);

        // The follower begins where the store ends, so it gets no batch from which to learn an epoch.
        s.Start(2);
        s.AwaitLeader(1, inSync: [1, 2]);
        s.Expect(s.LogOf(2) is { LogStartOffset: 4, LogEndOffset: 4 });
        s.Expect(!s.LogOf(2)!.EpochEntries().Any());

        s.ExpectServed(2, offsets: [2, 3], lastEpoch: uploaded.LeaderEpoch);
        s.ExpectTidyStore();
    });

    [Fact]
    public void A_follower_serves_records_that_are_newer_than_all_uploads() => Scenario.Run(TieredPlans.Brokers(2), s =>
    {
        s.StartTieredCluster();
        var old = s.WriteAndUpload(2);
        s.MoveLeadership(2);
        s.WriteAndUpload(2);
        s.Stop(1);
        s.AwaitLeader(2, inSync: [2]);

        // The old leader's upload lies after a gap, as a restore can leave it. The follower finds it at its start.
        s.LeaveUpload(old with { FirstOffset = 20, EndOffset = 22 }, copyOf: old);
        s.Start(1);
        s.AwaitLeader(2, inSync: [1, 2]);
        s.Write(2);
        s.Wait(1_000);
        s.Expect(s.AwaitsStore(1) && s.LogOf(1) is { LogStartOffset: 0, LogEndOffset: 6 });

        s.ExpectServed(1, offsets: [4, 5]);
    });
}
