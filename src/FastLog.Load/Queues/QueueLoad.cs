using System.Buffers.Binary;
using FastLog.Load.Conditions;
using FastLog.Load.Loads;
using FastLog.Load.Results;

namespace FastLog.Load.Queues;

/// <summary>Fills a queue, then measures how fast workers that do nothing else take and acknowledge all of it.
/// </summary>
internal sealed class QueueLoad(LoadTarget target, IQueueBroker broker, QueueSettings settings, LoadExtent extent)
{
    private const int AddedBytesMax = 1024 * 1024;

    private static readonly TimeSpan StallTimeMax = TimeSpan.FromSeconds(60);

    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A record came twice or not at all.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        using var stop = new LoadStop(cancellationToken);
        await broker.OpenAsync(cancellationToken).ConfigureAwait(false);
        var cluster = broker is TopicBroker
            ? await ClusterProbe.AskAsync(target, hasTopic: true, cancellationToken).ConfigureAwait(false)
            : null;
        var work = $"fill a queue, then empty it with {Wording.Count(settings.WorkersCount, "worker")}"
            + (broker is ConsumerGroupBroker ? " of a consumer group" : "");
        var conditions = Announcement.Make(target, new() { Work = work, Cluster = cluster }, extent);
        if (extent.WarmupRecordsCount > 0)
        {
            await RunPhaseAsync(0, extent.WarmupRecordsCount, null, conditions, stop).ConfigureAwait(false);
        }

        return await RunPhaseAsync(extent.WarmupRecordsCount, extent.RecordsCount, extent.Duration, conditions, stop)
            .ConfigureAwait(false);
    }

    private static async Task WaitAsync(QueueTally tally, long count)
    {
        while (!tally.Complete.IsCompleted && !tally.Ended.IsCancellationRequested)
        {
            var before = tally.RecordsCount;
            var waiting = tally.Complete.WaitAsync(StallTimeMax, tally.Ended);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (waiting.IsFaulted && tally.RecordsCount == before)
            {
                throw new LoadFailedException($"the queue delivered only {before} of {count} records");
            }
        }
    }

    private async Task<LoadResult> RunPhaseAsync(
        long firstNumber, long count, TimeSpan? duration, RunConditions conditions, LoadStop stop)
    {
        await FillAsync(firstNumber, count, stop.Token).ConfigureAwait(false);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        var tally = new QueueTally(settings, firstNumber, count, ending.Token);
        var workers = Task.CompletedTask;
        try
        {
            var phase = firstNumber < extent.WarmupRecordsCount ? target with { StartAt = null } : target;
            var meter = new LoadMeter(LoadKind.Queue, phase, conditions, null, tally.Acknowledged, stop);
            var result = await meter.RunAsync(new() { RecordsCount = count }, _ =>
            {
                ending.CancelAfter(duration ?? Timeout.InfiniteTimeSpan);
                workers = Task.WhenAll(Enumerable.Range(0, settings.WorkersCount)
                    .Select(worker => Task.Run(() => WorkAsync(worker, tally, ending))));
                return WaitAsync(tally, count);
            }).ConfigureAwait(false);
            return result with { RecordSizeBytes = settings.RecordSizeBytes, WarmupRecordsCount = firstNumber };
        }
        finally
        {
            await ending.CancelAsync().ConfigureAwait(false);
            await workers.ConfigureAwait(false);
        }
    }

    private async Task FillAsync(long firstNumber, long count, CancellationToken cancellationToken)
    {
        var values = Enumerable.Range(0, (int)count).Select(index =>
        {
            var value = new byte[settings.RecordSizeBytes];
            Random.Shared.NextBytes(value);
            BinaryPrimitives.WriteInt64LittleEndian(value, firstNumber + index);
            return value;
        });
        foreach (var chunk in values.Chunk(Math.Max(1, AddedBytesMax / settings.RecordSizeBytes)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            await broker.AddAsync(chunk, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task WorkAsync(int worker, QueueTally tally, CancellationTokenSource ending)
    {
        try
        {
            await broker.WorkAsync(worker, tally).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The phase is over.
        }
        finally
        {
            // A worker that fails ends the others.
            await ending.CancelAsync().ConfigureAwait(false);
        }
    }
}
