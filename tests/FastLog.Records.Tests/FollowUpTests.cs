namespace FastLog.Records.Tests;

public sealed class FollowUpTests
{
    [Fact]
    public async Task The_first_work_is_done_by_the_offering_thread_at_the_end_and_the_rest_by_the_pool()
    {
        Work first = new(), second = new(), later = new();
        var wasEarly = true;
        var thread = new Thread(() =>
        {
            using (FollowUp.Offer())
            {
                FollowUp.Queue(first);
                FollowUp.Queue(second);
                wasEarly = first.Task.IsCompleted;
            }

            FollowUp.Queue(later);
        });
        thread.Start();

        Assert.Same(thread, await first.Task);
        Assert.False(wasEarly);
        Assert.NotSame(thread, await second.Task);
        Assert.NotSame(thread, await later.Task);
    }

    [Fact]
    public void An_offer_within_another_leaves_the_work_to_the_outer_one()
    {
        var work = new Work();
        using (FollowUp.Offer())
        {
            using (FollowUp.Offer())
            {
                FollowUp.Queue(work);
            }

            Assert.False(work.Task.IsCompleted);
        }

        Assert.True(work.Task.IsCompleted);
    }

    private sealed class Work()
        : TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously), IThreadPoolWorkItem
    {
        public void Execute() => SetResult(Thread.CurrentThread);
    }
}
