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
    public async Task The_answers_and_fetches_of_a_round_start_when_it_is_over_and_a_few_answers_share_one_thread()
    {
        var (own, fetch) = (new Work(), new Work());
        var others = Enumerable.Range(0, 7).Select(_ => new Work()).ToList();
        using (FollowUp.Offer())
        {
            FollowUp.Queue(own);
            FollowUp.QueueWoken(fetch);
            others.ForEach(FollowUp.Queue);
            Assert.DoesNotContain([fetch, .. others], work => work.Task.IsCompleted);
        }

        Assert.Single((await Task.WhenAll(others.Select(work => work.Task))).Distinct());
        Assert.True((await fetch.Task).IsThreadPoolThread);
    }

    [Fact]
    public void What_is_handed_over_starts_before_the_round_is_over()
    {
        Work own = new(), other = new(), fetch = new();
        using (FollowUp.Offer())
        {
            FollowUp.Queue(own);
            FollowUp.Queue(other);
            FollowUp.QueueWoken(fetch);

            FollowUp.HandOver();

            Wait.Until(() => other.Task.IsCompleted && fetch.Task.IsCompleted);
            Assert.False(own.Task.IsCompleted);
        }

        Assert.True(own.Task.IsCompleted);
    }

    [Fact]
    public async Task Each_answer_of_a_large_round_is_sent_once()
    {
        var works = Enumerable.Range(0, 1_003).Select(_ => new Work()).ToList();
        using (FollowUp.Offer())
        {
            works.ForEach(FollowUp.Queue);
        }

        var threads = await Task.WhenAll(works.Select(work => work.Task));
        Assert.InRange(threads.Distinct().Count(), 1, 1 + Environment.ProcessorCount);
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
