using FastLog.Platform;

namespace FastLog.Records.Tests;

public sealed class PlatformTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public void A_worker_that_is_woken_during_its_turn_takes_another()
    {
        using SemaphoreSlim begun = new(0), mayEnd = new(0);
        var endedCount = 0;
        var worker = NodeEnvironment.Current.CreateWorker("worker", () =>
        {
            begun.Release();
            mayEnd.Wait();
            endedCount++;
            return Timeout.Infinite;
        });
        worker.Wake();
        Assert.True(begun.Wait(Patience));

        worker.Wake();
        mayEnd.Release(2);

        Assert.True(begun.Wait(Patience));
        worker.Close();
        Assert.Equal(2, endedCount);
    }

    [Fact]
    public void A_worker_goes_on_after_its_pause_until_it_closes_itself()
    {
        using var closed = new ManualResetEventSlim();
        var turnsCount = 0;
        IWorker worker = null!;
        worker = NodeEnvironment.Current.CreateWorker("worker", () =>
        {
            if (++turnsCount == 3)
            {
                worker.Close();
                closed.Set();
            }

            return 1;
        });

        worker.Wake();

        Assert.True(closed.Wait(Patience));
        worker.Close();
        Assert.Equal(3, turnsCount);
    }
}
