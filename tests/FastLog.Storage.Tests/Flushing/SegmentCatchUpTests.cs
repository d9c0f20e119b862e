using System.Collections.Concurrent;
using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>The catch-up thread asks its pace for one more log. When all are synced, none ever becomes due.</summary>
public sealed class SegmentCatchUpTests : IDisposable
{
    private const int LogsCount = 100;

    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromMinutes(1);

    private readonly BlockingCollection<string> _steps = [];
    private readonly SegmentCatchUp _catchUp;
    private double _filledShare;
    private int _syncedCount;
    private int _looksCount;

    public SegmentCatchUpTests() => _catchUp = new SegmentCatchUp(
        "test", Sync, number => _steps.Add($"{number} done"), failure => _steps.Add(failure.ToString()))
    {
        FilledShare = Look,
    };

    [Fact]
    public void All_logs_are_due_at_once_when_the_other_half_has_filled()
    {
        _filledShare = 1;

        BeginToWait(syncedCount: LogsCount / 2);

        AssertSteps("100 due", "1 done");
    }

    [Fact]
    public void On_an_idle_broker_time_alone_frees_the_half()
    {
        BeginToWait(LogsCount - 1);

        AssertSteps("100 due", "1 done");
    }

    [Fact]
    public void Files_that_are_wanted_back_end_the_wait_and_are_synced_without_a_pace()
    {
        BeginToWait(LogsCount);

        _catchUp.Enqueue(0, []);

        AssertSteps("100 due", "1 done", "no pace", "0 done");
    }

    [Fact]
    public void A_stop_ends_the_wait()
    {
        BeginToWait(LogsCount);

        _catchUp.Stop();

        AssertSteps("100 due", "1 done");
    }

    public void Dispose()
    {
        _catchUp.Stop();
        _steps.Dispose();
    }

    private void BeginToWait(int syncedCount)
    {
        _syncedCount = syncedCount;
        _catchUp.Enqueue(1, []);
        AssertSteps("waits");
    }

    private void Sync(PartitionLog[] logs, SegmentCatchUp.Pace? pace) =>
        _steps.Add(pace is null ? "no pace" : $"{pace(_syncedCount, LogsCount)} due");

    private double Look()
    {
        if (Interlocked.Increment(ref _looksCount) == 1)
        {
            _steps.Add("waits");
            return 0;
        }

        return _filledShare;
    }

    private void AssertSteps(params string[] expected)
    {
        foreach (var step in expected)
        {
            Assert.True(_steps.TryTake(out var taken, WaitTimeMax), $"Nothing came instead of '{step}'.");
            Assert.Equal(step, taken);
        }
    }
}
