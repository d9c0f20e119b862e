using FastLog.Load.Results;
using FastLog.LoadGen.Effects;
using FastLog.LoadGen.Tiered;

namespace FastLog.LoadGen;

/// <summary>The end-to-end latency of new records: alone, and beside a consumer of old ones.</summary>
/// <remarks>A consumer without a limit fills the disk's queue, and it and its store take processors from the clients
/// that measure. So there is also one whose rate leaves room on both.</remarks>
internal static class TailRows
{
    private const double RatioMax = 1.5;
    private const long LimitedBytesPerSecond = 100_000_000;

    /// <summary>Reads old records until the measuring ends, and returns how many bytes a second.</summary>
    private delegate Task<double> OldReader(Task measuring, long bytesPerSecondMax);

    public static async Task BesideDiskAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = new Stand(options.Server, options.DataFolder, cancellation);
        await stand.StartAsync();
        await stand.WriteHistoryAsync(options.BytesOf(gigabytes: 3));
        FormattableString load =
            $"end-to-end --rate 5000 --duration-seconds {options.SecondsOf(3)} --warmup-records 2500";
        await CompareAsync(options, () => stand.RunAsync("tail", load), new HistoryReader(stand).ReadUntilAsync);
    }

    public static async Task BesideStoreAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = await TieredStand.StartAsync(options, nodesCount: 1, usesProxy: false, cancellation);
        var history = await TieredTopic.OfHistoryAsync(stand, options.BytesOf(gigabytes: 1.5));
        var (tail, duration) = (await TieredTopic.CreateAsync(stand, long.MaxValue), options.SecondsOf(4));
        FormattableString load =
            $"end-to-end --rate 20000 --duration-seconds {duration} --warmup-records {5000 * duration:F0}";
        await CompareAsync(options, () => stand.RunAsync(tail.Name, load), async (measuring, limit) =>
        {
            await stand.SetAsync($"remote.log.manager.fetch.max.bytes.per.second={limit}");
            var (bytesCount, seconds) = (0L, 0.0);
            do
            {
                var read = await stand.RunAsync(
                    history.Name, $"consume --records {history.RecordsCount} --duration-seconds 6");
                (bytesCount, seconds) = (bytesCount + read.BytesCount, seconds + read.Measured.Seconds);
            }
            while (!measuring.IsCompleted);

            await measuring;
            return bytesCount / seconds;
        });
    }

    private static async Task CompareAsync(FiguresOptions options, Func<Task<LoadResult>> measure, OldReader readUntil)
    {
        List<LoadResult> alone = [];
        (long Limit, List<LoadResult> Tail, Figure Rate)[] cases =
            [(LimitedBytesPerSecond, [], new()), (long.MaxValue, [], new())];
        await readUntil(measure(), LimitedBytesPerSecond);
        for (var run = 0; run < options.RunsCount; run++)
        {
            alone.Add(await measure());
            foreach (var (limit, tail, rate) in cases)
            {
                var measuring = measure();
                rate.Add(await readUntil(measuring, limit) / 1e6);
                tail.Add(await measuring);
            }
        }

        var recordsPerSecond = alone[0].Pacing!.TargetRecordsPerSecond;
        Figure.Print($"p99 from producer to consumer at {recordsPerSecond:N0} records/s", Text(alone));
        foreach (var (limit, tail, rate) in cases)
        {
            var ratio = P99Ms(tail).Median / P99Ms(alone).Median;
            var fromDisk = Figure.Of(tail, run => run.Measured.Broker!.ReadBytes / 1e6 / run.Measured.Seconds);
            Figure.Print(
                $"the same while old records are read at {rate.Median:F0} MB/s"
                + (limit < long.MaxValue ? "" : ", as fast as it goes")
                + $"; the disk reads {fromDisk.Median:F0} MB/s",
                $"{Text(tail)}; p99 {ratio:F2} times",
                Figure.Goal($"at most {RatioMax} times", ratio <= RatioMax));
        }
    }

    private static Figure P99Ms(List<LoadResult> runs) => Figure.Of(runs, run => run.EndToEndLatency!.P99Ms);

    private static string Text(List<LoadResult> runs) =>
        $"{P99Ms(runs).Text("ms")}, p50 {Figure.Of(runs, run => run.EndToEndLatency!.P50Ms).Median:F2} ms";
}
