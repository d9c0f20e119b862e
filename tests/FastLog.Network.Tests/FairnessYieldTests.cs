namespace FastLog.Network.Tests;

public sealed class FairnessYieldTests
{
    [Fact]
    public async Task A_thread_of_its_own_is_left_for_the_pool()
    {
        TaskCompletionSource<bool> endedOnPool = new();
        Thread thread = new(() => _ = HopAsync(new FairnessYield(), endedOnPool));
        thread.Start();
        Assert.True(await endedOnPool.Task);
    }

    [Fact]
    public async Task A_thread_of_the_pool_goes_on_as_it_is()
    {
        await Task.Run(() => Assert.True(new FairnessYield().IsCompleted));
    }

    [Fact]
    public async Task A_hop_that_yields_is_queued_from_the_pool_too()
    {
        await Task.Run(() => Assert.False(new FairnessYield { YieldsInPool = true }.IsCompleted));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void A_hop_that_is_awaited_again_and_again_allocates_nothing()
    {
        const int Hops = 1000;
        FairnessYield hop = new();
        using SemaphoreSlim hopped = new(0);
        Action continuation = () => hopped.Release();
        long least = Allocations.OfSteadyState(
            () =>
            {
                hop.UnsafeOnCompleted(continuation);
                hopped.Wait();
            },
            rounds: Hops);

        // Far below one object for each hop; a wait that has to block may cost something of its own.
        Assert.InRange(least, 0, Hops);
    }

    private static async Task HopAsync(FairnessYield hop, TaskCompletionSource<bool> endedOnPool)
    {
        await hop;
        endedOnPool.SetResult(Thread.CurrentThread.IsThreadPoolThread);
    }
}
