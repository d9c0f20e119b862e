using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>Health warns of a group whose members leave records waiting, but not of members that have just come.
/// </summary>
public sealed class StuckGroupTests
{
    private static readonly BrokerPlan Plan = Plans.Brokers(1) with { HasGroup = true };

    [Fact]
    public void A_member_that_joins_a_resting_group_is_stuck_only_after_90_s_of_its_own() => Scenario.Run(Plan, s =>
    {
        LetGroupRest(s);

        BeginRebalance(s, Join());
        s.Expect(StateOf(s) == "PreparingRebalance" && !IsStalled(s));
        s.Wait(80_000);
        s.Expect(StateOf(s) == "CompletingRebalance" && !IsStalled(s));

        s.Wait(20_000);
        s.Expect(StateOf(s) == "CompletingRebalance" && IsStalled(s));
    });

    [Fact]
    public void A_rebalance_for_other_topics_does_not_use_up_the_time_of_a_later_subscriber() => Scenario.Run(Plan, s =>
    {
        LetGroupRest(s);

        BeginRebalance(s, Join("first", Subscription("other")));
        s.Expect(StateOf(s) == "PreparingRebalance" && IsStalled(s));
        s.Wait(100_000);
        s.Expect(IsStalled(s));

        BeginRebalance(s, Join("second", Subscription(BrokerCluster.Topic)));
        s.Expect(StateOf(s) == "PreparingRebalance" && !IsStalled(s));
        s.Wait(100_000);
        s.Expect(IsStalled(s));
    });

    private static void LetGroupRest(Scenario s)
    {
        s.StartCluster();
        s.Write(3);
        s.CommitOffset(1);
        var earlier = s.Ask(1, Join()).MemberId;
        s.Ask(1, new LeaveGroupRequest { GroupId = Scenario.Group, Members = { new() { MemberId = earlier } } });
        s.Wait(100_000);
        s.Expect(StateOf(s) == "Empty" && IsStalled(s));
    }

    // The coordinator holds the answer until the rebalance ends, and later requests would queue behind it.
    private static void BeginRebalance(Scenario s, JoinGroupRequest join)
    {
        _ = s.SendAsync(1, join);
        s.Wait(1_000);
        s.HangUp(1);
    }

    private static byte[] Subscription(string topic) =>
        VersionPrefixed.ToArray(new ConsumerProtocolSubscription { Topics = { topic } }, 0);

    private static bool IsStalled(Scenario s) =>
        s.Ask(1, new DescribeClusterRequest { OutlookOfGroups = { Scenario.Group } }).Outlooks[0].Trend == "Stalled";

    private static string StateOf(Scenario s) =>
        s.Ask(1, new DescribeGroupsRequest { Groups = { Scenario.Group } }).Groups[0].GroupState;

    // A static member needs no first request for its id. With metadata that is no subscription, it reads all topics.
    private static JoinGroupRequest Join(string instanceId = "worker", byte[]? subscription = null) => new()
    {
        GroupId = Scenario.Group,
        MemberId = "",
        GroupInstanceId = instanceId,
        ProtocolType = "consumer",
        Protocols = { new() { Name = "range", Metadata = subscription } },
        SessionTimeoutMs = 300_000,
        RebalanceTimeoutMs = 300_000,
    };
}
