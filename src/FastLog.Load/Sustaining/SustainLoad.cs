using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Judging;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Sustaining;

/// <summary>Runs the steps of a <see cref="RateSearch"/>. Its result is the last step's, with all steps.</summary>
internal sealed class SustainLoad(
    LoadTarget target, ProduceSettings produce, ConsumeSettings consume, SustainSettings settings)
{
    private static readonly TimeSpan DeletionTimeMax = TimeSpan.FromSeconds(15);

    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        await LoadTopic.EnsureAsync(target with { NeedsNewTopics = settings.OwnsTopic }, cancellationToken)
            .ConfigureAwait(false);
        try
        {
            Announce(await ClusterProbe.AskAsync(target, hasTopic: true, cancellationToken).ConfigureAwait(false));
            return await SearchAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (settings.OwnsTopic)
            {
                await DeleteTopicAsync().ConfigureAwait(false);
            }
        }
    }

    private void Announce(ClusterConditions cluster) => target.Notes?.WriteLine(
        "The run will search for the highest rate at which consumers keep up and p99 stays within "
        + $"{Ms(settings.P99MsMax)}.\nIt warms up at "
        + (settings.RateMax is { } cap ? $"{cap:#,0.##} records/s" : "full speed")
        + $", tries rates for {Time(settings.StepTime)} each, "
        + $"and confirms one for {Time(settings.ConfirmationTime)}.\n"
        + $"That takes up to about {Time(settings.TimeMax)}. "
        + $"The topic is {(settings.OwnsTopic ? "deleted" : "kept")} afterwards.\n"
        + Announcement.Summary(RunConditions.Of(EndToEndLoad.Work, produce) with { Cluster = cluster })
        + Announcement.SyncNote(target, cluster));

    private async Task<LoadResult> SearchAsync(CancellationToken cancellationToken)
    {
        var warm = await RunAsync(settings.RateMax, settings.StepTime, settings.WarmupTimeMax, cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        var peak = settings.RateMax is { } cap && !RunWarnings.FellBehind(warm) ? cap : warm.RecordsPerSecond;
        Say($"After {Seconds(warm.Warmup!.Seconds)} of warm-up the cluster takes {peak:N0} records/s"
            + (peak == settings.RateMax ? ", which is all that --rate-max allows." : "."));
        var gigabytes = warm.Produced!.MegabytesPerSecond * settings.TimeMax.TotalSeconds / 1_000;
        Say($"The search may write up to {Math.Ceiling(gigabytes):N0} GB for each replica. "
            + "Interrupt it now if the disks lack that space.");

        var search = new RateSearch(peak, settings.RateMax ?? double.MaxValue);
        var (steps, last) = (new List<RateStep>(), warm);
        try
        {
            while (search.Next(steps) is { } step)
            {
                var rate = step.OfferedRecordsPerSecond;
                var time = step.IsConfirmation ? settings.ConfirmationTime : settings.StepTime;
                var startNs = MonotonicClock.NowNs;
                try
                {
                    last = await RunAsync(rate, time, null, cancellationToken).ConfigureAwait(false);
                    step = step.Judge(last, time, settings.P99MsMax);
                }
                catch (LoadFailedException failure)
                {
                    // A cluster that is overloaded may fail a delivery, and still hold a lower rate.
                    step = step with { Failure = failure.Message, Quota = target.Throttles.QuotaSince(startNs) };
                }

                cancellationToken.ThrowIfCancellationRequested();
                steps.Add(step);
                Say(List(
                    $"{rate,12:N0} records/s for {Time(time)}{(step.IsRetry ? " again" : "")}: p99 {Ms(step.P99Ms)}",
                    step.Failure ?? "holds",
                    step.StallMs is { } stallMs ? $"because of one stall of {Ms(stallMs)}" : null,
                    step.Quota is null ? null : "throttled by a quota"));
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            last = last with { IsInterrupted = true };
        }

        var summary = new SearchSummary(settings.P99MsMax, steps);
        return last with
        {
            Search = summary,
            Warmup = warm.Warmup,
            WarmupRecordsCount = warm.WarmupRecordsCount,

            // What matters is whether the generator or a quota kept the next higher rate from holding.
            GeneratorLimit = summary.LimitingStep()?.GeneratorLimit ?? last.GeneratorLimit,
            Quota = summary.LimitingStep()?.Quota ?? last.Quota,
        };
    }

    private async Task<LoadResult> RunAsync(
        double? rate, TimeSpan time, TimeSpan? levellingTimeMax, CancellationToken cancellationToken)
    {
        var extent = new LoadExtent
        {
            RecordsCount = long.MaxValue,
            Duration = time,
            WarmupRecordsCount = long.MaxValue,
            WarmupDuration = settings.LeadTime,
            LevellingTimeMax = levellingTimeMax,
        };
        var paced = produce with { RateRecordsPerSecond = rate };
        var result = await new EndToEndLoad(target with { Notes = null }, paced, consume, extent)
            .RunAsync(cancellationToken).ConfigureAwait(false);
        return result with { GeneratorLimit = GeneratorLimit.Of(result) };
    }

    private async Task DeleteTopicAsync()
    {
        using var limit = new CancellationTokenSource(DeletionTimeMax);
        await using var admin = new AdminClient(target.Client);
        try
        {
            await admin.PurgeTopicAsync(target.Topic, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            await (target.Notes ?? Console.Error)
                .WriteLineAsync($"The topic {target.Topic} could not be deleted: {e.Message}").ConfigureAwait(false);
        }
    }

    private void Say(string line) => target.Notes?.WriteLine(line);
}
