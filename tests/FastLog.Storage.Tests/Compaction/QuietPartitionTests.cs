using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests.Compaction;

/// <summary>max.compaction.lag.ms holds although nothing more is appended.</summary>
public sealed class QuietPartitionTests
{
    private const long LagMs = 60_000;
    private const long TombstoneMs = 3_600_000;

    private readonly LogStand _stand = new(config: new LogConfig
    {
        IsCompacted = true,
        MaxCompactionLagMs = LagMs,
        DeleteRetentionMs = TombstoneMs,
        MinCleanableDirtyRatio = 1,
    });

    [Theory]
    [InlineData(ManualClock.StartMs, false)]
    [InlineData(ManualClock.StartMs, true)]
    [InlineData(ManualClock.StartMs + (50 * LagMs), false)]
    [InlineData(-1, false)]
    public async Task A_deleted_value_goes_after_the_lag(long timestampMs, bool restarts)
    {
        WriteAndDelete(timestampMs);
        await (restarts ? _stand.RestartCleanly() : Task.CompletedTask);

        Assert.Equal("kept=1 gone=secret gone=", AfterCleaning(LagMs / 2));
        Assert.Equal("kept=1 gone=", AfterCleaning(LagMs));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Its_key_goes_when_the_tombstone_expires_and_then_the_cleaner_rests(bool restarts)
    {
        WriteAndDelete();
        AfterCleaning(LagMs + 1);
        await (restarts ? _stand.RestartCleanly() : Task.CompletedTask);

        Assert.Equal("kept=1 gone=", AfterCleaning(0));
        Assert.Equal("kept=1 gone=", AfterCleaning(TombstoneMs - 1));
        Assert.Equal("kept=1", AfterCleaning(1));
        _stand.Clock.Advance(10 * TombstoneMs);
        Assert.False(CleanNext());
    }

    [Fact]
    public void A_tombstone_that_a_replica_still_needs_keeps_no_cleaner_busy()
    {
        WriteAndDelete();
        _stand.Log.Compaction.ReleaseTombstonesBelow(1);
        AfterCleaning(LagMs + 1);
        _stand.Clock.Advance(TombstoneMs);
        Assert.False(CleanNext());

        _stand.Log.Compaction.ReleaseTombstonesBelow(_stand.Log.LogEndOffset);

        Assert.Equal("kept=1", AfterCleaning(0));
    }

    [Fact]
    public void A_copy_is_overdue_at_the_deadline_of_what_an_early_cleaning_has_removed()
    {
        WriteAndDelete();
        _stand.Log.Roll();
        _stand.Flush();
        _stand.Directory.Clean(_stand.Log, _stand.Log.LogEndOffset);
        var state = _stand.Log.Compaction;

        Assert.False(state.IsCopyOverdue(ManualClock.StartMs + LagMs - 1));
        Assert.True(state.IsCopyOverdue(ManualClock.StartMs + LagMs));
        state.BeginCopy();
        Assert.False(state.IsCopyOverdue(ManualClock.StartMs + LagMs));
    }

    private void WriteAndDelete(long timestampMs = ManualClock.StartMs)
    {
        foreach (var record in new (string, string?)[] { ("kept", "1"), ("gone", "secret"), ("gone", null) })
        {
            _stand.MustAppend(CompactionRecords.Batch([record], timestampMs: timestampMs));
        }

        _stand.Flush();
        _stand.Simulation!.ModifiedMs = ManualClock.StartMs;
    }

    private string AfterCleaning(long waitMs)
    {
        _stand.Clock.Advance(waitMs);
        CleanNext();
        Assert.False(CleanNext());
        return string.Join(' ', CompactionRecords.Of(_stand.ReadAll()).Select(one => $"{one.Key}={one.Value}"));
    }

    private bool CleanNext()
    {
        using var cleaner =
            new LogCleaner([_stand.Directory], log => log.LogEndOffset, _stand.Clock, NullLogger.Instance);
        using var cleaning = new LogCleaning(new CleanerOptions(), throttle: null);
        return cleaner.CleanNext(_stand.Directory, cleaning);
    }
}
