using FastLog.Load.Judging;
using FastLog.Load.Measuring;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Runs a load in short rounds until its rate, its median latency and the broker's CPU are level.</summary>
internal static class LevellingWarmup
{
    private const double RoundSecondsMax = 3;
    private const int RoundsCountMin = 10;

    /// <param name="target">Names the broker's processes, if they are on this machine.</param>
    /// <param name="timeMax">No round begins that would end after this time.</param>
    /// <param name="runRound">Moves a quota, and returns the flow that counted only this round.</param>
    public static async Task<(WarmupSummary Summary, long RecordsCount)> RunAsync(
        LoadTarget target, TimeSpan timeMax, Func<LoadQuota, Task<MeasuredFlow>> runRound)
    {
        var round = TimeSpan.FromSeconds(Math.Min(RoundSecondsMax, timeMax.TotalSeconds / RoundsCountMin));
        List<double> rates = [], latencies = [], costs = [], compilerShares = [];
        var (startNs, seconds, recordsCount, isLevel) = (MonotonicClock.NowNs, 0.0, 0L, false);
        while ((!isLevel || target.StartAt is not null) && seconds + round.TotalSeconds < timeMax.TotalSeconds)
        {
            var compilers = new CompilerWatch(target.BrokerPids);
            var measurement = Measurement.Start(target.BrokerPids);
            var flow = await runRound(LoadQuota.Of(long.MaxValue, round)).ConfigureAwait(false);
            var measured = measurement.Stop();
            rates.Add(flow.RecordsCount / measured.Seconds);
            latencies.Add(flow.Latency.Total().Percentile(50));
            costs.Add((measured.Broker?.CpuSeconds ?? 0) / Math.Max(1, flow.RecordsCount));
            compilerShares.Add(compilers.ReadShare());
            recordsCount += flow.RecordsCount;
            seconds = (MonotonicClock.NowNs - startNs) / 1e9;
            isLevel = Levelling.IsLevel(rates) && Levelling.IsLevel(latencies) && Levelling.IsLevel(costs)
                && Levelling.HasCompiled(compilerShares);
        }

        return (new(seconds, isLevel), recordsCount);
    }
}
