using FastLog.Client;
using FastLog.Load.Consuming;
using FastLog.Load.Measuring;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Reads a topic as fast as it comes, and touches every record: its offset and its value.</summary>
public sealed class ConsumeLoad(LoadTarget target, ConsumeSettings settings, LoadExtent extent)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">The records do not come, or not in order.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or has no such topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        using LoadStop stop = new(cancellationToken);
        await using ConsumerFleet consumers = new(target, settings, stop);
        var result = await new LoadMeter(LoadKind.Consume, target, null, consumers, stop)
            .RunAsync(extent, quota => ReadAsync(consumers, quota), WarmUpAsync).ConfigureAwait(false);
        return result with
        {
            PartitionsCount = consumers.PartitionsCount,
            WarmupRecordsCount = extent.WarmupRecordsCount,
        };

        async Task WarmUpAsync(LoadQuota quota)
        {
            await using ConsumerFleet warming = new(target, settings, stop);
            await ReadAsync(warming, quota).ConfigureAwait(false);
        }
    }

    private async Task ReadAsync(ConsumerFleet consumers, LoadQuota quota)
    {
        await consumers.StartAsync(settings.ReadsTail).ConfigureAwait(false);
        await consumers.ReachAsync(quota.RecordsCount, quota.UntilNs).ConfigureAwait(false);
    }
}
