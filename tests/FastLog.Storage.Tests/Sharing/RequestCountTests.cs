using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>A plan that thinks too little of a device's requests writes more bytes twice than it must.</summary>
public sealed class RequestCountTests
{
    private static readonly PlannerScale Scale = PlannerScale.Real;
    private static readonly DiskLimit Limit = new(100e6, 3_000);

    [Fact]
    public void A_commit_in_its_segment_saves_the_requests_of_the_write_out_that_it_takes_along()
    {
        var (alone, withJournaled) = (Round(), Round());

        Assert.True(alone.TryMove(16_000, isCached: false));
        Assert.True(withJournaled.TryMove(16_000, isCached: false, journaledBytes: 85_000));

        Assert.Equal(alone.Cost.Bytes, withJournaled.Cost.Bytes);
        Assert.Equal(alone.Cost.Requests - 0.5, withJournaled.Cost.Requests, tolerance: 1e-9);
    }

    [Theory]
    [InlineData(1_000, 1)]
    [InlineData(170_000, 1)]
    [InlineData(510_000, 3)]
    public void The_write_of_a_journal_step_is_counted_once(int sizeInBytes, double requests)
    {
        var cost = DiskCost.OfJournalStep(Scale, sizeInBytes) + DiskCost.OfStream(sizeInBytes, Scale);

        Assert.Equal(requests, cost.Requests, tolerance: 1e-9);
    }

    [Fact]
    public void A_load_that_ends_takes_no_requests_away()
    {
        var meter = new LimitMeter(Scale);
        meter.Assume(Limit, configured: Limit);

        Observe(meter, Window(megabytes: 100, movedCount: 1), windowsCount: 3);
        Observe(meter, Window(megabytes: 10, movedCount: 20), windowsCount: 1);
        Observe(meter, new DiskWindow { Seconds = 1 }, windowsCount: 2);

        Assert.Equal(Limit, meter.Limit);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Requests_rise_beyond_a_known_ceiling_only_while_commits_queue(bool isSaturated)
    {
        var meter = new LimitMeter(Scale);
        meter.Assume(Limit, configured: Limit);
        var window = Window(megabytes: 100, movedCount: 100);
        Assert.True(window.LacksRequests);

        Observe(meter, window, windowsCount: 100, isSaturated);

        Assert.Equal(isSaturated, meter.Limit.Requests > Limit.Requests);
    }

    private static void Observe(LimitMeter meter, DiskWindow window, int windowsCount, bool isSaturated = false)
    {
        for (var i = 0; i < windowsCount; i++)
        {
            meter.Observe(window, isSaturated);
        }
    }

    private static DiskWindow Window(int megabytes, int movedCount)
    {
        var round = Round();
        for (var i = 0; i < movedCount; i++)
        {
            round.TryMove(16_000, isCached: false);
        }

        var window = new DiskWindow { Seconds = 0.2, MovedBytes = megabytes * 200_000 };
        window.Add(round);
        return window;
    }

    // A hundred commits of 16 KB on a device that is too slow to write them twice.
    private static RoundSplit Round()
    {
        var load = new DiskLoad { SmallBytes = 60e6, SmallCommits = 3_750 };
        var round = new RoundSplit(DiskPlan.Of(Limit, load, [], DiskSettings.Default, before: default), Scale);
        for (var i = 0; i < 100; i++)
        {
            round.AddJournaled(16_000);
        }

        return round;
    }
}
