namespace FastLog.Storage.Tests.Flushing;

public sealed class JournalReplayTests
{
    private const int BatchesCount = 200;

    [Fact]
    [Trait("Speed", "Slow")]
    public void Entries_of_many_read_windows_return_to_their_logs()
    {
        var stand = FillJournal();
        var before = Array.ConvertAll(stand.Logs, log => LogStand.ReadAll(log));

        stand.CutPower(survival: 0);

        Assert.All(stand.Logs, (log, i) => LogStand.AssertHolds(before[i], log));
    }

    [Fact]
    public void No_block_with_acknowledged_records_is_written_again()
    {
        var stand = new LogStand(options: LogStand.Options with { CommitJournalBytes = 2 << 20 });
        for (var valueBytes = 3_600; valueBytes < 4_100; valueBytes += 7)
        {
            stand.Append(text: new string('v', valueBytes));
            stand.Flush();

            Assert.True(stand.Log.Commits.NeedsCatchUp);
            Assert.Equal(0, stand.Directory.Journal!.Position % IFile.BlockBytes);
        }
    }

    [Fact]
    public void An_entry_that_turns_bad_during_the_replay_stops_the_start()
    {
        var stand = FillJournal();
        var path = Path.Combine(stand.RootPath, CommitJournal.FileName);
        var inLastEntry = stand.Directory.Journal!.Position - IFile.BlockBytes;
        stand.Simulation!.OnWritten = (written, _) =>
        {
            if (written.EndsWith(SegmentNames.Log, StringComparison.Ordinal))
            {
                stand.Simulation.OnWritten = null;
                using var journal = stand.Files.Open(path, FileOpenMode.ReadWrite);
                journal.Write(inLastEntry - 100, "?"u8);
            }
        };

        Assert.Equal(path, Assert.Throws<DiskException>(() => stand.CutPower(survival: 0)).Path);
    }

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(16 << 20)]
    public void A_journal_of_another_size_is_replayed_and_then_made_anew(int journalBytes)
    {
        var old = FillJournal();
        old.Simulation!.Crash(survival: 0);

        var options = LogStand.Options with { CommitJournalBytes = journalBytes };
        var stand = new LogStand(old.Files, logs: 2, options: options);
        stand.Append();
        stand.Flush();
        var length = stand.Files.FileLength(stand.JournalPath);
        stand.CutPower(survival: 0);

        Assert.Equal(BatchesCount + 1, stand.ReadAll().Count);
        Assert.Equal(JournalHeader.BlockBytes + journalBytes, length);
    }

    [Fact]
    public void A_journal_that_was_switched_off_brings_back_nothing_that_is_cut_after_its_replay()
    {
        var old = FillJournal();
        old.Simulation!.Crash(survival: 0);
        var stand = new LogStand(old.Files, logs: 2, options: LogStand.OptionsOf(hasJournal: false));

        stand.Log.TruncateTo(10);
        stand.CutPower(survival: 0);

        Assert.Equal([10, BatchesCount], stand.Logs.Select(log => log.LogEndOffset));
        Assert.False(stand.Files.FileExists(Path.Combine(stand.RootPath, CommitJournal.FileName)));
    }

    /// <summary>Two logs with 3 MB that only the journal vouches for.</summary>
    private static LogStand FillJournal()
    {
        var stand = new LogStand(logs: 2, options: LogStand.Options with { CommitJournalBytes = 8 << 20 });
        for (var i = 0; i < BatchesCount; i++)
        {
            var batch = TestBatches.Sequence(TestBatches.Make(1, new string((char)('a' + (i % 26)), 7_500 + i)));
            Array.ForEach(stand.Logs, log => log.Append(batch, AppendOrigin.Client, leaderEpoch: 0));
            stand.Flush();
        }

        Assert.All(stand.Logs, log => Assert.Equal((0, BatchesCount), (log.RecoveryPoint, log.DurableEndOffset)));
        return stand;
    }
}
