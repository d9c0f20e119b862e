using FastLog.Platform;

namespace FastLog.Records.Tests;

public sealed class DiskExecutorTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly DiskExecutor _disk = new("/data");
    private readonly TaskCompletionSource _answers = new();

    public void Dispose()
    {
        _answers.TrySetResult();
        _disk.Close();
    }

    [Fact]
    public async Task Work_that_hangs_keeps_only_the_threads_of_its_class()
    {
        var begunCount = 0;
        var reads = Enumerable.Range(0, 3 * DiskExecutor.ClassThreadsMax)
            .Select(_ => _disk.RunAsync(DiskClass.Consumer, () => Hang(() => Interlocked.Increment(ref begunCount))))
            .ToArray();
        Assert.True(SpinWait.SpinUntil(() => begunCount == DiskExecutor.ClassThreadsMax, Patience));

        Assert.True(await _disk.RunAsync(DiskClass.Maintenance, () => _disk.IsCurrent).WaitAsync(Patience));

        Assert.Equal(DiskExecutor.ClassThreadsMax, begunCount);
        Assert.False(_disk.IsCurrent);
        _answers.SetResult();
        await Task.WhenAll(reads).WaitAsync(Patience);
    }

    [Fact]
    public async Task The_oldest_work_names_its_file_until_it_is_done()
    {
        var write = _disk.RunAsync(DiskClass.Commit, () => Hang(() => DiskAccess.BeforeWait(_disk, "open", "/data/a")));

        Assert.True(SpinWait.SpinUntil(() => _disk.Progress.Oldest is ({ Ticks: > 0 }, "/data/a"), Patience));

        _answers.SetResult();
        await write.WaitAsync(Patience);
        Assert.Equal(default, _disk.Progress.Oldest);
    }

    [Fact]
    public async Task A_line_keeps_its_order_across_classes()
    {
        var (line, done) = (new DiskLine(() => _disk), new List<int>());

        var pieces = Enumerable.Range(0, 5_000).Select(i => line.RunAsync((DiskClass)(i % 5), () => done.Add(i)));
        await Task.WhenAll(pieces).WaitAsync(Patience);

        Assert.Equal(Enumerable.Range(0, 5_000), done);
    }

    [Fact]
    public async Task Work_after_the_close_is_done_and_its_failure_reaches_the_caller()
    {
        _disk.Close();

        await Assert.ThrowsAsync<IOException>(
            () => _disk.RunAsync(DiskClass.Maintenance, () => throw new IOException()).WaitAsync(Patience));
    }

    private void Hang(Action first)
    {
        first();
        _answers.Task.Wait();
    }
}
