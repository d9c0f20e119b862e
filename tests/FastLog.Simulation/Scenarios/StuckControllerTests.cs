using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>The active controller applies no metadata, while its pulses and the quorum's rules go on.</summary>
public sealed class StuckControllerTests
{
    private static readonly BrokerPlan Plan = Plans.Brokers(3) with { ControllersCount = 3, HasDefaultTimeouts = true };

    [Fact]
    public void A_controller_that_makes_no_progress_resigns() => Scenario.Run(Plan, s =>
    {
        s.StartCluster();
        s.Write(3);
        var stuck = s.Cluster.ActiveController!;

        s.HangMetadata(stuck.Id);
        s.Kill(1);

        // The other voters still hear their leader, so they would not replace it by themselves.
        s.ExpectFor(2_500, () => s.Cluster.Controllers.All(one => one.Node!.Quorum.Leader.LeaderId == stuck.Id));
        s.Await(() => s.Cluster.ActiveController is { } active && active != stuck, withinMs: 2_500);
        s.AwaitLeader(2, inSync: [2, 3]);
        s.Write(3);

        stuck.EndHang();
        s.Start(1);
        s.ExpectRecovery();
    });
}
