using FastLog.Client;
using FastLog.Operations.Presence;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Mirrors;

namespace FastLog.Simulation.Scenarios;

/// <summary>The roll call with which health, <c>safe-to-stop</c> and the console begin, at the very moment of a fault
/// and long after it, with the active controller among the victims and not.</summary>
public sealed class RollCallTests
{
    private const int OperatorId = 300;

    // Health has five seconds, and its process must start and ask the brokers for more.
    private const int AnswerMsMax = 4_400;

    // Beyond every timeout of the quorum, and beyond a broker's session.
    private const int LongAfterMs = 12_000;

    public enum Fault
    {
        Kill,
        PowerCut,
    }

    public static MatrixTheoryData<Fault, bool, bool, int> Losses =>
        new(Enum.GetValues<Fault>(), [true, false], [true, false], [0, LongAfterMs]);

    [Theory]
    [MemberData(nameof(Losses))]
    public void A_lost_majority_is_named_in_time(Fault fault, bool isCombined, bool sparesActive, int afterMs) =>
        Scenario.Run(PlanOf(isCombined), s =>
        {
            Start(s);
            var active = s.Cluster.ActiveController!.Id;
            var spared = s.Cluster.Plan.ControllerIds().First(id => (id == active) == sparesActive);
            int[] victims = [.. s.Cluster.Plan.ControllerIds().Except([spared])];
            Strike(s, fault, victims);

            // Nobody can know of a separate controller's death before it has missed a few heartbeats.
            s.Wait(Math.Max(afterMs, !isCombined && sparesActive ? 1_500 : 0));
            var found = Take(s, [1, 2, 3]);

            var cause = $"nodes {victims[0]} and {victims[1]} do not answer, so the controllers have no majority";
            s.Expect(LostQuorum.Of(found)?.Cause.StartsWith(cause, StringComparison.Ordinal) == true, Describe(found));
            s.Expect(found.BrokersThatAre(BrokerStatus.Running).SequenceEqual(isCombined ? [spared] : [1, 2, 3]));
        });

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, LongAfterMs)]
    [InlineData(false, 0)]
    [InlineData(false, LongAfterMs)]
    public void The_side_that_is_cut_off_knows_that_it_is(bool isCombined, int afterMs) =>
        Scenario.Run(PlanOf(isCombined), s =>
        {
            Start(s);
            s.Isolate(1);
            s.Separate(OperatorId, from: [2, 3]);
            s.Wait(afterMs);

            var found = Take(s, [2, 3, 1]);

            s.Expect(found.MissingVoters.SequenceEqual(s.Cluster.Plan.ControllerIds().Except([1])), Describe(found));
            s.Expect(LostQuorum.Of(found)?.Effect.EndsWith("without node 1", StringComparison.Ordinal) == true);
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_client_of_a_cut_off_broker_believes_the_majority(bool isCombined) =>
        Scenario.Run(PlanOf(isCombined), s =>
        {
            Start(s);
            s.Isolate(1);
            s.Wait(LongAfterMs);

            var found = Take(s, [1]);

            s.Expect(found is { IsStale: false, Quorum: not null, Informant.NodeId: not 1 }, Describe(found));
            s.Expect(found.BrokersThatAre(BrokerStatus.CutOff) is [1], Describe(found));
        });

    [Theory]
    [InlineData(Fault.Kill, true)]
    [InlineData(Fault.Kill, false)]
    [InlineData(Fault.PowerCut, true)]
    [InlineData(Fault.PowerCut, false)]
    public void An_election_is_no_lost_majority(Fault fault, bool isCombined) => Scenario.Run(PlanOf(isCombined), s =>
    {
        Start(s);
        var active = s.Cluster.ActiveController!.Id;
        Strike(s, fault, active);

        var found = Take(s, [1, 2, 3]);

        s.Expect(found is { IsStale: false, Quorum: { } quorum } && quorum.LeaderId != active, Describe(found));
    });

    [Fact]
    public void A_broker_that_only_the_client_misses_is_not_taken_for_dead() => Scenario.Run(PlanOf(true), s =>
    {
        Start(s);
        s.Separate(OperatorId, from: [2, 3]);

        var found = Take(s, [1], withinMs: 11_000);

        s.Expect(!found.IsStale && found.BrokersThatAre(BrokerStatus.Unreached) is [2, 3], Describe(found));
    });

    [Fact]
    public void A_broker_that_only_the_client_misses_does_not_delay_a_lost_majority() =>
        Scenario.Run(PlanOf(false), s =>
        {
            Start(s);
            s.Separate(OperatorId, from: [3]);
            Strike(s, Fault.Kill, [.. s.Cluster.Plan.ControllerIds().Skip(1)]);
            s.Wait(LongAfterMs);

            var found = Take(s, [1]);

            s.Expect(found.HasLostMajority && found.BrokersThatAre(BrokerStatus.Unreached) is [3], Describe(found));
        });

    private static BrokerPlan PlanOf(bool isCombined) =>
        Plans.Brokers(3) with { ControllersCount = 3, IsCombined = isCombined, HasDefaultTimeouts = true };

    private static void Start(Scenario s)
    {
        s.StartCluster();
        s.Await(() => s.Cluster.Brokers.All(
            broker => broker.Node!.Hearing.Count(peer => peer.IsHeard) == s.Cluster.Nodes.Count() - 1));
    }

    private static void Strike(Scenario s, Fault fault, params int[] ids)
    {
        Action<int[]> strike = fault == Fault.Kill ? s.Kill : s.CutPower;
        strike(ids);
    }

    private static Attendance Take(Scenario s, int[] bootstrapIds, int withinMs = AnswerMsMax)
    {
        var machine = new OperatorMachine(s.World, s.Cluster, OperatorId);
        machine.Start();
        Attendance? found = null;
        machine.Begin(async () =>
        {
            var servers = bootstrapIds.Select(id => $"{s.Node(id).Host}:{NodeMachine.BrokerPort}");
            await using var admin =
                new AdminClient(new() { BootstrapServers = string.Join(',', servers), TimeProvider = machine.Clock });
            found = await RollCall.TakeAsync(admin, TimeSpan.FromSeconds(10), machine.Clock, CancellationToken.None);
        });
        s.Await(() => found is not null, withinMs);
        return found!;
    }

    private static string Describe(Attendance found) =>
        $"another roll than: {string.Join(' ', found.Brokers.Select(found.StatusOf))}, "
        + $"leader {found.Quorum?.LeaderId}, missing {string.Join(' ', found.MissingVoters)}, {LostQuorum.Of(found)}";
}
