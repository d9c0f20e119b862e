using FastLog.Records;

namespace FastLog.Network.Tests;

public sealed class WokenFollowUpTests
{
    [Fact]
    public async Task A_thread_outside_the_pool_does_the_first_few_pieces_itself_after_its_pass()
    {
        var works = Enumerable.Range(0, 6).Select(_ => new Work()).ToList();
        var doneEarlyCount = await Task.Factory.StartNew(
            () =>
            {
                using var pass = FollowUp.OfferForWoken();
                works.ForEach(FollowUp.QueueWoken);
                return works.Take(4).Count(work => work.RanOnPool.Task.IsCompleted);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        var ranOnPool = await Task.WhenAll(works.Select(work => work.RanOnPool.Task));
        Assert.Equal(0, doneEarlyCount);
        Assert.Equal([false, false, false, false, true, true], ranOnPool);
    }

    [Fact]
    public async Task A_pass_on_the_pool_holds_nothing_back_so_that_other_cores_take_it()
    {
        var work = new Work();
        using var done = new ManualResetEventSlim();
        _ = work.RanOnPool.Task.ContinueWith(_ => done.Set(), TaskScheduler.Default);

        Assert.True(await Task.Run(() =>
        {
            using var pass = FollowUp.OfferForWoken();
            FollowUp.QueueWoken(work);
            return done.Wait(TimeSpan.FromMinutes(1));
        }));
    }

    private sealed class Work : IThreadPoolWorkItem
    {
        public TaskCompletionSource<bool> RanOnPool { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Execute() => RanOnPool.SetResult(Thread.CurrentThread.IsThreadPoolThread);
    }
}
