using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Flushing;

public sealed class WritebackTests
{
    private const int StepBytes = 1_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly byte[] TwoSteps = TestBatches.Make(1, new string('v', 2 * StepBytes));

    private readonly List<(long Position, long SizeInBytes)> _written = [];

    [Fact]
    public void Each_full_step_is_written_once_and_counts_as_no_sync()
    {
        var (stand, random) = (Open(), new Random(1));

        for (var i = 0; i < 100; i++)
        {
            stand.Append(text: new string('v', random.Next(i % 10 == 0 ? 4 * StepBytes : StepBytes / 2)));
            stand.Directory.RunWriteback();

            var steps = Enumerable.Range(0, (int)(stand.Log.Totals.Bytes / StepBytes));
            Assert.Equal(steps.Select(step => ((long)step * StepBytes, (long)StepBytes)), _written);
        }

        Assert.Equal((100, 0), (stand.Log.LogEndOffset, stand.Log.RecoveryPoint));
    }

    [Fact]
    public void A_log_that_syncs_before_it_acknowledges_is_left_to_the_flusher()
    {
        var stand = Open(flushMessages: 1);
        stand.MustAppend(TwoSteps);

        stand.Directory.RunWriteback();

        Assert.Empty(_written);
    }

    [Theory]
    [InlineData("roll")]
    [InlineData("cut")]
    [InlineData("delete")]
    public void Steps_of_a_segment_that_was_synced_or_deleted_meanwhile_are_dropped(string change)
    {
        var stand = Open();
        stand.MustAppend(TwoSteps);
        Action act = change switch
        {
            "roll" => () => stand.Log.Roll(),
            "cut" => () => stand.Log.TruncateTo(0),
            _ => stand.Delete,
        };

        act();
        stand.Directory.RunWriteback();

        Assert.Equal((0, false), (_written.Count, stand.Directory.IsOffline));
    }

    [Theory]
    [InlineData(DiskException.InputOutputError)]
    [InlineData(DiskException.OutOfSpace)]
    public async Task A_failed_step_takes_the_directory_offline(int error)
    {
        var stand = Open();
        stand.MustAppend(TwoSteps);
        stand.Simulation!.StartFault = _ => error;

        stand.Directory.RunWriteback();

        Assert.Equal(AppendError.StorageError, stand.Append().Error);
        await stand.RestartCleanly();
        Assert.False(stand.Directory.WasCleanShutdown);
    }

    [Fact]
    public async Task A_sync_beside_a_step_waits_for_it_and_fails_with_it()
    {
        var stand = Open();
        stand.MustAppend(TwoSteps);
        var segment = stand.Log.Set.Segments[^1].Appender;
        Exception? syncFailure = null;
        Thread syncing = new(() => syncFailure = Record.Exception(segment.SyncRecords));
        stand.Simulation!.StartFault = _ =>
        {
            syncing.Start();
            SpinWait.SpinUntil(
                () => (syncing.ThreadState & (ThreadState.WaitSleepJoin | ThreadState.Stopped)) != 0, Patience);
            return DiskException.InputOutputError;
        };
        TaskCompletionSource<Exception> stepFailure = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Writeback writeback = new(new(stand.RootPath), StepBytes, stepFailure.SetResult);

        writeback.NoteWritten(segment, position: 0, StepBytes);

        Assert.IsType<DiskException>(await stepFailure.Task.WaitAsync(Patience));
        writeback.Stop();
        Assert.True(syncing.Join(Patience));
        Assert.Equal("sync_file_range", Assert.IsType<DiskException>(syncFailure).Operation);
    }

    [Fact]
    public void Steps_give_way_to_a_sync_of_their_segment()
    {
        var stand = Open();
        stand.MustAppend(TwoSteps);
        stand.Simulation!.OnSyncing = _ =>
        {
            stand.MustAppend(TwoSteps);
            stand.Directory.RunWriteback();
        };

        stand.Log.Set.Segments[^1].Appender.SyncRecords();
        stand.MustAppend(TwoSteps);
        stand.Directory.RunWriteback();

        Assert.Equal([(4 * StepBytes, StepBytes), (5 * StepBytes, StepBytes)], _written);
    }

    [Fact]
    public void The_kernel_takes_a_step_that_reaches_beyond_a_cut()
    {
        var path = Path.GetTempFileName();
        using var file = new PosixFileSystem().Open(path, FileOpenMode.ReadWrite);
        File.Delete(path);
        file.Write(0, TwoSteps);

        file.WriteBack(position: 0, 10 * StepBytes);

        Assert.Equal(TwoSteps.Length, file.Length);
    }

    private LogStand Open(long flushMessages = long.MaxValue)
    {
        var stand = new LogStand(
            config: new LogConfig { FlushMessages = flushMessages },
            options: LogStand.Options with { WritebackStepBytes = StepBytes });
        stand.Simulation!.OnWriteBack = (position, sizeInBytes) => _written.Add((position, sizeInBytes));
        return stand;
    }
}
