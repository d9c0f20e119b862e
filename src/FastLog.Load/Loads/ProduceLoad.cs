using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Producing;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Fills a topic and waits for every acknowledgement.</summary>
/// <remarks>
/// In a closed loop a record's latency runs from the moment it was handed to the client. At full speed most of it is the
/// queue in the generator's own buffer, so it bounds the broker's share from above and says little else. In an open loop
/// it runs from the time the record was meant to be sent, whenever it was.
/// </remarks>
internal sealed class ProduceLoad(LoadTarget target, ProduceSettings settings, LoadExtent extent)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A record was not acknowledged.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var conditions = RunConditions.Of("write records", settings);
        conditions = await Announcement.PrepareAsync(target, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        return await RunAsync(LoadKind.Produce, conditions, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same without looking at the topic.</summary>
    internal async Task<LoadResult> RunAsync(
        LoadKind kind, RunConditions conditions, CancellationToken cancellationToken)
    {
        using LoadStop stop = new(cancellationToken);
        await using ProducerFleet producers = new(target, settings, stop);
        await producers.OpenAsync().ConfigureAwait(false);
        var result = await new LoadMeter(kind, target, conditions, producers, null, stop)
            .RunAsync(extent, producers.RunAsync).ConfigureAwait(false);
        return producers.Complete(result);
    }
}
