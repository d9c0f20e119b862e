using FastLog.Load.Loads;
using FastLog.Load.Pacing;

namespace FastLog.Load.Tests.Pacing;

[Trait("Speed", "Slow")]
public sealed class OpenLoopTests
{
    [Fact]
    public async Task A_load_ends_although_overdue_records_find_no_room()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var quota = LoadQuota.Of(long.MaxValue, TimeSpan.FromSeconds(2));
        var loop = new OpenLoop([new FullLane()], 1_000);

        await loop.RunAsync(quota, patience.Token);

        Assert.False(patience.IsCancellationRequested);
        Assert.True(loop.Summary(refusalsCount: 0).IsCutShort);
    }

    private sealed class FullLane : IPacedLane
    {
        public bool TryAppend(long intendedNs, long timestampMs) => false;
    }
}
