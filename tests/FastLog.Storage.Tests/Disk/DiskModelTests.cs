using FastLog.Platform;
using FastLog.Storage.Tests.Flushing;

namespace FastLog.Storage.Tests.Disk;

/// <summary>What a broker learns of its device.</summary>
public sealed class DiskModelTests
{
    private static readonly DiskLimit Usual = new(125e6, 3_000);

    private readonly DiskModel _model = new();

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(0.5, 0.5)]
    [InlineData(0.5, 2)]
    [InlineData(2, 0.5)]
    [InlineData(2, 2)]
    public void Settings_may_be_missing_or_wrong_by_a_factor_of_two(double bytesFactor, double requestsFactor)
    {
        var volume = new ModelVolume(seed: 1);
        volume.Device.Assume(new(bytesFactor * Usual.Bytes, requestsFactor * Usual.Requests));

        volume.Run(seconds: 30);

        Assert.InRange(volume.Run(seconds: 30).Megabytes, 85, 125);
        Assert.InRange(volume.Device.Limit.Bytes, 115e6, 135e6);
    }

    [Theory]
    [InlineData(1.1)]
    [InlineData(1.2)]
    [InlineData(1.5)]
    public void Bytes_that_were_taken_for_too_many_are_not_put_down_to_a_lack_of_requests(double bytesFactor)
    {
        var volume = new ModelVolume(seed: 1) { LogBytes = 16_000, Jitter = 0.05 };
        volume.Device.Assume(new(bytesFactor * Usual.Bytes, 2_000));

        volume.Run(seconds: 15);

        Assert.InRange(volume.Device.Limit.Bytes, 120e6, 130e6);
        Assert.InRange(volume.Device.Limit.Requests, 2_500, 3_800);
    }

    [Fact]
    public void The_limit_settles_at_the_bytes_of_a_volume_and_a_little_below_its_requests()
    {
        var volume = new ModelVolume(seed: 1) { BytesPerSecond = 123e6, WritesPerSecond = 2_900, Jitter = 0.05 };
        volume.Run(seconds: 10);

        var settledCount = Enumerable.Range(0, 200).Count(_ =>
        {
            volume.Run(seconds: 1);
            return volume.Device.Limit is { Bytes: > 120e6 and < 126e6, Requests: > 2_600 and < 2_800 };
        });

        // The other seconds are trials.
        Assert.InRange(settledCount, 190, 200);
    }

    [Fact]
    public void A_volume_of_500_requests_keeps_the_rate_of_the_journal()
    {
        var volume = new ModelVolume(seed: 1) { WritesPerSecond = 500, LogBytes = 16_000 };

        volume.Run(seconds: 10);

        Assert.InRange(volume.Run(seconds: 60).Megabytes, 59, 65);
    }

    // The journal gives 175 MB/s here, and saving 150 at most.
    [Theory]
    [InlineData(0)]
    [InlineData(175e6)]
    [InlineData(270e6)]
    public void The_lower_rate_of_many_small_syncs_does_not_pass_for_the_cap_of_a_disk(double assumedBytes)
    {
        var volume = new ModelVolume(seed: 1) { BytesPerSecond = 350e6, WritesPerSecond = 30_000, SegmentSlowdown = 2 };
        volume.Device.Assume(new(assumedBytes, 0));
        volume.Run(seconds: 5);

        Assert.InRange(volume.Run(seconds: 30).Megabytes, 168, 180);
        Assert.InRange(volume.Device.Limit.Bytes, 330e6, 370e6);

        (volume.BytesPerSecond, volume.WritesPerSecond, volume.SegmentSlowdown) = (Usual.Bytes, Usual.Requests, 1);
        volume.Run(seconds: 15);

        Assert.InRange(volume.Run(seconds: 30).Megabytes, 85, 125);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Saving_that_lost_to_the_journal_for_too_many_requests_comes_back_with_fewer(double requestsFactor)
    {
        var volume = new ModelVolume(seed: 1) { LogBytes = 16_000, Jitter = 0.05 };
        volume.Device.Assume(Usual with { Requests = requestsFactor * Usual.Requests });
        volume.Run(seconds: 8);

        Assert.InRange(volume.Run(seconds: 15).Megabytes, 72, 125);
    }

    [Fact]
    public void A_stall_gives_the_journal_no_turn_and_new_settings_end_one()
    {
        _model.Assume(Usual);
        var slow = new DiskWindow(0.2, 20e6, IsSaturated: true) { SavedShare = 0.3 };

        _model.Observe(slow with { Seconds = 2 });
        Assert.True(_model.AllowsSaving);

        Observe(seconds: 1, slow);
        Assert.False(_model.AllowsSaving);

        _model.Assume(Usual);
        Assert.True(_model.AllowsSaving);
    }

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(true, true, 0)]
    [InlineData(true, false, 3)]
    public void A_cap_costs_the_journal_few_windows_and_none_while_saving_keeps_up(
        bool isSaturated, bool heldWorkBack, int expectedCount)
    {
        _model.Assume(Usual);
        var window = new DiskWindow(0.2, Usual.Bytes, isSaturated) { HeldWorkBack = heldWorkBack };

        var journalCount = Enumerable.Range(0, 3_000).Count(_ =>
        {
            _model.Observe(window with { SavedShare = _model.AllowsSaving ? 0.5 : 0 });
            return !_model.AllowsSaving;
        });

        Assert.Equal(expectedCount, journalCount);
    }

    [Theory]
    [InlineData(40e6)]
    [InlineData(500e6)]
    public void The_limit_follows_the_end_of_a_burst_and_a_resize_within_seconds(double bytesPerSecond)
    {
        Observe(seconds: 10, new(0.2, Usual.Bytes, IsSaturated: true));
        Assert.Equal(Usual.Bytes, _model.Limit.Bytes, tolerance: 1);

        Observe(seconds: 4, new(0.2, bytesPerSecond, IsSaturated: true));

        Assert.InRange(_model.Limit.Bytes / bytesPerSecond, 0.95, 1.05);
    }

    [Fact]
    public void A_device_on_which_commits_queue_only_for_moments_has_no_limit()
    {
        for (var i = 0; i < 10; i++)
        {
            Observe(seconds: 1, new(0.2, 2e9, IsSaturated: false));
            Observe(seconds: 0.4, new(0.2, 50e6, IsSaturated: true));
        }

        Assert.Equal(default, _model.Limit);
    }

    [Fact]
    public void A_limit_is_doubted_only_while_it_holds_work_back_and_is_not_met()
    {
        _model.Assume(Usual);
        Observe(seconds: 600, new(0.2, 10e6, IsSaturated: false));
        Assert.InRange(_model.UsableBytesPerSecond, 115e6, 125e6);

        Observe(seconds: 90, new(0.2, 118e6, IsSaturated: false) { HeldWorkBack = true });
        Assert.InRange(_model.UsableBytesPerSecond, 200e6, 250e6);

        Observe(seconds: 1, new(0.2, Usual.Bytes, IsSaturated: true) { HeldWorkBack = true });
        Assert.InRange(_model.UsableBytesPerSecond, 115e6, 125e6);
    }

    [Fact]
    public void A_step_that_found_its_file_synced_does_not_make_all_others_look_slow()
    {
        Array.ForEach([0.009, 0.008, 0.008, 0.000_02, 0.008, 0.1, 0.1, 0.1], _model.NoteCommit);

        Assert.Equal(0.008, _model.LatencySeconds);
    }

    private void Observe(double seconds, DiskWindow window)
    {
        for (var i = 0; i < Math.Round(seconds / window.Seconds); i++)
        {
            _model.Observe(window);
        }
    }
}
