using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Producing;
using FastLog.Load.Results;
using FastLog.Load.Transactions;

namespace FastLog.Load.Loads;

/// <summary>Producers store records in transactions, one after the other, as fast as they are committed.</summary>
internal sealed class TransactionLoad(LoadTarget target, TransactionSettings settings, LoadExtent extent)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A record was not acknowledged, or the broker refuses a
    /// transaction.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic or a
    /// transaction.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var conditions = RunConditions.Of(
            $"write records in transactions of {settings.RecordsPerTransaction:N0}", settings.Produce);
        conditions = await Announcement.PrepareAsync(target, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        using var stop = new LoadStop(cancellationToken);
        var residentBefore = target.ResidentBytes();
        if (settings.RestingIdsCount > 0)
        {
            await RestingIds.MakeAsync(target, settings.IdPrefix, settings.RestingIdsCount, stop.Token)
                .ConfigureAwait(false);
        }

        await using ProducerFleet fleet = new(target, settings.Produce with { RateRecordsPerSecond = null }, stop);
        await fleet.OpenAsync(idPrefix: settings.IdPrefix).ConfigureAwait(false);
        await Task.WhenAll(fleet.Lanes.Select(lane => lane.Producer.InitTransactionsAsync(stop.Token)))
            .ConfigureAwait(false);
        var commits = new MeasuredFlow(fleet.Lanes.Count);
        var result = await new LoadMeter(LoadKind.Transactions, target, conditions, fleet, null, stop)
            .RunAsync(extent, StoreAsync).ConfigureAwait(false);
        return fleet.Complete(result) with
        {
            Transactions = new TransactionsSummary
            {
                TransactionsCount = commits.RecordsCount,
                RecordsPerTransaction = settings.RecordsPerTransaction,
                CommitLatency = LatencySummary.OfAny(commits.Latency.Total()),
                RestingIdsCount = settings.RestingIdsCount,
                ResidentBytesBefore = residentBefore,
            },
        };

        Task StoreAsync(LoadQuota quota)
        {
            commits.BeginAnew();
            return stop.ShareAsync(quota, fleet.Lanes.Count, async (index, count) =>
            {
                var (lane, size) = (fleet.Lanes[index], settings.RecordsPerTransaction);
                for (; count > 0 && MonotonicClock.NowNs < quota.UntilNs; count -= size)
                {
                    await lane.Producer.BeginTransactionAsync(stop.Token).ConfigureAwait(false);
                    await ClosedLoop.RunAsync(lane, Math.Min(count, size), long.MaxValue, stop.Token)
                        .ConfigureAwait(false);
                    stop.Token.ThrowIfCancellationRequested();
                    var askedNs = MonotonicClock.NowNs;
                    await lane.Producer.CommitTransactionAsync(stop.Token).ConfigureAwait(false);
                    commits.OnAnswered(askedNs);
                }
            });
        }
    }
}
