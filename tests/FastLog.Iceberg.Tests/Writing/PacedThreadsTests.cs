using FastLog.Iceberg.Writing;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Writing;

public sealed class PacedThreadsTests
{
    [Fact]
    public async Task A_quarter_of_a_core_rests_three_times_as_long_as_it_has_worked()
    {
        var clock = new ManualClock();
        using var threads = new PacedThreads(0.25, clock, TestContext.Current.CancellationToken);

        var work = threads.RunAsync(async () =>
        {
            clock.Advance(100);
            await Task.Yield();
            Assert.Equal(PacedThreads.ThreadName, Thread.CurrentThread.Name);
        });
        await Wait.UntilAsync(() => clock.IsDueWithin(300));

        Assert.False(clock.IsDueWithin(299) || work.IsCompleted);
        clock.Advance(300);
        await work;
    }
}
