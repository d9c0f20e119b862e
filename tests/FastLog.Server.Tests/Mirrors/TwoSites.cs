using FastLog.Operations.Mirrors;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>Tests with a source that has three records in topic t, and an empty cluster.</summary>
public abstract class TwoSites : IAsyncLifetime
{
    internal Site Source { get; } = new();

    internal Site Here { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Here.DisposeAsync();
        await Source.DisposeAsync();
    }

    internal async Task StartAsync(string[]? source = null, string[]? here = null)
    {
        await Task.WhenAll(Source.StartAsync(source ?? []), Here.StartAsync(here ?? []));
        await Source.WriteAsync(3);
    }

    internal async Task StartMirroringAsync(string[]? source = null, string[]? here = null)
    {
        await StartAsync(source, here);
        await Here.MirrorAsync(Source);
        await Here.UntilCopiedAsync(3);
    }

    internal Task<SwitchReport> PromoteAsync(SwitchProgress? progress = null) =>
        new Promotion(Here.LinkTo(Source), [], progress ?? new()).RunAsync(Wait.Timeout());

    /// <summary>Begins a promotion, and returns it while it waits for something.</summary>
    internal async Task<Task<SwitchReport>> PromoteUntilAsync(string obstacle)
    {
        var progress = new SwitchProgress();
        var promoting = PromoteAsync(progress);
        await Wait.UntilAsync(() => progress.Obstacles.Any(text => text.StartsWith(obstacle)), obstacle);
        return promoting;
    }

    internal static async Task AssertEqualAsync(MirrorLink link, long recordsCount)
    {
        var partitions = await new Verification(link).RunAsync([], Wait.Timeout());
        Assert.All(partitions, partition => Assert.Null(partition.Failure ?? partition.Warning));
        Assert.Equal(recordsCount, partitions.Sum(partition => partition.EqualRecords));
    }
}
