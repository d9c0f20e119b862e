using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Consuming;
using FastLog.Load.Measuring;
using FastLog.Load.Producing;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Produces while consumers read the tail, and measures from the time a record was meant to be sent
/// until a consumer had it.</summary>
/// <remarks>Every value begins with that time, as a <see cref="SendStamp"/>; producers and consumers are in one
/// process and so read one clock.</remarks>
internal sealed class EndToEndLoad(
    LoadTarget target, ProduceSettings produce, ConsumeSettings consume, LoadExtent extent)
{
    /// <summary>The smallest value that has room for the time.</summary>
    public const int RecordSizeBytesMin = SendStamp.TimeBytes;

    internal const string Work = "write records and read them as they arrive";

    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A record was not acknowledged, or did not come.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        // Generators that shared a topic would also fetch each other's records.
        var own = target with { NeedsNewTopics = target.NeedsNewTopics || target.StartAt is not null };
        var conditions = RunConditions.Of(consume.GroupsCount > 0 ? Work : "write records", produce, consume);
        conditions = await Announcement.PrepareAsync(own, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        using LoadStop stop = new(cancellationToken);
        await using ProducerFleet producers = new(target, produce, stop);
        await using ConsumerFleet consumers = new(target, consume, stop) { Stamp = new(produce.Sizes) };
        await producers.OpenAsync(consumers.Stamp).ConfigureAwait(false);
        await consumers.StartAsync(atEnd: true).ConfigureAwait(false);
        var result = await new LoadMeter(LoadKind.EndToEnd, target, conditions, producers, consumers, stop)
            .RunAsync(extent, SendAndReadAsync).ConfigureAwait(false);
        return producers.Complete(result) with
        {
            EndToEndLatency = LatencySummary.WithHistogram(consumers.Latency.Total()),
            ForeignRecordsCount = consumers.ForeignRecordsCount,
        };

        async Task SendAndReadAsync(LoadQuota quota)
        {
            await producers.RunAsync(quota).ConfigureAwait(false);
            await consumers.ReachAsync(producers.RecordsCount).ConfigureAwait(false);
        }
    }
}
