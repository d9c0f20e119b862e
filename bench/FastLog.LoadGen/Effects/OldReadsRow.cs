using FastLog.Load.Results;

namespace FastLog.LoadGen.Effects;

/// <summary>The end-to-end latency of new records: alone, and beside a consumer whose records come from the disk.
/// </summary>
/// <remarks>A consumer without a limit fills the disk's queue and takes processors from the clients that measure. So
/// there is also one whose rate leaves room on both.</remarks>
internal static class OldReadsRow
{
    private const double RatioMax = 1.5;
    private const int RecordsPerSecond = 5_000;
    private const double LimitedBytesPerSecond = 100e6;

    public static async Task RunAsync(EffectsOptions options, CancellationToken cancellation)
    {
        await using var stand = new Stand(options.Server, options.DataFolder, cancellation);
        await stand.StartAsync();
        await stand.WriteHistoryAsync(options.BytesOf(gigabytes: 3));
        var (reader, seconds, alone) = (new HistoryReader(stand), options.SecondsOf(3), new List<LoadResult>());
        (double Limit, List<LoadResult> Tail, Figure Rate)[] cases =
            [(LimitedBytesPerSecond, [], new()), (double.PositiveInfinity, [], new())];

        await reader.ReadUntilAsync(TailAsync(stand, seconds), LimitedBytesPerSecond, cancellation);
        for (var run = 0; run < options.RunsCount; run++)
        {
            alone.Add(await TailAsync(stand, seconds));
            foreach (var (limit, tail, rate) in cases)
            {
                var measuring = TailAsync(stand, seconds);
                rate.Add(await reader.ReadUntilAsync(measuring, limit, cancellation) / 1e6);
                tail.Add(await measuring);
            }
        }

        Figure.Print($"p99 from producer to consumer at {RecordsPerSecond:N0} records/s", Text(alone));
        foreach (var (limit, tail, rate) in cases)
        {
            var ratio = P99Ms(tail).Median / P99Ms(alone).Median;
            var fromDisk = Figure.Of(tail, run => run.Measured.Broker!.ReadBytes / 1e6 / run.Measured.Seconds);
            Figure.Print(
                $"the same while old records are read at {rate.Median:F0} MB/s"
                + (double.IsFinite(limit) ? "" : ", as fast as it goes")
                + $"; the disk reads {fromDisk.Median:F0} MB/s",
                $"{Text(tail)}; p99 {ratio:F2} times",
                Figure.Goal($"at most {RatioMax} times", ratio <= RatioMax));
        }
    }

    private static Task<LoadResult> TailAsync(Stand stand, double seconds) => stand.RunAsync(
        "tail",
        $"end-to-end --rate {RecordsPerSecond} --duration-seconds {seconds} --warmup-records {RecordsPerSecond / 2}");

    private static Figure P99Ms(List<LoadResult> runs) => Figure.Of(runs, run => run.EndToEndLatency!.P99Ms);

    private static string Text(List<LoadResult> runs) =>
        $"{P99Ms(runs).Text("ms")}, p50 {Figure.Of(runs, run => run.EndToEndLatency!.P50Ms).Median:F2} ms";
}
