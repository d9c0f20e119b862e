namespace FastLog.Storage.Tests.Flushing;

public sealed class JournalGuardTests
{
    private readonly LogStand _stand = new();

    private SimulatedFileSystem Disk => _stand.Simulation!;

    private bool IsGuarded => Disk.DirectoryExists(_stand.GuardPath);

    [Fact]
    public async Task The_guard_survives_a_power_cut_and_goes_with_a_clean_stop()
    {
        Commit();
        Disk.Crash(survival: 0);
        Assert.True(IsGuarded);

        _stand.Start();
        Commit();
        await _stand.Directory.DisposeAsync();
        Disk.Crash(survival: 0);
        Assert.False(IsGuarded);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Earlier_releases_are_kept_out_from_the_first_entry_to_a_clean_stop(bool keepsJournal)
    {
        var format = new SideFile(Disk, Path.Combine(_stand.RootPath, "fastlog-format"));
        Commit();
        Disk.Crash(survival: 0);
        Assert.StartsWith("version=3\n", format.ReadText(), StringComparison.Ordinal);

        await new LogStand(Disk, options: LogStand.OptionsOf(keepsJournal)).Directory.DisposeAsync();
        Disk.Crash(survival: 0);

        Assert.StartsWith("version=1\n", format.ReadText(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_start_that_opens_no_log_completes_the_segments_and_removes_the_guard()
    {
        Commit();
        var written = _stand.ReadAll().Single();
        Disk.Crash(survival: 0);

        _ = new LogStand(Disk, logs: 0);
        Disk.Crash(survival: 0);

        Assert.False(IsGuarded);
        Assert.Equal(written, Disk.ReadAll(_stand.LogPath(0, SegmentNames.Log)));
    }

    [Fact]
    public async Task A_stop_removes_the_guard_though_another_log_was_never_opened()
    {
        _stand.Directory.CreateOrOpen(new TopicPartition("other", 0), LogStand.TopicId, _stand.Config);
        _stand.Kill();
        Commit();
        Assert.True(IsGuarded);

        await _stand.Directory.DisposeAsync();

        Assert.False(IsGuarded);
        _stand.CutPower(survival: 0);
        Assert.Single(_stand.ReadAll());
    }

    [Fact]
    public void Without_room_for_the_guard_the_segment_is_synced()
    {
        Disk.Fault = (call, _) => call == "mkdir" ? DiskException.OutOfSpace : 0;
        Commit();

        Assert.Equal((1, 1, false), (_stand.Log.DurableEndOffset, _stand.Log.RecoveryPoint, IsGuarded));
    }

    [Fact]
    public void A_marker_of_an_earlier_clean_stop_does_not_prevent_the_replay()
    {
        Commit();
        new CleanShutdownFile(Disk, _stand.RootPath).Write(7);

        _stand.CutPower(survival: 0);
        Assert.Equal((1, -1), (_stand.Log.LogEndOffset, _stand.Directory.PreviousBrokerEpoch));
        Assert.False(new CleanShutdownFile(Disk, _stand.RootPath).Exists);
    }

    [Fact]
    public void The_metadata_log_never_depends_on_the_journal()
    {
        var partition = new TopicPartition("__cluster_metadata", 0);
        var log = _stand.Directory.CreateOrOpen(partition, LogStand.TopicId, _stand.Config);
        log.Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0);
        Commit();
        Disk.Crash(survival: 0);
        Disk.Lose(_stand.JournalPath);

        var directory = new LogStand(Disk, logs: 0).Directory;

        Assert.Equal(1, directory.CreateOrOpen(partition, LogStand.TopicId, _stand.Config).LogEndOffset);
    }

    private void Commit()
    {
        _stand.Append();
        _stand.Flush();
    }
}
