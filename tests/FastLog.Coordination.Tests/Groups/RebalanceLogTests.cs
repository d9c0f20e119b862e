using FastLog.Coordination.Groups;
using FastLog.Coordination.Tests.Classic;
using FastLog.Coordination.Tests.Consumer;
using FastLog.Coordination.Tests.Streams;

namespace FastLog.Coordination.Tests.Groups;

public sealed class RebalanceLogTests
{
    [Fact]
    public void A_classic_group_names_the_silent_member_and_not_those_that_rejoin()
    {
        var shard = new ClassicShard();
        var ids = shard.StableGroup(2);
        shard.Pass(ClassicRequests.SessionMs - 1);
        shard.Heartbeat(ClassicRequests.Heartbeat(ids[0], 1));
        shard.Pass(1);
        shard.Join(ClassicRequests.Join(ids[0]));

        Assert.Equal([$"SessionExpired 1 {ids[1]}", $"Joined 2 {ids[0]}"], Listed(shard.Group));
    }

    [Fact]
    public void A_consumer_group_notes_only_what_its_log_took()
    {
        var runner = new TurnRunner();
        runner.Beat(Heartbeats.Joining("a", "t"));
        runner.RefusesNext = true;
        runner.Run(turn => runner.Protocol.Heartbeat(turn, Heartbeats.Origin, Heartbeats.Joining("b", "t"), _ => { }));
        runner.Advance(60_000);

        Assert.Equal(["SessionExpired 1 a", "Joined 1 a"], Listed(runner.Group()));
    }

    [Fact]
    public void A_streams_group_notes_who_came_and_went()
    {
        using var streams = new StreamsBench();
        streams.Send(StreamsBench.Join("a"));
        streams.Obey("a");
        streams.Send(new() { GroupId = "g", MemberId = "a", MemberEpoch = -1 });

        Assert.Equal(["Left 1 a", "Joined 1 a"], Listed(streams.Group));
    }

    [Theory]
    [InlineData(10, false, 1)]
    [InlineData(30_000, true, 20)]
    [InlineData(150_000, false, 20)]
    public void Only_rebalances_that_go_on_are_frequent(int gapMs, bool areFrequent, int keptCount)
    {
        var log = new RebalanceLog();
        for (var i = 1; i <= 50; i++)
        {
            log.Note(i * gapMs, new(RebalanceCause.Left, $"member-{i}"));
        }

        Assert.Equal((areFrequent, keptCount), (log.AreFrequent(50 * gapMs), log.List().Count()));
        Assert.False(log.AreFrequent((50 * gapMs) + 180_000));
    }

    private static IEnumerable<string> Listed(Group group) =>
        group.Rebalances.List().Select(one => $"{one.Cause} {one.MembersCount} {one.MemberId}");
}
