using FastLog.Records;

namespace FastLog.Tiering.Tests;

public sealed class UploadQuotaTests
{
    private readonly ManualClock _clock = new();
    private readonly UploadQuota _quota;
    private long _bytesPerSecond = 1000;

    public UploadQuotaTests() => _quota = new UploadQuota(() => _bytesPerSecond, _clock, BackgroundWork.OnPool);

    [Fact]
    public async Task Uploads_begin_in_turn_and_one_that_gives_up_costs_nothing()
    {
        using var givingUp = new CancellationTokenSource();
        await _quota.TakeAsync(1_000_000, default);
        var second = _quota.TakeAsync(1_000_000_000, default);
        var cancelled = _quota.TakeAsync(long.MaxValue, givingUp.Token);
        var last = _quota.TakeAsync(1, default);
        await givingUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);

        await AdvanceUntilAsync(second, stepMs: 100_000);
        Assert.True(_clock.NowMs - ManualClock.StartMs >= 999_000);
        Assert.False(last.IsCompleted);

        _bytesPerSecond = 1_000_000_000;
        await AdvanceUntilAsync(last, stepMs: 1000);
    }

    [Fact]
    public async Task What_a_failed_upload_has_not_sent_is_not_paid_for()
    {
        await _quota.TakeAsync(1_000_000, default);
        _quota.Refund(1_000_000);

        Assert.True(_quota.TakeAsync(1, default).IsCompletedSuccessfully);
    }

    private Task AdvanceUntilAsync(Task task, long stepMs) => Wait.UntilAsync(() =>
    {
        _clock.Advance(stepMs);
        return task.IsCompletedSuccessfully;
    });
}
