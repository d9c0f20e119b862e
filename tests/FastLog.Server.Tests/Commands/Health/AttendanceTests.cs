using FastLog.Operations.Presence;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>What follows from the answers to a roll call.</summary>
public sealed class AttendanceTests
{
    private static readonly ModelledOutage Well = new([1, 2, 3]);

    [Theory]
    [InlineData(false, false, "Silent")]
    [InlineData(true, false, "Unreached")]
    [InlineData(false, true, "Unreached")]
    public void A_broker_is_silent_only_if_another_says_that_it_misses_it(bool isOld, bool isRefused, string status)
    {
        var found = Take(Well with { Gone = [3], IsOld = isOld, IsRefused = isRefused });

        Assert.Equal(status, $"{found.StatusOf(found.Brokers[2])}");
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Without_a_controller_nobody_has_to_say_so(bool isOld, bool isRefused)
    {
        var found = Take(Well with { Gone = [2, 3], IsOld = isOld, IsRefused = isRefused });

        Assert.Equal([2, 3], found.BrokersThatAre(BrokerStatus.Silent));
    }

    [Theory]
    [InlineData(true, 0, 0, 0, 1)]
    [InlineData(true, 1, 0, 0, 2)]
    [InlineData(true, 1, 1, 0, 3)]
    [InlineData(true, 1, 1, 1, 1)]
    [InlineData(false, 0, 1, 1, 2)]
    public void Equal_brokers_take_turns_after_a_timeout(bool isOld, int first, int second, int third, int expectedId)
    {
        int[] counts = [first, second, third];
        var found = Take(Well with { Isolated = [1], IsOld = isOld });

        found = found with
        {
            QuorumTimeouts = found.Brokers.ToDictionary(one => one.Endpoint, one => counts[one.NodeId - 1]),
        };

        Assert.Equal(expectedId, found.Informant.NodeId);
    }

    [Fact]
    public void A_roll_call_waits_for_the_peers_of_a_broker_that_refuses_the_caller()
    {
        Assert.True(Take(Well with { Unreached = [3] }).MayHaveJustLostBroker);
        Assert.False(Take(Well with { Gone = [3] }).MayHaveJustLostBroker);
        Assert.False(Take(Well with { Unreached = [3], IsOld = true }).MayHaveJustLostBroker);
        Assert.False(Take(Well).MayHaveJustLostBroker);
    }

    [Fact]
    public void Two_rolls_agree_until_a_node_changes()
    {
        var separate = new ModelledOutage([101, 102, 103]);

        Assert.True(Take(Well).Agrees(Take(Well with { Lagging = [3] })));
        Assert.False(Take(Well).Agrees(Take(Well with { Unreached = [3] })));
        Assert.False(Take(Well with { Gone = [3] }).Agrees(Take(Well with { Gone = [3], Fenced = [3] })));
        Assert.False(Take(separate).Agrees(Take(separate with { Gone = [103] })));
        Assert.False(Take(separate).Agrees(Take(separate with { Gone = [102, 103], IsOld = true })));
    }

    private static Attendance Take(ModelledOutage outage) => outage.ToFacts().Attendance;
}
