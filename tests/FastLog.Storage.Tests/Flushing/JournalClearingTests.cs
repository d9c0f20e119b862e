using System.Text;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>Records that are erased from their logs leave the journal too, and nothing acknowledged goes with them.
/// </summary>
public sealed class JournalClearingTests
{
    private const string Secret = "passport-of-ann";
    private const int MinuteSeconds = 60;

    private readonly LogStand _stand = NewStand(seed: 1);

    private SimulatedFileSystem Disk => _stand.Simulation!;

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(100)]
    public void A_deleted_log_is_in_no_file_after_a_minute(int commitsCount)
    {
        Commit(_stand, log: 0, Secret, commitsCount);
        Commit(_stand, log: 1, "stays");

        _stand.Delete();
        Pass(_stand, MinuteSeconds);

        Assert.Empty(FilesWithSecret(_stand));
        Disk.Crash(survival: 0);
        Assert.DoesNotContain(_stand.JournalPath, FilesWithSecret(_stand));
        _stand.Start();
        Assert.Single(LogStand.ReadAll(_stand.Logs[1]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Deleted_records_leave_it_within_ten_minutes(bool isTrickling)
    {
        Commit(_stand, log: 0, Secret, count: 50);
        _stand.Log.Roll();
        _stand.Log.AdvanceLogStart(_stand.Log.LogEndOffset);
        Assert.Contains(_stand.JournalPath, FilesWithSecret(_stand));

        for (var minute = 0; minute < 10; minute++)
        {
            Commit(_stand, log: 1, "stays", count: isTrickling ? 1 : 0);
            Pass(_stand, MinuteSeconds);
        }

        Assert.Empty(FilesWithSecret(_stand));
        _stand.CutPower(survival: 0);
        Assert.Equal(isTrickling ? 10 : 0, _stand.Logs[1].LogEndOffset);
    }

    [Fact]
    public void Deletions_that_keep_coming_do_not_put_off_the_first()
    {
        Commit(_stand, log: 0, Secret, count: 50);
        _stand.Delete();

        for (var second = 0; second < MinuteSeconds; second++)
        {
            var passing = _stand.Directory.CreateOrOpen(new("passing", second), LogStand.TopicId, _stand.Config);
            _stand.Directory.DeleteAll([passing.Partition]);
            Pass(_stand, seconds: 1);
        }

        Assert.Empty(FilesWithSecret(_stand));
    }

    [Fact]
    public async Task A_clean_stop_leaves_nothing_of_a_deleted_log()
    {
        Commit(_stand, log: 0, Secret);
        _stand.Delete();

        await _stand.Directory.DisposeAsync();

        Disk.Kill();
        Assert.Empty(FilesWithSecret(_stand));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_start_removes_what_an_earlier_run_has_left(bool wasClean)
    {
        Commit(_stand, log: 0, Secret);
        _stand.Delete();
        if (wasClean)
        {
            // Release 0.9.0 kept the file at a stop.
            var journal = Disk.ReadAll(_stand.JournalPath);
            await _stand.Directory.DisposeAsync();
            Disk.WriteAll(_stand.JournalPath, journal);
        }

        _stand.Kill();

        Assert.Empty(FilesWithSecret(_stand));
    }

    [Fact]
    public void A_journal_that_its_own_rounds_overwrite_is_left_alone_and_so_is_an_empty_one()
    {
        // The first rounds of a half write zeros ahead, which count as theirs.
        Commit(_stand, log: 1, "first", count: 100);
        Pass(_stand, 10 * MinuteSeconds);
        for (var second = 0; second < 20 * MinuteSeconds; second += 10)
        {
            Commit(_stand, log: 1, "busy", count: 10);
            _stand.Clock.Advance(10_000);
            Assert.Equal(0, CountBytesOfClearing());
        }

        Pass(_stand, 10 * MinuteSeconds);
        _stand.Clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(0, CountBytesOfClearing());
    }

    [Fact]
    public void A_disk_that_has_no_space_for_the_zeros_loses_the_file_until_it_has_space_again()
    {
        Commit(_stand, log: 0, Secret, count: 20);
        Commit(_stand, log: 1, "before");
        _stand.Delete();

        // Every other write finds no space, so the one that voids the file does.
        var journalPath = _stand.JournalPath;
        var isRefused = false;
        Disk.Fault = (call, path) => call == "pwrite" && path == journalPath && (isRefused = !isRefused)
            ? DiskException.OutOfSpace
            : 0;
        Pass(_stand, MinuteSeconds);
        Disk.Fault = null;

        Assert.Empty(FilesWithSecret(_stand));
        Assert.False(Disk.FileExists(journalPath));
        Commit(_stand, log: 1, "after");
        Assert.True(_stand.Logs[1].Commits.NeedsCatchUp);
        _stand.CutPower(survival: 0);
        Assert.Equal(2, LogStand.ReadAll(_stand.Logs[1]).Count);
    }

    [Fact]
    public void A_disk_without_a_free_byte_is_cleared_too()
    {
        Commit(_stand, log: 0, Secret, count: 20);
        _stand.Delete();
        _stand.Clock.Advance(20_000);
        Disk.CapacityBytes = Disk.UsedBytes();

        Pass(_stand, seconds: 10);

        Assert.Empty(FilesWithSecret(_stand));
        Assert.False(_stand.Directory.IsOffline);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    [InlineData(1)]
    public void A_power_cut_at_any_step_takes_nothing_acknowledged_and_brings_nothing_back(double survival)
    {
        for (var (steps, isOver) = (0, false); !isOver; steps++)
        {
            var stand = NewStand(seed: steps);
            Commit(stand, log: 0, Secret, count: 10);
            stand.Log.TruncateTo(3);
            Commit(stand, log: 1, "stays", count: 10);
            stand.Directory.Journal!.HurryClearing(delayMs: 0);
            stand.Simulation!.StepsToCrash = steps;
            var crash = Record.Exception(() => Pass(stand, seconds: 10));
            Assert.True(crash is null or SimulatedCrashException, crash?.ToString());
            (isOver, stand.Simulation.StepsToCrash) = (crash is null, -1);

            stand.CutPower(survival);

            Assert.Equal([3, 10], stand.Logs.Select(log => LogStand.ReadAll(log).Count));
        }
    }

    [Fact]
    public void Commits_pass_zeros_that_hang_until_they_need_their_place()
    {
        // The old records fill more than one piece, and the zeros begin with the last.
        var stand = NewStand(seed: 1, journalBytes: 64 << 20);
        Commit(stand, log: 0, Secret, count: 100);
        stand.Directory.Journal!.HurryClearing(delayMs: 0);
        Pass(stand, seconds: 1);
        var committer = new Thread(() => Commit(stand, log: 1, "beside", count: 100));
        var (writesCount, passedCount) = (0, 0L);
        stand.Simulation!.OnCall = (call, path) =>
        {
            // The half's first entry and its first round precede the zeros.
            if (call == "pwrite" && path == stand.JournalPath && ++writesCount == 3)
            {
                committer.Start();
                SpinWait.SpinUntil(() => (committer.ThreadState & ~ThreadState.Background) != ThreadState.Running);
                passedCount = stand.Logs[1].DurableEndOffset;
            }
        };

        stand.Directory.ClearJournal();
        committer.Join();

        Assert.InRange(passedCount, 1, 99);
        stand.CutPower(survival: 0);
        Assert.Equal(100, LogStand.ReadAll(stand.Logs[1]).Count);
    }

    private static LogStand NewStand(int seed, int journalBytes = 1 << 20) =>
        new(seed: seed, logs: 2, options: LogStand.Options with { CommitJournalBytes = journalBytes });

    private static void Commit(LogStand stand, int log, string text, int count = 1)
    {
        for (var i = 0; i < count; i++)
        {
            var batch = TestBatches.Sequence(TestBatches.Make(1, text));
            Assert.Equal(AppendError.None, stand.Logs[log].Append(batch, AppendOrigin.Client, leaderEpoch: 0).Error);
            stand.Flush();
            stand.Directory.RunCatchUp();
        }
    }

    private static void Pass(LogStand stand, int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            stand.Clock.Advance(1000);
            stand.Directory.Space.Removal.RemoveDue();
            stand.Directory.ClearJournal();
            stand.Directory.RunCatchUp();
        }
    }

    private static List<string> FilesWithSecret(LogStand stand)
    {
        var disk = stand.Simulation!;
        return
        [
            .. from folder in disk.ListDirectories(stand.RootPath).Append("")
               from name in disk.ListFiles(Path.Combine(stand.RootPath, folder))
               let path = Path.Combine(stand.RootPath, folder, name)
               where disk.ReadAll(path).AsSpan().IndexOf(Encoding.ASCII.GetBytes(Secret)) >= 0
               select path,
        ];
    }

    private long CountBytesOfClearing()
    {
        var writtenBytes = Disk.WrittenBytes;
        _stand.Directory.ClearJournal();
        return Disk.WrittenBytes - writtenBytes;
    }
}
