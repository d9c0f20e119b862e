namespace FastLog.Storage.Tests;

/// <summary>A disk on which not one byte is left: what frees space must still be possible, and all the space must come
/// back.</summary>
public sealed class FullDiskTests
{
    private const int RecordsCount = 40;
    private const int ReserveBytes = 16_000;

    private static readonly LogConfig Small = new()
    {
        SegmentBytes = 2000,
        RetentionBytes = 4000,
        FileDeleteDelayMs = 60_000
    };

    [Theory]
    [InlineData(ReserveBytes, DiskException.OutOfSpace)]
    [InlineData(ReserveBytes, 122)]
    [InlineData(0, DiskException.OutOfSpace)]
    public void Retention_gives_the_space_of_old_segments_back_at_once(int reserveBytes, int errno)
    {
        var stand = Full(reserveBytes, errno);
        var usedBytes = stand.Simulation!.UsedBytes();
        Assert.InRange(stand.Directory.DeleteOldSegments([new(LogStand.Partition, RecordsCount)]), 5, 100);
        stand.Directory.Space.Removal.RemoveDue();
        stand.Directory.Space.KeepReserve();
        Assert.InRange(usedBytes - stand.Simulation.UsedBytes(), 5 * 1500, long.MaxValue);
        Assert.Equal(RecordsCount, stand.MustAppend(TestBatches.Make(1)).BaseOffset);

        stand.Flush();
        var start = stand.Log.LogStartOffset;
        stand.CutPower(survival: 0);
        Assert.Equal((start, RecordsCount + 1), (stand.Log.LogStartOffset, stand.Log.LogEndOffset));
    }

    [Theory]
    [InlineData(ReserveBytes)]
    [InlineData(0)]
    public void A_crash_at_any_step_of_that_leaves_a_log_that_starts_where_its_segments_do(int reserveBytes)
    {
        var steps = 0;
        for (var isDone = false; !isDone; steps++)
        {
            var stand = Full(reserveBytes);
            stand.Simulation!.StepsToCrash = steps;
            try
            {
                stand.Directory.DeleteOldSegments([new(LogStand.Partition, RecordsCount)]);
                stand.Directory.Space.Removal.RemoveDue();
                isDone = true;
            }
            catch (SimulatedCrashException)
            {
            }

            stand.CutPower();
            Assert.True(RecordsCount == stand.Log.LogEndOffset, $"step {steps}");
            Assert.True(RecordsCount - stand.Log.LogStartOffset == stand.ReadAll().Count, $"step {steps}");
        }

        Assert.InRange(steps, 20, 500);
    }

    [Fact]
    public void Records_can_be_deleted()
    {
        var stand = Full(ReserveBytes);
        var usedBytes = stand.Simulation!.UsedBytes();
        stand.Log.AdvanceLogStart(RecordsCount - 1);
        stand.Directory.Space.Removal.RemoveDue();
        Assert.InRange(usedBytes - stand.Simulation.UsedBytes(), 5 * 1500, long.MaxValue);
        stand.CutPower(survival: 0);
        Assert.Equal((RecordsCount - 1, RecordsCount), (stand.Log.LogStartOffset, stand.Log.LogEndOffset));
    }

    [Theory]
    [InlineData(ReserveBytes)]
    [InlineData(0)]
    public void A_deleted_log_gives_its_space_back_at_once_and_its_name_is_free(int reserveBytes)
    {
        var stand = Full(reserveBytes);
        stand.Delete();
        stand.Directory.Space.Removal.RemoveDue();
        stand.Directory.Space.KeepReserve();
        Assert.Empty(stand.Files.ListDirectories(stand.RootPath));
        var anew = stand.Directory.CreateOrOpen(LogStand.Partition, Guid.NewGuid(), Small);
        Assert.Equal((0, 0), (anew.LogStartOffset, anew.LogEndOffset));
    }

    [Fact]
    public void What_is_given_up_of_the_reserve_is_for_what_frees_space_and_not_for_producers()
    {
        var stand = Full(ReserveBytes);
        var batch = TestBatches.Sequence(TestBatches.Make(1, new string('x', 300)));
        Assert.Equal(AppendError.NoSpace, stand.Log.Append(batch, AppendOrigin.Client, 0).Error);
        Assert.Equal(AppendError.None, stand.Log.Append(batch, AppendOrigin.RaftLeader, 0, mayUseReserve: true).Error);
        // There is room for it now, but it is not the producer's; nor is it a new log's.
        Assert.Equal(AppendError.NoSpace, stand.Log.Append(batch, AppendOrigin.Client, 0).Error);
        var refused = Assert.Throws<DiskException>(
            () => stand.Directory.CreateOrOpen(new("other", 0), Guid.NewGuid(), Small));
        Assert.True(refused.IsOutOfSpace);

        stand.Simulation!.CapacityBytes = long.MaxValue;
        stand.Directory.CreateOrOpen(new("other", 0), Guid.NewGuid(), Small);
        Assert.Equal(AppendError.None, stand.Log.Append(batch, AppendOrigin.Client, 0).Error);
        Assert.Equal(ReserveBytes, stand.Files.FileLength(Path.Combine(stand.RootPath, SpaceReserve.FileName)));
    }

    [Fact]
    public async Task A_directory_stops_cleanly_and_starts_again()
    {
        var stand = Full(ReserveBytes);
        await stand.RestartCleanly();
        Assert.True(stand.Directory.WasCleanShutdown);
        Assert.Equal(RecordsCount, stand.ReadAll().Count);
        Assert.InRange(stand.Directory.DeleteOldSegments([new(LogStand.Partition, RecordsCount)]), 5, 100);
    }

    [Theory]
    [InlineData(ReserveBytes, true)]
    [InlineData(ReserveBytes, false)]
    [InlineData(0, true)]
    public void A_directory_recovers_after_a_crash(int reserveBytes, bool isPowerCut)
    {
        var stand = Full(reserveBytes);
        if (isPowerCut)
        {
            stand.CutPower();
        }
        else
        {
            stand.Kill();
        }

        Assert.Equal(RecordsCount, stand.ReadAll().Count);
    }

    [Fact]
    public void Where_there_was_never_a_reserve_the_commit_journal_makes_room_for_one()
    {
        LogStand stand = new(config: Small, options: LogStand.Options);
        stand.MustAppend(TestBatches.Make(1));
        stand.Flush();
        var simulation = stand.Simulation!;
        simulation.CapacityBytes = simulation.UsedBytes();
        simulation.Kill();
        LogStand later = new(simulation, Small, options: LogStand.Options with { SpaceReserveBytes = ReserveBytes });
        Assert.Single(later.ReadAll());
        Assert.Equal(ReserveBytes, simulation.FileLength(Path.Combine(later.RootPath, SpaceReserve.FileName)));
    }

    [Fact]
    public void A_reserve_that_somebody_deleted_or_that_has_holes_is_made_anew()
    {
        var stand = Full(ReserveBytes);
        var path = Path.Combine(stand.RootPath, SpaceReserve.FileName);
        stand.Simulation!.DeleteFile(path);
        stand.Log.AdvanceLogStart(1);
        stand.Simulation.CapacityBytes = long.MaxValue;
        stand.CutPower(survival: 0);
        Assert.Equal(ReserveBytes, stand.Files.FileLength(path));
        Assert.Equal(1, stand.Log.LogStartOffset);
    }

    private static LogStand Full(int reserveBytes, int errno = DiskException.OutOfSpace)
    {
        LogStand stand = new(
            config: Small, options: LogStand.OptionsOf(hasJournal: false) with { SpaceReserveBytes = reserveBytes });
        for (var i = 0; i < RecordsCount; i++)
        {
            stand.MustAppend(TestBatches.Make(1, new string('x', 400), timestampMs: ManualClock.StartMs + i));
        }

        stand.Flush();

        // An idle log has no space reserved ahead.
        stand.Clock.NowMs += 5_000;
        stand.Directory.WriteBehind();
        stand.Simulation!.FullError = errno;
        stand.Simulation.CapacityBytes = stand.Simulation.UsedBytes();
        return stand;
    }
}
