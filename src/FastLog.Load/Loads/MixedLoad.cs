using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Consuming;
using FastLog.Load.Measuring;
using FastLog.Load.Producing;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Consumers that catch up: they read what lies in a topic from its start while producers go on storing.</summary>
/// <remarks>First a backlog is produced, as fast as it goes. Then the clock starts, and the load ends when as many records
/// were read as the backlog has; producers stop then, or when they have sent all they should.</remarks>
/// <param name="target">Where.</param>
/// <param name="produce">How to produce while the backlog is read.</param>
/// <param name="consume">How to read.</param>
/// <param name="backlogRecordsCount">How many records are stored before the clock starts.</param>
/// <param name="extent">The most to be produced meanwhile.</param>
internal sealed class MixedLoad(
    LoadTarget target, ProduceSettings produce, ConsumeSettings consume, long backlogRecordsCount, LoadExtent extent)
{
    /// <summary>Whether one more group reads the new records, for their end-to-end latency.</summary>
    internal bool HasTailGroup { get; init; }

    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A record was not acknowledged, or did not come.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var conditions = RunConditions.Of(
            $"store a backlog of {backlogRecordsCount:N0} records, then write more until it is read", produce, consume);
        conditions = await Announcement.PrepareAsync(target, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        using LoadStop stop = new(cancellationToken);
        await StoreBacklogAsync(stop).ConfigureAwait(false);
        await using ProducerFleet producers = new(target, produce, stop);
        await using ConsumerFleet consumers = new(target, consume, stop);
        await using ConsumerFleet tail =
            new(target, consume with { GroupsCount = HasTailGroup ? 1 : 0 }, stop) { Stamp = new(produce.Sizes) };
        await producers.OpenAsync(HasTailGroup ? tail.Stamp : null).ConfigureAwait(false);
        await tail.StartAsync(atEnd: true).ConfigureAwait(false);

        var meter = new LoadMeter(LoadKind.Mixed, target, conditions, producers, consumers, stop);
        var consumed = consumers.Flow(meter.StartNs);
        var result = await meter.RunAsync(extent, CatchUpAsync, quota => ProduceAsync(quota, stop.Token))
            .ConfigureAwait(false);
        return producers.Complete(result) with
        {
            RecordsCount = result.RecordsCount + consumed.RecordsCount,
            BytesCount = result.BytesCount + consumed.BytesCount,
            Consumed = consumed,
            EmptyOffsetsCount = consumers.EmptyOffsetsCount,
            EndToEndLatency = LatencySummary.OfAny(tail.Latency.Total()),
            ForeignRecordsCount = tail.ForeignRecordsCount,
        };

        async Task ProduceAsync(LoadQuota quota, CancellationToken enough)
        {
            tail.BeginAnew();
            await producers.RunUntilAsync(quota, enough).ConfigureAwait(false);
            await tail.ReachAsync(producers.RecordsCount).ConfigureAwait(false);
        }

        async Task CatchUpAsync(LoadQuota quota)
        {
            using var caughtUp = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
            var producing = ProduceAsync(quota, caughtUp.Token);
            await consumers.StartAsync(atEnd: false).ConfigureAwait(false);
            await consumers.ReachAsync(backlogRecordsCount, quota.UntilNs).ConfigureAwait(false);
            consumed = consumers.Flow(meter.StartNs);
            await caughtUp.CancelAsync().ConfigureAwait(false);
            await producing.ConfigureAwait(false);
        }
    }

    private async Task StoreBacklogAsync(LoadStop stop)
    {
        await using ProducerFleet producers = new(target, produce with { RateRecordsPerSecond = null }, stop);
        await producers.OpenAsync().ConfigureAwait(false);
        using var progress = LiveProgress.Start(target, "backlog", backlogRecordsCount, () => producers.RecordsCount);
        await producers.RunAsync(LoadQuota.Of(backlogRecordsCount)).ConfigureAwait(false);
    }
}
