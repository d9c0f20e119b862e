using FastLog.Configs;
using FastLog.Records;
using FastLog.Replication.Context;

namespace FastLog.Replication.Tests;

public sealed class FetcherSignalTests
{
    [Fact]
    public async Task News_wakes_a_loop_that_a_failure_kept_from_taking_the_earlier_news()
    {
        var context = new ReplicationContext(
            nodeId: 2, () => 1, () => new ReplicationConfig(), _ => default, isrChanges: null!, new ManualClock());
        await using var signal = new FetcherSignal(context);

        for (var i = 0; i < 2; i++)
        {
            signal.Listen();
            var woken = signal.WaitAsync().AsTask();
            using (FollowUp.Offer())
            {
                signal.OnNews();
                Assert.False(woken.IsCompleted);
            }

            Assert.True(woken.IsCompleted);
        }

        Assert.Equal((true, false), (signal.TakeNews(), signal.TakeNews()));
    }

    [Fact]
    public async Task An_answer_that_comes_while_the_loop_looks_at_its_state_ends_the_next_wait()
    {
        var context = new ReplicationContext(
            nodeId: 2, () => 1, () => new ReplicationConfig(), _ => default, isrChanges: null!, new ManualClock());
        await using var signal = new FetcherSignal(context);
        signal.Listen();

        signal.OnAnswer();

        var woken = signal.WaitAsync().AsTask();
        Assert.True(woken.IsCompleted);
        Assert.True(await woken);
    }
}
