using FastLog.Client;

namespace FastLog.LoadGen.Tiered;

/// <summary>The end-to-end latency of new records: alone, and beside a consumer of history.</summary>
/// <remarks>A reader without a limit, its store and the broker share this machine's processors with the clients that
/// measure. So there is also one whose rate leaves some of them idle.</remarks>
internal static class TailRow
{
    private const double RatioMax = 1.5;
    private const int RecordsPerSecond = 20_000;
    private const long LimitedBytesPerSecond = 100_000_000;

    public static async Task RunAsync(TieredOptions options, CancellationToken cancellation)
    {
        await using var stand = await TieredStand.StartAsync(options, nodesCount: 1, usesProxy: false, cancellation);
        var history = await TieredTopic.OfHistoryAsync(stand, options.BytesOf(gigabytes: 1.5));
        var tail = await TieredTopic.CreateAsync(stand, long.MaxValue);
        var seconds = Math.Max(0.5, 4 * options.Scale);
        var alone = new Figure();
        (long Limit, Figure P99Ms, Figure Rate)[] readers =
            [(LimitedBytesPerSecond, new(), new()), (long.MaxValue, new(), new())];
        await BesideReaderAsync(history, P99MsAsync(tail, seconds / 2));
        for (var run = 0; run < options.RunsCount; run++)
        {
            alone.Add(await P99MsAsync(tail, seconds));
            foreach (var (limit, p99Ms, rate) in readers)
            {
                await LimitAsync(stand, limit);
                var measuring = P99MsAsync(tail, seconds);
                rate.Add(await BesideReaderAsync(history, measuring));
                p99Ms.Add(await measuring);
            }
        }

        Figure.Print($"p99 from producer to consumer at {RecordsPerSecond:N0} records/s", alone.Text("ms"));
        foreach (var (limit, p99Ms, rate) in readers)
        {
            var ratio = p99Ms.Median / alone.Median;
            Figure.Print(
                $"the same while history is read at {rate.Median:F0} MB/s"
                + (limit == long.MaxValue ? ", as fast as it goes" : ", under a quota"),
                $"{p99Ms.Text("ms")}, {ratio:F2} times",
                Figure.Goal($"at most {RatioMax} times", ratio <= RatioMax));
        }
    }

    private static Task LimitAsync(TieredStand stand, long bytesPerSecond) => stand.Admin.IncrementalAlterConfigsAsync(
        ConfigResourceType.Broker,
        "",
        [new("remote.log.manager.fetch.max.bytes.per.second", ConfigChangeKind.Set, $"{bytesPerSecond}")],
        cancellationToken: stand.Cancellation);

    private static async Task<double> P99MsAsync(TieredTopic tail, double seconds) => (await tail.RunAsync(
        "end-to-end", "--rate", $"{RecordsPerSecond}", "--duration-seconds", $"{seconds}", "--warmup-records",
        $"{(int)(RecordsPerSecond * seconds / 4)}")).EndToEndLatency!.P99Ms;

    /// <summary>Reads history again and again until the measuring ends; returns at how many MB/s.</summary>
    private static async Task<double> BesideReaderAsync(TieredTopic history, Task measuring)
    {
        var (bytesCount, seconds) = (0L, 0.0);
        do
        {
            var read = await history.RunAsync(
                "consume", "--records", $"{history.RecordsCount}", "--duration-seconds", "6");
            (bytesCount, seconds) = (bytesCount + read.BytesCount, seconds + read.Measured.Seconds);
        }
        while (!measuring.IsCompleted);

        await measuring;
        return bytesCount / 1e6 / seconds;
    }
}
