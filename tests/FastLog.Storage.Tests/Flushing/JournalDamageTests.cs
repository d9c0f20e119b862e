using FastLog.Storage.Flushing;
using FastLog.Storage.Inspection;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>Damage to the files that vouch for records. Log 0 has 60 records, log 1 has 6, and log 2 none.</summary>
public sealed class JournalDamageTests
{
    private const int Count = 60;
    private const int Block = IFile.BlockBytes;

    private readonly LogStand _stand =
        new(logs: 3, options: LogStand.WritingThrough with { CommitJournalBytes = 640 * 1024 });

    private LogDirectory _directory = null!;

    public JournalDamageTests()
    {
        for (var i = 0; i < Count; i++)
        {
            Commit(i < 6 ? [0, 1] : [0]);
        }
    }

    private SimulatedFileSystem Disk => _stand.Simulation!;

    private string Journal => _stand.JournalPath;

    [Theory]
    [InlineData(5)]
    [InlineData(Count - 1)]
    [Trait("Speed", "Slow")]
    public void A_flipped_bit_in_any_byte_of_an_entry_is_corrected(int offset)
    {
        var entry = EntryOf(0, offset);
        var written = _stand.ReadAll();
        for (var position = (int)entry.Start; position < entry.End; position++)
        {
            var disk = Disk.Copy(_stand.RootPath, isSyncedOnly: true);
            disk.FlipBit(Journal, position, position % 8);

            var found = new LogStand(disk).ReadAll();

            Assert.Equal(Count, found.Count);
            Assert.Equal(written[offset], found[offset]);
        }
    }

    [Fact]
    public void Verify_names_a_flipped_bit_and_a_lost_entry()
    {
        Assert.Empty(Errors());
        Disk.FlipBit(Journal, (int)EntryOf(0, 5).End - 3, 1);
        Destroy(EntryOf(1, 3));

        Assert.Collection(
            Errors(),
            error => Assert.Contains("flipped bit", error),
            error => Assert.Contains("records of orders-1 up to offset 3", error));
    }

    [Fact]
    public async Task A_lost_entry_is_a_damaged_range_of_its_log_after_every_restart()
    {
        Destroy(EntryOf(0, 20));
        for (var start = 0; start < 4; start++)
        {
            Restart();
            Assert.Equal([Count, 6, 0], Ends());
            Assert.Equal([new DamagedRange(0, 20, 21)], Open(0).Repair.FindDamage());
            Assert.Equal(Count - 21, LogStand.ReadAll(Open(0), 21).Count);
            Assert.Empty(Open(1).Repair.FindDamage());
            if (start == 1)
            {
                await _directory.DisposeAsync();
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lost_block_leaves_short_only_the_log_whose_last_entry_it_held(bool isUnreadable)
    {
        LoseBlock(EntryOf(1, 5).Start, isUnreadable);
        Restart();
        Restart();

        Assert.Equal([Count, null, 0], Ends());
        Assert.Contains("had reached 6", Assert.Throws<LogCorruptException>(() => Open(1)).Message);
        Assert.Contains(Errors(), error => error.Contains("had reached 6"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_loss_of_the_last_block_is_no_torn_end(bool isUnreadable)
    {
        LoseBlock(EntryOf(0, Count - 1).Start, isUnreadable);
        Restart();

        Assert.Equal([null, 6, 0], Ends());
        Assert.Contains($"had reached {Count}", Assert.Throws<LogCorruptException>(() => Open(0)).Message);
    }

    [Theory]
    [InlineData(false, Count - 1L)]
    [InlineData(true, null)]
    public void The_last_round_may_be_torn_until_the_header_says_that_it_was_synced(bool isNoted, long? end)
    {
        if (isNoted)
        {
            _stand.Directory.WriteBehind();
        }

        Destroy(EntryOf(0, Count - 1));
        Restart();

        Assert.Equal([end, 6, 0], Ends());
    }

    [Fact]
    public void Wrong_bytes_that_no_crash_leaves_in_the_last_round_are_damage()
    {
        var journal = Disk.ReadAll(Journal);
        journal.AsSpan((int)EntryOf(0, Count - 1).End - 8, 6).Fill(0x5A);
        Disk.WriteAll(Journal, journal);
        Restart();

        Assert.Equal([null, 6, 0], Ends());
    }

    [Fact]
    public void A_lost_block_costs_nothing_when_the_segments_have_its_records()
    {
        LoseBlock(EntryOf(1, 5).Start, isUnreadable: false);
        Restart(survival: 1);

        AssertWhole(Count, 6, 0);
    }

    [Theory]
    [InlineData(0, 512)]
    [InlineData(512, 512)]
    [InlineData(0, Block)]
    [InlineData(Block, 70)]
    public void Lost_headers_or_a_lost_start_cost_nothing(int position, int sizeInBytes)
    {
        Disk.Zero(Journal, position, sizeInBytes);
        Restart();

        AssertWhole(Count, 6, 0);
    }

    [Fact]
    public void A_lost_forget_brings_nothing_back()
    {
        _stand.Logs[1].TruncateTo(2);
        Commit(0);
        Destroy(Entries().Single(entry => entry.Head.Kind == JournalEntryKind.Forget));
        Restart();

        AssertWhole(Count + 1, 2, 0);
    }

    [Fact]
    public void Entries_of_earlier_passes_stay_void_when_both_starts_are_lost()
    {
        _stand.Logs[1].TruncateTo(2);
        for (var i = 0; i < 3000; i++)
        {
            Commit(0);
            _stand.Directory.RunCatchUp();
        }

        var starts = Entries().FindAll(entry => entry.Head.Kind == JournalEntryKind.Start);
        Assert.Equal(2, starts.Count(start => start.Sequence > Count));
        starts.ForEach(Destroy);
        Restart();

        AssertWhole(Count + 3000, 2, 0);
    }

    [Fact]
    public void An_entry_within_a_damaged_record_is_not_replayed()
    {
        var inner = new byte[JournalEntry.SizeOf("orders-1".Length, 0)];
        new JournalEntry(2, 1000, JournalEntryKind.Forget, LogStand.TopicId, 0, 0).Begin(inner, "orders-1", 0);
        JournalEntry.Complete(inner);
        _stand.Append(text: new string('x', 500));
        _stand.Flush();
        var journal = Disk.ReadAll(Journal);
        inner.CopyTo(journal, EntryOf(0, Count).End - 300);
        Disk.WriteAll(Journal, journal);
        Restart();

        Assert.Equal([null, 6, 0], Ends());
        Assert.Equal(6, LogStand.ReadAll(Open(1)).Count);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("short")]
    [InlineData("zeros")]
    public void Without_the_journal_no_log_knows_its_end_until_that_is_accepted(string how)
    {
        Action damage = how switch
        {
            "missing" => () => Disk.Lose(Journal),
            "empty" => () => Disk.Shorten(Journal, 0),
            "short" => () => Disk.Shorten(Journal, (int)EntryOf(0, 30).End),
            _ => () => Disk.Zero(Journal, 0, int.MaxValue),
        };
        damage();
        Assert.Contains("records may be missing from any partition in this directory", Assert.Single(Errors()));
        Restart(survival: 1);
        Restart();
        Assert.Equal([null, null, null], Ends());

        Array.ForEach(_stand.Logs, log => _directory.OpenWhatIsLeft(log.Partition, log.TopicId, log.Config));
        Restart();

        AssertWhole(Count, 6, 0);
        Assert.Empty(Errors());
    }

    [Fact]
    public async Task After_a_clean_stop_the_journal_is_not_needed()
    {
        await _stand.Directory.DisposeAsync();
        Disk.Lose(Journal);
        Restart();

        AssertWhole(Count, 6, 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_kept_journal_that_is_short_or_missing_leaves_its_log_short(bool isMissing)
    {
        const int permissionDenied = 13;
        Disk.Fault = (call, path) => call == "open" && path.Contains("orders-1") ? permissionDenied : 0;
        Restart();
        await _directory.DisposeAsync();
        Disk.Fault = null;
        Assert.True(Disk.DirectoryExists(_stand.GuardPath));
        var kept = Path.Combine(_stand.RootPath, Disk.ListFiles(_stand.RootPath).Single(JournalNames.IsKept));
        Disk.Shorten(kept, (int)Disk.FileLength(kept) - 10);
        Assert.Contains("has damaged entries", Errors());
        if (isMissing)
        {
            Disk.Lose(kept);
        }

        Restart();

        Assert.Equal([Count, null, 0], Ends());
    }

    [Fact]
    public async Task A_kept_journal_keeps_earlier_releases_out_after_a_clean_stop_too()
    {
        RestartAndKeepEntriesOf(1);

        await _directory.DisposeAsync();

        var format = new SideFile(Disk, Path.Combine(_stand.RootPath, "fastlog-format"));
        Assert.StartsWith("version=3\n", format.ReadText(), StringComparison.Ordinal);
    }

    // Release 0.7.0 opened a log as soon as its files allowed, so a kept journal could outlive a truncation.
    [Fact]
    public void A_kept_journal_brings_back_no_records_that_were_truncated_since()
    {
        var kept = RestartAndKeepEntriesOf(1);
        var bytes = Disk.ReadAll(kept);
        Restart();
        Open(1).TruncateTo(2);
        Disk.WriteAll(kept, bytes);
        new JournalGuard(Disk, _stand.RootPath).Create();

        Restart();

        AssertWhole(Count, 2, 0);
        Assert.False(Disk.FileExists(kept));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_kept_journal_does_not_close_a_later_log_of_the_same_name(bool isSetAside)
    {
        var partition = _stand.Logs[1].Partition;
        RestartAndKeepEntriesOf(1);
        Assert.True(Assert.Throws<DiskException>(() => Open(1)).IsRefused);
        if (isSetAside)
        {
            _directory.SetAside(partition);
        }
        else
        {
            _directory.DeleteAll([partition]);
        }

        var numbers = Enumerable.Range(1, 40);
        _directory.Prepare(
            [.. numbers.Select(i => new NewLog(partition with { Partition = i }, LogStand.TopicId, _stand.Config))]);
        Assert.True(Disk.DirectoryExists(_stand.Logs[1].DirectoryPath));
        Open(1).Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0);

        // A repair closes the log and opens it again.
        _directory.Mend(partition, () => { });

        Assert.Single(LogStand.ReadAll(Open(1)));
    }

    [Fact]
    public void The_journal_corrects_a_flipped_base_offset_in_a_segment()
    {
        var (journal, segment) = (Disk.Copy(_stand.RootPath, isSyncedOnly: false), _stand.LogPath(0, SegmentNames.Log));
        Restart();
        var whole = Disk.ReadAll(segment);
        Disk.Kill();
        Disk.PutBack(_stand.RootPath, journal);
        Disk.WriteAll(segment, whole);
        Disk.FlipBit(segment, 6, 2);

        Restart();

        Assert.Equal(whole, Disk.ReadAll(segment));
    }

    [Fact]
    public void The_journal_shows_that_a_new_segment_or_folder_is_missing()
    {
        Disk.Lose(_stand.LogPath(0, SegmentNames.Log));
        Disk.Lose(_stand.Logs[1].DirectoryPath);
        Restart();
        Restart();

        Assert.Throws<LogCorruptException>(() => Open(0));
        Assert.Contains(new(_stand.Logs[1].Partition, LogStand.TopicId), _directory.StoredPartitions());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_list_of_stored_logs_the_checkpoints_show_a_missing_folder(bool isDamaged)
    {
        await _stand.Directory.DisposeAsync();
        var path = Path.Combine(_stand.RootPath, StoredLogs.Name);
        Disk.Lose(path);
        if (isDamaged)
        {
            Disk.WriteAll(path, "junk"u8);
            Assert.Single(Errors());
        }

        Disk.Lose(_stand.Logs[1].DirectoryPath);
        Restart();
        _directory.CheckpointHighWatermarks([]);
        _directory.CheckpointRecoveryPoints();
        Restart();

        Assert.Equal([new ExistingPartition(_stand.Logs[1].Partition, null)], _directory.StoredPartitions());
    }

    [Fact]
    public async Task Without_recovery_points_the_high_watermarks_show_a_short_log()
    {
        _stand.Directory.CheckpointHighWatermarks([KeyValuePair.Create(LogStand.Partition, (long)Count)]);
        await _stand.Directory.DisposeAsync();
        Disk.Lose(Path.Combine(_stand.RootPath, OffsetCheckpointFile.RecoveryPoint));
        Disk.Shorten(_stand.LogPath(0, SegmentNames.Log), 0);
        Restart();

        Assert.Equal([null, 6, 0], Ends());
    }

    [Fact]
    public void A_flipped_bit_in_a_batch_that_only_its_segment_holds_is_no_torn_write()
    {
        var position = (int)_stand.Log.SizeInBytes;
        _stand.Append(text: new string('x', LogStand.JournaledBytesMax));
        _stand.Append();
        _stand.Flush();
        Disk.FlipBit(_stand.LogPath(0, SegmentNames.Log), position + 1000, 2);
        Restart();

        Assert.Equal([Count + 2, 6, 0], Ends());
        Assert.Equal([new DamagedRange(0, Count, Count + 1)], Open(0).Repair.FindDamage());
    }

    [Fact]
    public void Records_behind_a_lost_entry_are_kept_when_the_segment_ends_in_a_torn_write()
    {
        var position = _stand.Log.SizeInBytes;
        _stand.Append(text: new string('x', 3000));
        Disk.Zero(_stand.LogPath(0, SegmentNames.Log), 0, (int)position + 30);
        Destroy(EntryOf(0, 20));
        Restart();

        Assert.Equal([Count, 6, 0], Ends());
        Assert.Equal([new DamagedRange(0, 20, 21)], Open(0).Repair.FindDamage());
    }

    private void Commit(params int[] numbers)
    {
        foreach (var number in numbers)
        {
            _stand.Logs[number].Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0);
        }

        _stand.Flush();
    }

    private List<FoundEntry> Entries()
    {
        using var file = Disk.Open(Journal, FileOpenMode.Read);
        return new JournalReader(file).Scan().Entries;
    }

    private FoundEntry EntryOf(int number, long offset) =>
        Entries().Single(entry => entry.Name == $"orders-{number}" && entry.Line.EndOffset == offset + 1);

    private void Destroy(FoundEntry entry) => Disk.Zero(Journal, entry.Start, (int)(entry.End - entry.Start));

    private void LoseBlock(long position, bool isUnreadable)
    {
        if (isUnreadable)
        {
            Disk.MakeUnreadable(Journal, position);
        }
        else
        {
            Disk.Zero(Journal, position / Block * Block, Block);
        }
    }

    private void Restart(double survival = 0)
    {
        Disk.Crash(survival);
        _directory = new LogStand(Disk, logs: 0, options: _stand.DirectoryOptions).Directory;
    }

    // The log's files are refused during this start only. Returns the path of the kept journal.
    private string RestartAndKeepEntriesOf(int number)
    {
        Disk.Fault = (call, path) => call == "open" && path.Contains($"orders-{number}") ? Libc.PermissionDenied : 0;
        Restart();
        Disk.Fault = null;
        return Path.Combine(_stand.RootPath, Disk.ListFiles(_stand.RootPath).Single(JournalNames.IsKept));
    }

    private PartitionLog Open(int number) =>
        _directory.CreateOrOpen(_stand.Logs[number].Partition, LogStand.TopicId, _stand.Config);

    // Null for a log that is short, or does not know its end.
    private long?[] Ends() =>
    [
        .. _stand.Logs.Select((_, i) =>
            Record.Exception(() => Open(i)) is LogCorruptException ? (long?)null : Open(i).LogEndOffset),
    ];

    private void AssertWhole(params int[] counts)
    {
        Assert.Equal(counts, counts.Select((_, i) => LogStand.ReadAll(Open(i)).Count));
        Assert.All(_directory.Logs, log => Assert.Null(log.Damage.Offset));
    }

    private List<string> Errors()
    {
        List<Finding> findings = [];
        LogVerifier.Verify(Disk, _stand.RootPath, findings.Add);
        return [.. findings.Where(one => one.Severity == FindingSeverity.Error).Select(one => one.Problem)];
    }
}
