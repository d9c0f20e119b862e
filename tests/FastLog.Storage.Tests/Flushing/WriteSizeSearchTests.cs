using FastLog.Storage.Flushing.Planning;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>The search under given rates of the device, in MB/s for each window.</summary>
public sealed class WriteSizeSearchTests
{
    private readonly WriteSizeSearch _search = new(PlannerScale.Real);

    [Fact]
    public void A_device_whose_rate_swings_gets_no_trial_until_the_rate_is_level()
    {
        foreach (var megabytes in (int[])[53, 80, 48, 73, 55, 88, 60, 125, 120])
        {
            Observe(megabytes);
            Assert.Null(_search.BytesPerWrite);
        }

        Observe(130);

        Assert.NotNull(_search.BytesPerWrite);
        Assert.InRange(_search.DeviceBytesPerSecond, 124.9e6, 125.1e6);
    }

    [Fact]
    public void The_burst_after_a_failed_trial_does_not_count_against_the_next_trial()
    {
        Observe(125, 125, 125);
        var first = _search.BytesPerWrite;
        Observe(125, 125, 60, 60);
        Assert.Equal(first, _search.BytesPerWrite);

        Observe(150);
        var second = _search.BytesPerWrite;
        Observe(125, 125, 125, 125);

        Assert.True(second < first);
        Assert.True(_search.BytesPerWrite <= second);
    }

    [Fact]
    public void A_device_that_takes_all_its_bytes_with_small_writes_gets_no_trial_of_large_ones()
    {
        Observe([.. Enumerable.Repeat(125, 12)]);
        for (var window = 0; window < 300; window++)
        {
            Observe(125);
            Assert.InRange(_search.BytesPerWrite.GetValueOrDefault(), 1, 27_000 + IFile.BlockBytes);
        }
    }

    [Fact]
    public void A_plan_that_beat_only_a_slow_start_is_dropped_and_not_tried_again_at_once()
    {
        Observe([.. Enumerable.Repeat(100, 12), 140, 140, 140]);
        Assert.InRange(_search.DeviceBytesPerSecond, 139e6, 141e6);
        Assert.NotNull(_search.BytesPerWrite);

        Observe([.. Enumerable.Repeat(95, 10)]);
        for (var window = 0; window < 8; window++)
        {
            Assert.Null(_search.BytesPerWrite);
            Observe(140);
        }
    }

    // A plan with a size also makes the rounds larger, so its writes can be as large as they were before.
    [Fact]
    public void A_first_trial_that_saves_an_eighth_of_the_bytes_is_kept_even_if_its_writes_are_no_smaller()
    {
        CommitCost mixed = new(500, RecordBytes: 53_000_000, JournalBytes: 8_000_000, DeviceBytes: 62_500_000, 430);
        CommitCost direct = new(450, RecordBytes: 58_500_000, JournalBytes: 0, DeviceBytes: 60_500_000, 450);
        for (var window = 0; window < 30; window++)
        {
            var planned = _search.BytesPerWrite is null ? mixed : direct;
            _search.Observe(new(Seconds: 0.5, BusySeconds: 0.5, RoundsCount: 10, planned, planned.DeviceBytes));
            Assert.Equal(window >= 2, _search.BytesPerWrite is not null);
        }
    }

    [Fact]
    public void Producers_that_stop_during_a_trial_do_not_delay_the_next_trial()
    {
        for (var burst = 0; burst < 5; burst++)
        {
            Observe(125, 125, 125);
            Assert.NotNull(_search.BytesPerWrite);
            ObserveBusy(share: 0.7, 88);
            ObserveBusy(share: 0, 0);
        }
    }

    private void Observe(params int[] rates) => ObserveBusy(share: 1, rates);

    private void ObserveBusy(double share, params int[] rates)
    {
        foreach (var megabytes in rates)
        {
            var (planner, planned) = (new CommitPlanner(PlannerScale.Real), default(CommitCost));
            while (planned.DeviceBytes < megabytes * 500_000L)
            {
                (_, var cost, planner) = planner.Choose(27_000, mayUseJournal: true, _search.BytesPerWrite);
                planned += cost;
            }

            _search.Observe(new(Seconds: 0.5, 0.5 * share, RoundsCount: 20, planned, megabytes * 500_000L));
        }
    }
}
