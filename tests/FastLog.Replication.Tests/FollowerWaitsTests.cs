namespace FastLog.Replication.Tests;

public sealed class FollowerWaitsTests
{
    private readonly FollowerWaits _waits = new();

    [Fact]
    public void Only_the_time_in_which_the_leaders_disk_is_ahead_counts()
    {
        var mark = _waits.Mark;
        _waits.Note(2, 1_400);
        _waits.Note(FollowerWaits.Nobody, 1_410);

        Assert.Equal((10, 2), _waits.Since(mark, markedMs: 1_000, nowMs: 1_500));
    }

    [Fact]
    public void A_write_is_not_charged_for_the_wait_before_it_began()
    {
        _waits.Note(3, 1_000);

        Assert.Equal((500, 3), _waits.Since(_waits.Mark, markedMs: 5_000, nowMs: 5_500));
    }

    [Fact]
    public void A_follower_that_has_just_caught_up_keeps_the_blame_until_another_is_slow_for_long()
    {
        var mark = _waits.Mark;
        _waits.Note(3, 1_000);
        _waits.Note(3, 1_100);
        _waits.Note(2, 60_000);

        Assert.Equal((59_005, 3), _waits.Since(mark, markedMs: 1_000, nowMs: 60_005));
        Assert.Equal(2, _waits.Since(mark, markedMs: 1_000, nowMs: 61_000).FollowerId);
    }
}
