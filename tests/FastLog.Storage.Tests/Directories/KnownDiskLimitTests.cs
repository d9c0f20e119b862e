using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Directories;

/// <summary>What a start knows of its device.</summary>
public sealed class KnownDiskLimitTests
{
    private static readonly DiskLimit Learned = new(123e6, 2_670);

    private readonly LogStand _stand = new();

    private DiskDevice Device => _stand.Directory.Disk.Device;

    [Fact]
    public async Task The_limit_survives_a_restart()
    {
        Device.Assume(Learned);

        await _stand.RestartCleanly();

        Assert.Equal(Learned, Device.Limit);
    }

    [Fact]
    public void The_limit_of_the_last_checkpoint_survives_a_power_cut()
    {
        Device.Assume(Learned);
        _stand.Directory.CheckpointRecoveryPoints();

        _stand.CutPower(survival: 0);

        Assert.Equal(Learned, Device.Limit);
    }

    [Fact]
    public void Settings_replace_what_was_learned_only_when_they_change()
    {
        _stand.Directory.DiskLimit.Configure(new(250e6, 0));
        Device.Assume(Learned);

        _stand.Directory.DiskLimit.Configure(new(250e6, 0));
        Assert.Equal(Learned, Device.Limit);

        _stand.Directory.DiskLimit.Configure(new(200e6, 0));
        Assert.Equal(Learned with { Bytes = 200e6 }, Device.Limit);
    }

    [Theory]
    [InlineData(123e6, 2_670, false)]
    [InlineData(125e6, 9_000, false)]
    [InlineData(60e6, 3_000, true)]
    [InlineData(250e6, 3_000, true)]
    [InlineData(125e6, 1_000, true)]
    public void Only_a_measurement_far_from_the_settings_contradicts_them(double bytes, double requests, bool does)
    {
        _stand.Directory.DiskLimit.Configure(new(125e6, 3_000));

        Device.Assume(new(bytes, requests));

        Assert.Equal(does, _stand.Directory.DiskLimit.ContradictsSettings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_setting_leaves_only_what_was_learned(bool hasLearned)
    {
        var before = hasLearned ? Learned : default;
        Device.Assume(before);

        _stand.Directory.DiskLimit.Configure(new(5e6, 100));
        _stand.Directory.DiskLimit.Configure(default);
        Assert.Equal(before, Device.Limit);

        _stand.Directory.DiskLimit.Configure(new(5e6, 100));
        await _stand.RestartCleanly();
        Assert.Equal(before, Device.Limit);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0")]
    [InlineData("0\n0\n")]
    [InlineData("0\n1\nNaN Infinity\n")]
    [InlineData("0\n1\n-5 -5\n")]
    [InlineData("0\n1\n1 1\n")]
    [InlineData("0\n1\n9000000000000000000 3000\n")]
    public async Task A_file_that_makes_no_sense_counts_as_missing(string text)
    {
        await _stand.Directory.DisposeAsync();
        new DiskLimitFile(_stand.Files, _stand.RootPath).WriteText(text);

        _stand.Start();

        Assert.Equal(default, Device.Limit);
        Assert.False(_stand.Directory.IsOffline);
    }
}
