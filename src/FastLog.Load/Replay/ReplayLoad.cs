using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.Records;
using FastLog.Security;

namespace FastLog.Load.Replay;

/// <summary>
/// Encodes produce or fetch requests once and sends them again and again from one thread. That costs little more than
/// the kernel's send and receive, so the broker is the limit even where it shares its cores with the load.
/// </summary>
/// <remarks>Nothing is retried: the first error ends the load, a change of leader too.</remarks>
internal sealed class ReplayLoad(LoadTarget target, ReplaySettings settings, LoadExtent extent)
{
    private const int ReadersPerLeader = 4;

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

        var conditions = new RunConditions
        {
            Work = settings.FetchBytesMax is { } bytes
                ? $"replay fetches of {Wording.Bytes(bytes)} on "
                    + Wording.Count(settings.ConnectionsCount, "connection")
                : $"replay produce requests, with {Wording.Count(settings.GroupsCount, "group")} reading",
            Producers = settings.FetchBytesMax is null ? ProducerConditions.Of(settings) : null,
        };
        conditions = await Announcement.PrepareAsync(target, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        IReplayedApi api = settings.FetchBytesMax is { } bytesMax
            ? new ReplayedFetch(target.Topic, bytesMax)
            : new ReplayedProduce(target.Topic, settings) { Throttles = target.Throttles };
        var (leaders, partitionsCount) =
            await ReplayLeader.FindAsync(target, api, cancellationToken).ConfigureAwait(false);
        if (leaders.Count == 0)
        {
            throw new LoadFailedException($"topic {target.Topic} has no records to fetch: produce some first");
        }

        var count = Math.Max(settings.ConnectionsCount, leaders.Count);
        var (tally, isFetch) = (new ReplayTally(count), settings.FetchBytesMax is not null);
        var senders = new List<(ReplayLeader Leader, Func<ReplayedRequest> Next)>();
        foreach (var leader in Enumerable.Range(0, count).Select(index => leaders[index % leaders.Count]))
        {
            senders.Add((leader, settings.IsIdempotent && api is ReplayedProduce produce
                ? (await ReplayedProducer.CreateAsync(target, leader, produce, cancellationToken).ConfigureAwait(false))
                    .Next
                : leader.Next));
        }

        RecordBatchHeader? sent =
            api is ReplayedProduce own && RecordBatchHeader.TryRead(own.Batch.Span, out var header) ? header : null;
        var readers = ReadersOf(leaders, sent).ToList();
        var tail = new ReplayTally(readers.Count) { IsAtTail = true };
        var connections = senders
            .Select(one => new ReplayConnection(one.Leader, one.Next, api, tally, settings.InFlightMax))
            .Concat(readers.Select(one => new ReplayConnection(one.Leader, one.Reader.Next, one.Reader, tail, 1)));
        using var loop = new ReplayLoop(connections, tally, tail, settings.GroupsCount);
        using var stop = new LoadStop(cancellationToken);
        var consumed = isFetch ? tally : readers.Count > 0 ? tail : null;
        await Task.Run(loop.Connect, cancellationToken).ConfigureAwait(false);
        var result = await new LoadMeter(LoadKind.Replay, target, conditions, isFetch ? null : tally, consumed, stop)
            .RunAsync(extent, ReplayAsync).ConfigureAwait(false);
        return result with
        {
            PartitionsCount = partitionsCount,
            RecordSizeBytes = isFetch ? 0 : settings.RecordSizeBytes,
            RequestsCount = tally.AnsweredCount,
            AcknowledgementLatency = LatencySummary.WithHistogram(tally.Latency.Total()),
        };

        Task ReplayAsync(LoadQuota quota) => Task.Factory.StartNew(
            () => loop.Run(quota, stop.Token), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private IEnumerable<(ReplayLeader Leader, TailReader Reader)> ReadersOf(
        IReadOnlyList<ReplayLeader> leaders, RecordBatchHeader? sent) =>
        from number in Enumerable.Range(0, settings.GroupsCount)
        from leader in leaders
        from some in leader.Partitions.Index().GroupBy(one => one.Index % ReadersPerLeader, one => one.Item)
        select (leader, new TailReader(target.Topic, some) { Sent = sent, Throttles = target.Throttles });
}
