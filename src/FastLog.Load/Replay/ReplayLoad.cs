using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.Security;

namespace FastLog.Load.Replay;

/// <summary>
/// Encodes produce or fetch requests once and sends them again and again from one thread. That costs little more than
/// the kernel's send and receive, so the broker is the limit even where it shares its cores with the load.
/// </summary>
/// <remarks>Nothing is retried: the first error ends the load, a change of leader too.</remarks>
public sealed class ReplayLoad(LoadTarget target, ReplaySettings settings, LoadExtent extent)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A request failed, or there is nothing to fetch.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        if (target.Security.Protocol != SecurityProtocol.Plaintext)
        {
            throw new LoadFailedException("replay needs a PLAINTEXT listener: use produce or consume with TLS or SASL");
        }

        var flushMessages = await LoadTopic.EnsureAsync(target, cancellationToken).ConfigureAwait(false);
        IReplayedApi api = settings.FetchBytesMax is { } bytesMax
            ? new ReplayedFetch(target.Topic, bytesMax)
            : new ReplayedProduce(target.Topic, settings);
        var (leaders, partitionsCount) =
            await ReplayLeader.FindAsync(target, api, cancellationToken).ConfigureAwait(false);
        if (leaders.Count == 0)
        {
            throw new LoadFailedException($"topic {target.Topic} has no records to fetch: produce some first");
        }

        using var loop = new ReplayLoop(leaders, api, settings);
        using var stop = new LoadStop(cancellationToken);
        var (tally, isFetch) = (loop.Tally, settings.FetchBytesMax is not null);
        await Task.Run(loop.Connect, cancellationToken).ConfigureAwait(false);
        var result = await new LoadMeter(LoadKind.Replay, target, isFetch ? null : tally, isFetch ? tally : null, stop)
            .RunAsync(extent, ReplayAsync).ConfigureAwait(false);
        return result with
        {
            PartitionsCount = partitionsCount,
            TopicFlushMessages = flushMessages,
            RecordSizeBytes = isFetch ? 0 : settings.RecordSizeBytes,
            RequestsCount = tally.AnsweredCount,
            AcknowledgementLatency = LatencySummary.OfAny(tally.Latency.Total()),
        };

        Task ReplayAsync(LoadQuota quota) => Task.Factory.StartNew(
            () => loop.Run(quota, stop.Token), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }
}
