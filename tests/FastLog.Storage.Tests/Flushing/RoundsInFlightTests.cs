using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>Three rounds of the journal with a record of one log each, behind a round that is acknowledged.</summary>
public sealed class RoundsInFlightTests
{
    private readonly LogStand _stand = new(options: LogStand.Options with { CommitJournalBytes = 8 << 20 });
    private readonly JournalStep[] _steps;

    public RoundsInFlightTests()
    {
        _stand.Append();
        _stand.Flush();
        var order = new Lock();
        _steps = [.. Enumerable.Range(0, 3).Select(_ => new JournalStep(_stand.Directory, Journal, order))];
        foreach (var (number, step) in _steps.Index())
        {
            _stand.Append(text: $"round {number}");
            Assert.True(step.TryBegin([_stand.Log.Commits]));
        }
    }

    private CommitJournal Journal => _stand.Directory.Journal!;

    private SimulatedFileSystem Disk => _stand.Simulation!;

    [Fact]
    public void Each_round_takes_only_what_those_before_it_have_not()
    {
        var sizes = Array.ConvertAll(_steps, step => step.End().SizeInBytes);

        Assert.Equal(_stand.ReadAll(from: 1).Select(batch => (long)batch.Length), sizes);
        _stand.CutPower(survival: 0);
        Assert.Equal(4, _stand.ReadAll().Count);
    }

    [Fact]
    public void A_log_that_has_nothing_new_gets_neither_a_round_nor_a_sync_of_its_segment()
    {
        var step = new JournalStep(_stand.Directory, Journal, new());

        Assert.False(step.TryBegin([_stand.Log.Commits]));
        Assert.Empty(step.Declined);
    }

    [Fact]
    public void A_round_that_ends_first_makes_those_before_it_durable()
    {
        _steps[1].End();
        _steps[0].End();

        Assert.Equal(3, _stand.Log.DurableEndOffset);
        _stand.CutPower(survival: 0);
        Assert.Equal(3, _stand.ReadAll().Count);
    }

    [Fact]
    public void No_round_returns_behind_a_hole()
    {
        Journal.Run(_steps[2].Round);
        Journal.Run(_steps[0].Round);

        _stand.CutPower(survival: 0);

        Assert.Equal(2, _stand.ReadAll().Count);
        Assert.Null(_stand.Log.Damage.Offset);
    }

    [Fact]
    public void A_failed_sync_fails_the_later_rounds_although_theirs_have_succeeded()
    {
        Journal.Run(_steps[2].Round);
        _steps[0].End();
        Disk.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;
        Journal.Run(_steps[1].Round);
        Disk.Fault = null;

        Assert.Throws<DiskException>(() => _steps[2].End());
        Assert.Throws<DiskException>(() => _steps[1].End());
        Assert.Equal(2, _stand.Log.DurableEndOffset);
    }

    [Fact]
    public void A_round_whose_bytes_the_sync_of_a_later_one_has_lost_fails_too()
    {
        Disk.OnSyncing = _ =>
        {
            Disk.OnSyncing = null;
            Disk.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;
            Journal.Run(_steps[1].Round);
            Disk.Fault = null;
        };

        Assert.Throws<DiskException>(() => _steps[0].End());
        Assert.Equal(1, _stand.Log.DurableEndOffset);
    }

    [Fact]
    public void A_round_that_the_disk_has_no_space_for_sends_the_later_ones_to_the_segment_too()
    {
        Disk.Fault = (call, _) => call == "pwrite" ? DiskException.OutOfSpace : 0;
        Journal.Run(_steps[0].Round);
        Disk.Fault = null;

        Array.ForEach(_steps, step => step.End());

        Assert.All(_steps, step => Assert.Single(step.Declined));
        Assert.Equal(1, _stand.Log.DurableEndOffset);
        _stand.Append();
        _stand.Flush();
        _stand.CutPower(survival: 0);
        Assert.Equal(5, _stand.ReadAll().Count);
    }

    [Fact]
    public void A_flipped_bit_in_the_first_entry_of_a_round_that_overlapped_costs_nothing()
    {
        Array.ForEach(_steps, step => step.End());
        var written = _stand.ReadAll();
        Disk.Crash(survival: 0);

        Disk.FlipBit(_stand.JournalPath, Disk.ReadAll(_stand.JournalPath).AsSpan().IndexOf("round 1"u8), 3);
        _stand.Start();

        Assert.Equal(written, _stand.ReadAll());
    }

    [Fact]
    public void The_journal_takes_nothing_of_a_segment_whose_name_another_step_has_yet_to_sync()
    {
        Array.ForEach(_steps, step => step.End());
        _stand.Log.Roll();
        _stand.Append();
        _stand.Log.Commits.SyncFiles();
        Assert.True(_stand.Log.Commits.TryBeginFlush(_stand.Directory, out var ofSegment));
        Assert.True(ofSegment.DirectoryIsDirty);

        Assert.False(_steps[0].TryBegin([_stand.Log.Commits]));
        Assert.Single(_steps[0].Declined);
    }

    [Fact]
    public void Damage_to_a_round_that_overlapped_is_noticed_once_the_summary_calls_it_synced()
    {
        Array.ForEach(_steps, step => step.End());
        Journal.Summarize();
        var journal = Disk.ReadAll(_stand.JournalPath);
        Disk.Crash(survival: 0);

        journal.AsSpan(journal.AsSpan().IndexOf("round 1"u8), 7).Clear();
        Disk.WriteAll(_stand.JournalPath, journal);
        _stand.Start();

        Assert.Equal([new DamagedRange(0, 2, 3)], _stand.Log.Repair.FindDamage());
        Assert.Single(_stand.ReadAll(from: 3));
    }
}
