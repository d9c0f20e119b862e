using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Consuming;
using FastLog.Load.Measuring;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Reads a topic as fast as it comes, and touches every record: its offset and its value.</summary>
internal sealed class ConsumeLoad(LoadTarget target, ConsumeSettings settings, LoadExtent extent)
{
    /// <summary>Whether the load ends with the records that the topic has at the start, and waits for no more.
    /// </summary>
    internal bool StopsAtEnd { get; init; }

    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">The records do not come, or not in order.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or has no such topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var ends = StopsAtEnd
            ? (await PartitionStarts.FindAsync(target, atEnd: true, cancellationToken).ConfigureAwait(false))
                .ToDictionary()
            : null;
        var bounded = ends is null ? extent : await BoundByAsync(ends, cancellationToken).ConfigureAwait(false);
        var cluster = await ClusterProbe.AskAsync(target, hasTopic: true, cancellationToken).ConfigureAwait(false);
        var work = settings.ReadsTail ? "read new records" : "read records from the topic's start";
        var conditions = Announcement.Make(
            target, new() { Work = work, Cluster = cluster, Consumers = settings }, bounded);
        using LoadStop stop = new(cancellationToken);
        await using ConsumerFleet consumers = new(target, settings, stop) { Ends = ends };
        var warmedCount = 0L;
        var result = await new LoadMeter(LoadKind.Consume, target, conditions, null, consumers, stop)
            .RunAsync(bounded, quota => ReadAsync(consumers, quota), WarmUpAsync).ConfigureAwait(false);
        return result with
        {
            PartitionsCount = consumers.PartitionsCount,
            HasBacklog = consumers.HasBacklog,
            EmptyOffsetsCount = consumers.EmptyOffsetsCount,
            WarmupRecordsCount = Math.Min(bounded.WarmupRecordsCount, warmedCount),
        };

        async Task WarmUpAsync(LoadQuota quota)
        {
            await using ConsumerFleet warming = new(target, settings, stop) { Ends = ends };
            await ReadAsync(warming, quota).ConfigureAwait(false);
            warmedCount += warming.RecordsCount / Math.Max(1, settings.GroupsCount);
        }
    }

    private async Task<LoadExtent> BoundByAsync(
        Dictionary<TopicAndPartition, long> ends, CancellationToken cancellationToken)
    {
        var starts = await PartitionStarts.FindAsync(target, atEnd: false, cancellationToken).ConfigureAwait(false);
        var count = ends.Values.Sum() - starts.Sum(start => start.Offset);
        return count <= 0
            ? throw new LoadFailedException(
                $"topic {target.Topic} has no records: produce some first, or wait for them with --tail or --records")
            : extent with
            {
                RecordsCount = count,
                WarmupRecordsCount = Math.Min(count, extent.WarmupRecordsCount),
            };
    }

    private async Task ReadAsync(ConsumerFleet consumers, LoadQuota quota)
    {
        await consumers.StartAsync(settings.ReadsTail).ConfigureAwait(false);
        await consumers.ReachAsync(quota.RecordsCount, quota.UntilNs).ConfigureAwait(false);
    }
}
