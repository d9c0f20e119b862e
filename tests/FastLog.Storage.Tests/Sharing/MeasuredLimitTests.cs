using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>What producers get of modelled devices whose limit is unknown, wrong or changing.</summary>
public sealed class MeasuredLimitTests
{
    private static readonly DiskLimit Usual = new(125e6, 3_000);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(0.5, 0.5)]
    [InlineData(0.5, 2)]
    [InlineData(2, 0.5)]
    [InlineData(2, 2)]
    [InlineData(1.1, 0.7)]
    [InlineData(1.5, 0.7)]
    [InlineData(1, 4)]
    public void Settings_may_be_missing_or_wrong(double bytesFactor, double requestsFactor)
    {
        var directory = On(new(125, 3_000));
        directory.Configure(new(bytesFactor * Usual.Bytes, requestsFactor * Usual.Requests));

        directory.Run(seconds: 30);

        Assert.InRange(directory.Run(seconds: 30).Megabytes, 85, 125);
        Assert.InRange(directory.Device.Limit.Bytes, 115e6, 135e6);
    }

    // The journal alone gives 62 MB/s on each of these, but 55 with 500 IOPS, which are too few for its write-out.
    [Theory]
    [InlineData(30_000, 16_300, 105)]
    [InlineData(3_000, 16_300, 92)]
    [InlineData(1_000, 16_300, 61)]
    [InlineData(500, 16_300, 54)]
    [InlineData(30_000, 100, 61)]
    public void A_capped_volume_ends_near_the_best_mix(int requestsPerSecond, int batchBytes, int megabytesMin)
    {
        var directory = new ModelDirectory(new(125, requestsPerSecond), TestSeed.Value)
        {
            BatchBytes = batchBytes,
            InFlightBytes = Math.Min(2_600_000, 5_000 * batchBytes),
        };
        directory.Run(seconds: 10);

        Assert.InRange(directory.Run(seconds: 60).Megabytes, megabytesMin, 125);
    }

    [Theory]
    [InlineData(300_000)]
    [InlineData(600_000)]
    [InlineData(1_000_000)]
    public void Producers_with_little_in_flight_lose_no_rate_to_writing_once(int inFlightBytes)
    {
        var directory = new ModelDirectory(new(125, 3_000), TestSeed.Value) { InFlightBytes = inFlightBytes };
        directory.Run(seconds: 10);

        Assert.InRange(directory.Run(seconds: 20).Megabytes, 60, 125);
    }

    // The stalls take 4 % of the time, so 104 MB/s is the most that this volume can give.
    [Fact]
    public void A_stall_of_the_machine_does_not_pass_for_a_lower_limit()
    {
        var rates = Enumerable.Range(TestSeed.Value, 7).Select(seed =>
        {
            var directory = new ModelDirectory(new(125, 30_000), seed) { StallShare = 0.13 };
            directory.Run(seconds: 10);
            return directory.Run(seconds: 60).Megabytes;
        }).Order().ToList();

        Assert.InRange(rates[3], 100, 125);
    }

    [Fact]
    public void A_disk_on_which_writes_are_dear_keeps_the_rate_of_the_journal()
    {
        // The journal gives about 270 MB/s here, and the segments alone 200.
        var directory = On(new(800, 10_000) { AddsTimes = true, BurstSeconds = 0 });

        Assert.InRange(directory.Run(seconds: 60).Megabytes, 255, 400);
    }

    // The journal gives 175 MB/s here, and writing once 150 at most.
    [Theory]
    [InlineData(0, 5)]
    [InlineData(175e6, 605)]
    [InlineData(270e6, 5)]
    public void The_lower_rate_of_many_small_syncs_does_not_pass_for_the_cap_of_a_disk(double storedBytes, int seconds)
    {
        var directory = On(new(350, 30_000) { SegmentSlowdown = 2 });
        directory.Device.Assume(new(storedBytes, 0));
        directory.Run(seconds);

        Assert.InRange(directory.Run(seconds: 30).Megabytes, 165, 180);
        Assert.InRange(directory.Device.Limit.Bytes, 330e6, 370e6);

        var volume = directory.Volume;
        (volume.BytesPerSecond, volume.RequestsPerSecond, volume.SegmentSlowdown) = (Usual.Bytes, Usual.Requests, 1);
        directory.Run(seconds: 15);

        Assert.InRange(directory.Run(seconds: 30).Megabytes, 85, 125);
    }

    // The journal gives 320 MB/s here.
    [Fact]
    public void Writing_once_that_costs_records_ends()
    {
        var directory = On(new(650, 60_000, latencyMs: 0.2) { SegmentSlowdown = 1.6 });
        directory.Device.Assume(new(640e6, 0));
        directory.Run(seconds: 5);

        Assert.InRange(directory.Run(seconds: 40).Megabytes, 305, 325);
    }

    [Fact]
    public void A_passing_dip_does_not_leave_a_disk_with_dear_syncs_writing_once()
    {
        var directory = On(new(350, 30_000) { SegmentSlowdown = 2 });
        directory.Run(seconds: 10);
        directory.Device.Assume(new(350e6, 2_600));
        directory.Volume.BytesPerSecond = 170e6;
        for (var i = 0; i < 50 && directory.Device.Limit.Bytes > 190e6; i++)
        {
            directory.Run(seconds: 0.2);
        }

        Assert.InRange(directory.Device.Limit.Bytes, 160e6, 190e6);

        directory.Volume.BytesPerSecond = 350e6;
        directory.Run(seconds: 30);

        Assert.InRange(directory.Run(seconds: 30).Megabytes, 165, 180);
    }

    [Theory]
    [InlineData(false, 6, 40)]
    [InlineData(true, 6, 40)]
    [InlineData(true, 120, 35)]
    [InlineData(false, 120, 35)]
    public void The_journal_is_back_half_a_minute_after_a_dip(bool hasKeys, int dipSeconds, int offered)
    {
        var directory = On(new(125, 3_000), offered);
        directory.Configure(hasKeys ? Usual : default);
        directory.Run(seconds: 5);
        directory.Volume.BytesPerSecond = 55e6;
        directory.Run(dipSeconds);
        Assert.InRange(directory.Device.Limit.Bytes, 50e6, 60e6);

        directory.Volume.BytesPerSecond = Usual.Bytes;
        directory.Run(seconds: 30);

        Assert.Equal(1, directory.Run(seconds: 5).JournalShare);
        Assert.InRange(directory.Device.Limit.Bytes, hasKeys ? Usual.Bytes : 2.2e6 * offered, 135e6);
        Assert.Contains(directory.Device.DescribeLimitNotes(), line => line.Contains("Z Recovered: limit "));
    }

    [Theory]
    [InlineData(50, 3_000, 1.5)]
    [InlineData(50, 3_000, 6)]
    [InlineData(125, 1_000, 6)]
    public void The_peak_is_back_half_a_minute_after_a_dip(int megabytes, int requests, double dipSeconds)
    {
        var directory = On(new(125, 3_000));
        directory.Configure(Usual);
        var before = directory.Run(seconds: 10).Megabytes;
        (directory.Volume.BytesPerSecond, directory.Volume.RequestsPerSecond) = (megabytes * 1e6, requests);
        directory.Run(dipSeconds);

        (directory.Volume.BytesPerSecond, directory.Volume.RequestsPerSecond) = Usual;
        directory.Run(seconds: 30);

        Assert.InRange(directory.Run(seconds: 5).Megabytes, 0.95 * before, 125);
    }

    [Theory]
    [InlineData(62)]
    [InlineData(66)]
    [InlineData(75)]
    public void Probes_of_a_limit_that_has_fallen_for_good_cost_little_latency(int offered)
    {
        var directory = On(new(125, 3_000), offered);
        directory.Configure(new(250e6, 3_000));
        directory.Run(seconds: 20);

        var outcome = directory.Run(seconds: 70);

        Assert.InRange(outcome.LatencyMs, 0, 40);
        Assert.InRange(directory.Device.Limit.Bytes, 115e6, 135e6);
        Assert.Contains(directory.Device.LimitNotes, note => note.Evidence.Finding == LimitFinding.Confirmed);
    }

    [Fact]
    public void The_plan_follows_a_volume_that_bursts_and_is_then_throttled()
    {
        var directory = On(new(250, 30_000));
        Assert.InRange(directory.Run(seconds: 60).Megabytes, 200, 250);

        (directory.Volume.BytesPerSecond, directory.Volume.RequestsPerSecond) = (125e6, 1_000);
        directory.Run(seconds: 3);
        Assert.InRange(directory.Run(seconds: 60).Megabytes, 60, 125);
        Assert.InRange(directory.Device.Limit.Bytes, 115e6, 135e6);

        (directory.Volume.BytesPerSecond, directory.Volume.RequestsPerSecond) = (250e6, 30_000);
        directory.Run(seconds: 10);
        Assert.InRange(directory.Run(seconds: 30).Megabytes, 200, 250);
    }

    [Theory]
    [InlineData(52, 1)]
    [InlineData(58, 0)]
    public void Records_are_written_once_before_any_commit_has_queued(int offered, int journalShare)
    {
        var directory = On(new(125, 30_000), offered);
        directory.Configure(new(125e6, 30_000));
        directory.Run(seconds: 2);

        Assert.Equal(journalShare, directory.Run(seconds: 10).JournalShare, tolerance: 0.5);
        Assert.Equal(0, directory.Device.CommitLoad.SaturatedSeconds);
    }

    [Fact]
    public void A_load_that_fits_only_when_written_once_keeps_that_plan_until_it_falls()
    {
        var directory = On(new(125, 30_000), offered: 76);
        directory.Run(seconds: 10);
        for (var second = 0; second < 45; second++)
        {
            Assert.InRange(directory.Run(seconds: 1).JournalShare, 0, 0.85);
        }

        directory.OfferedMegabytes = 20;
        directory.Run(seconds: 2);

        Assert.Equal(1, directory.Run(seconds: 10).JournalShare);
        Assert.Null(directory.Device.CommitLoad.BytesPerWrite);
    }

    [Fact]
    public void The_journal_gets_the_same_load_back_when_the_device_has_become_faster()
    {
        var directory = new ModelDirectory(new(20, 1_000, latencyMs: 2)) { LogsCount = 24, OfferedMegabytes = 11 };
        directory.Run(seconds: 30);
        Assert.NotNull(directory.Device.CommitLoad.BytesPerWrite);

        directory.Volume.BytesPerSecond = 100e6;
        directory.Run(seconds: 600);

        Assert.Equal(1, directory.Run(seconds: 10).JournalShare);
    }

    [Fact]
    public void Measuring_a_device_again_delays_its_producers_only_for_a_moment()
    {
        var directory = new ModelDirectory(new(20, 1_000, latencyMs: 2)) { LogsCount = 24, OfferedMegabytes = 12 };
        directory.Run(seconds: 30);

        var outcome = directory.Run(seconds: 700);

        Assert.InRange(outcome.JournalShare, 0, 0.5);
        Assert.InRange(outcome.LatencyMs, 0, 100);
        Assert.InRange(directory.Device.Limit.Bytes, 18.5e6, 21.5e6);
    }

    [Fact]
    public void Commits_that_queue_at_a_rising_rate_show_no_cap()
    {
        var directory = On(new(40, 3_000), offered: 50);
        foreach (var megabytes in (int[])[48, 65, 80, 125])
        {
            directory.Volume.BytesPerSecond = megabytes * 1e6;
            directory.Run(seconds: 0.2);
        }

        directory.Run(seconds: 10);

        Assert.Equal(1, directory.Run(seconds: 5).JournalShare);
    }

    // Without a limit the journal would take all commits until it is full, and producers would then stall for seconds.
    [Theory]
    [InlineData(0, 112, 0)]
    [InlineData(55, 112, 112)]
    [InlineData(15, 20, 110)]
    public void Windows_that_swing_show_a_cap_only_beside_background_work(
        int readMegabytes, int leastMegabytes, int limitMegabytes)
    {
        var meter = new LimitMeter(PlannerScale.Real);

        foreach (var megabytes in (long[])[137, leastMegabytes, 132])
        {
            var (moved, read) = (megabytes * 1_000_000, readMegabytes * 1_000_000);
            meter.Observe(new() { Seconds = 1, MovedBytes = moved, BackgroundBytes = read }, isSaturated: true);
        }

        Assert.Equal(limitMegabytes * 1e6, meter.Limit.Bytes, tolerance: 1);
    }

    [Fact]
    public void A_burst_of_records_takes_the_journal_at_once_on_a_disk_without_requests_to_spare()
    {
        var load = new DiskLoad { SmallBytes = 275e6, SmallCommits = 16_000 };

        var plan = DiskPlan.Of(new(370e6, 3_275), load, [], DiskSettings.Default, before: default);

        Assert.Equal((64 * 1024, false), (plan.AtOnceBytesMax, plan.MovesCommits));
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(200_000, 0)]
    public void A_load_with_nothing_to_save_keeps_its_way(int batchBytes, int journalShare)
    {
        var directory = new ModelDirectory(new(125, 3_000)) { BatchBytes = batchBytes, LogsCount = 500 };
        directory.Run(seconds: 5);

        Assert.Equal(journalShare, directory.Run(seconds: 30).JournalShare);
        Assert.False(directory.Device.Plan.MovesCommits);
    }

    [Fact]
    public void The_load_says_that_the_journal_takes_half_of_a_saturated_device()
    {
        var directory = new ModelDirectory(new(125, 3_000)) { BatchBytes = 100, LogsCount = 500 };

        directory.Run(seconds: 60);

        var load = directory.Device.CommitLoad;
        Assert.InRange(load.SaturatedShare, 0.95, 1);
        Assert.InRange(load.JournalShare, 0.48, 0.5);
        Assert.InRange(load.DeviceBytesPerSecond, 120e6, 130e6);
    }

    // Unbounded rounds take the 10 MB in two turns, which allows 185, 161 and 122 MB/s.
    [Theory]
    [InlineData(1, 165)]
    [InlineData(3, 145)]
    [InlineData(8, 110)]
    public void Short_rounds_do_not_teach_a_low_limit_on_a_disk_with_slow_syncs(double latencyMs, int megabytesMin)
    {
        var directory = new ModelDirectory(new(200, 20_000, latencyMs) { BurstSeconds = 0 }, TestSeed.Value)
        {
            BatchBytes = 130_000,
            InFlightBytes = 10_000_000,
        };
        directory.Run(seconds: 60);

        Assert.InRange(directory.Run(seconds: 30).Megabytes, megabytesMin, 200);
    }

    [Fact]
    public void A_probe_ends_although_the_load_neither_exceeds_the_limit_nor_queues()
    {
        var directory = On(new(250, 6_000), offered: 57);
        directory.Device.Assume(Usual);

        directory.Run(seconds: 30);

        Assert.Contains(directory.Device.LimitNotes, note => note.Evidence.Finding == LimitFinding.Confirmed);
    }

    [Fact]
    public void A_slow_journal_volume_counts_as_overloaded()
    {
        var directory = new ModelDirectory(new(125, 3_000)) { JournalVolume = new(5, 3_000) };

        directory.Run(seconds: 40);

        Assert.InRange(directory.Device.CommitLoad.OverloadedSeconds, 35, 40);
    }

    [Fact]
    public void A_slow_volume_counts_as_overloaded_although_its_rounds_have_few_bytes()
    {
        var directory = new ModelDirectory(new(4.8, 1_000)) { OfferedMegabytes = 6, InFlightBytes = 1_000_000 };
        directory.Configure(new(20e6, 1_000));
        directory.AddBystanders(scale: 0.1);

        directory.Run(seconds: 40);

        // Health names a degraded volume at two thirds of the time.
        Assert.InRange(directory.Device.CommitLoad.OverloadedSeconds, 30, 40);
    }

    [Fact]
    public void A_device_on_which_commits_queue_only_for_moments_has_no_limit()
    {
        var directory = On(new(2_000, 100_000, latencyMs: 0.2), offered: 100);
        for (var i = 0; i < 10; i++)
        {
            directory.Volume.BytesPerSecond = 2e9;
            directory.Run(seconds: 1);
            directory.Volume.BytesPerSecond = 50e6;
            directory.Run(seconds: 0.3);
        }

        Assert.Equal(default, directory.Device.Limit);
    }

    [Fact]
    public void A_step_that_found_its_file_synced_does_not_make_all_others_look_slow()
    {
        var latency = new DiskLatency();

        foreach (var seconds in (double[])[0.009, 0.008, 0.008, 0.000_02, 0.008, 0.1, 0.1, 0.1])
        {
            latency.NoteStep(began: 0, seconds, isJournal: true, isFull: false);
        }

        Assert.Equal(0.008, latency.Seconds);
    }

    // Producers with 2.6 MB in flight fill a volume of 125 MB/s with steps of about 20 ms.
    [Theory]
    [InlineData(0.1, 3.9, false)]
    [InlineData(0.1, 4.1, true)]
    [InlineData(5.3, 16, false)]
    [InlineData(5.3, 20, true)]
    [InlineData(8, 20, false)]
    public void A_queue_shows_on_a_volume_with_a_high_latency_too(double latencyMs, double stepMs, bool isSlow)
    {
        var latency = new DiskLatency();
        for (var i = 0; i < 3; i++)
        {
            latency.NoteStep(began: 0, latencyMs / 1000, isJournal: true, isFull: false);
        }

        Assert.Equal(isSlow, latency.NoteStep(began: 1, 1 + (stepMs / 1000), isJournal: true, isFull: false) > 0);
    }

    // Both copies would take 140 MB/s, and the guess of the requests is too low for a gain.
    [Fact]
    public void Batches_of_12_KB_find_the_requests_that_make_writing_once_worthwhile()
    {
        var directory = new ModelDirectory(new(125, 3_000), TestSeed.Value)
        {
            BatchBytes = 12_000,
            OfferedMegabytes = 70,
        };
        directory.Run(seconds: 20);

        Assert.InRange(directory.Run(seconds: 20).Megabytes, 68, 72);
    }

    // With too many requests in its plan, such a volume answers rounds only a little later and moves fewer bytes.
    [Fact]
    public void A_volume_with_a_high_latency_shows_that_the_plan_has_too_many_requests()
    {
        var directory = On(new(125, 3_000, latencyMs: 5));
        directory.Device.Assume(Usual with { Requests = 3_900 });

        directory.Run(seconds: 10);

        Assert.Contains(directory.Device.LimitNotes, note => note.Evidence.Finding == LimitFinding.TooManyRequests);
        Assert.InRange(directory.Run(seconds: 20).Megabytes, 85, 125);
    }

    [Fact]
    public void A_confirmed_ceiling_of_requests_outlasts_one_stall_but_not_a_lower_cap()
    {
        var stalled = new DiskLimit(60e6, 900);
        var confirmed = default(RequestCeiling).After(Usual, Usual, now: 10).After(Usual, Usual, now: 20);

        // The stall does not make the requests wait longer at the ceiling either.
        var ceiling = confirmed.After(stalled, Usual, now: 60);
        Assert.Equal((3_000, 20), (ceiling.Raise(Usual with { Requests = 2_900 }, mayPass: false), ceiling.At));

        ceiling = ceiling.After(stalled, Usual, now: 61);
        Assert.Equal(900, ceiling.Raise(Usual with { Requests = 800 }, mayPass: false));
    }

    [Fact]
    public void A_stall_does_not_bring_back_a_ceiling_that_the_requests_have_passed()
    {
        var confirmed = default(RequestCeiling).After(Usual, Usual, now: 10).After(Usual, Usual, now: 20);

        Assert.False(confirmed.After(new(60e6, 900), Usual with { Requests = 9_000 }, now: 60).IsConfirmed);
    }

    private static ModelDirectory On(ModelVolume volume, double offered = 1e5) =>
        new(volume, TestSeed.Value) { OfferedMegabytes = offered };
}
