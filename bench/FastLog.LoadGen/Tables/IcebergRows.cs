using System.Diagnostics;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite;

namespace FastLog.LoadGen.Tables;

/// <summary>What writing an Iceberg table costs: processor time, memory, and the latency of producers.</summary>
internal static class IcebergRows
{
    private const double MegabytesPerCpuSecondMin = 20;
    private const long ResidentMebibytesMax = 512;
    private const int RecordsPerSecond = 5000;
    private const string LiveTopic = "live";

    public static Task FewPartitionsAsync(FiguresOptions options, CancellationToken cancellation) =>
        CatchUpAsync(options, partitionsCount: 16, isJson: false, cancellation);

    public static Task PlainJsonAsync(FiguresOptions options, CancellationToken cancellation) =>
        CatchUpAsync(options, partitionsCount: 16, isJson: true, cancellation);

    public static Task ManyPartitionsAsync(FiguresOptions options, CancellationToken cancellation) =>
        CatchUpAsync(options, partitionsCount: 1000, isJson: false, cancellation);

    public static async Task LatencyAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = new TableStand(options, cancellation);
        await stand.StartWithOrdersAsync(partitionsCount: 16, gigabytes: 1.5);
        var (seconds, producedCount) = (options.SecondsOf(4), 0L);
        var load = $"produce --rate {RecordsPerSecond} --record-size-bytes 1000 --linger-ms 0 --warmup-records 2500";
        List<LoadResult> alone = [], following = [], catchingUp = [];

        // Compiles the code of the writer and of the produce path.
        await BesideTableAsync(TableStand.Orders);
        for (var run = 0; run < options.RunsCount; run++)
        {
            following.Add(await BesideTableAsync(LiveTopic));
            alone.Add(await MeasureAsync());
            catchingUp.Add(await BesideTableAsync(TableStand.Orders));
        }

        Print($"producers' p99 at {RecordsPerSecond:N0} records/s of 1 KB, without a table", alone);
        Print("the same while the broker writes their bytes to a table, with a commit each second", following);
        Print("the same while it writes old Avro records to a table, as fast as it may", catchingUp);

        async Task<LoadResult> MeasureAsync()
        {
            var result = await stand.RunAsync(LiveTopic, $"{load} --duration-seconds {seconds}");
            producedCount += result.WarmupRecordsCount + result.RecordsCount;
            return result;
        }

        async Task<LoadResult> BesideTableAsync(string topic)
        {
            var table = await stand.CreateTableAsync(topic, commitMs: 1000);
            var start = topic == LiveTopic ? producedCount : 1;
            await stand.UntilAsync("the table is written", async () => await stand.PositionAsync(table) >= start);
            var result = await MeasureAsync();
            if (topic != LiveTopic && await stand.PositionAsync(table) >= stand.OrdersCount)
            {
                throw new SuiteException("the table was complete before the load ended: raise --records-scale");
            }

            await stand.DeleteTableAsync(table);
            return result;
        }
    }

    // The writer has a process of its own, so that all which that uses is the table's.
    private static async Task CatchUpAsync(
        FiguresOptions options, int partitionsCount, bool isJson, CancellationToken cancellation)
    {
        await using var stand = new TableStand(options, cancellation) { IsJson = isJson };
        await stand.StartWithOrdersAsync(partitionsCount, gigabytes: 0.5, "iceberg.writer.enable=false");
        using var worker = Process.GetProcessById(stand.StartWorker());
        Figure rate = new(), share = new();
        for (var run = 0; run < options.RunsCount; run++)
        {
            var before = worker.TotalProcessorTime;
            var table = await stand.CreateTableAsync(TableStand.Orders, commitMs: 5000);
            share.Add((double)await stand.UntilCompleteAsync(table) / stand.OrdersBytes);
            rate.Add(stand.OrdersBytes / 1e6 / (worker.TotalProcessorTime - before).TotalSeconds);
            await stand.DeleteTableAsync(table);
        }

        var peak = new ProcessProbe(worker.Id).Take().PeakResidentBytes >> 20;
        Figure.Print(
            $"a writer turns {stand.OrdersBytes / 1e9:F1} GB of 1 KB {(isJson ? "JSON" : "Avro")} records "
                + $"in {partitionsCount:N0} partitions into a table of {share.Median:P0} their size",
            rate.Text("MB per CPU second", "F0"),
            Figure.Goal($"at least {MegabytesPerCpuSecondMin}", rate.Median >= MegabytesPerCpuSecondMin));
        Figure.Print(
            "its peak resident memory",
            $"{peak} MiB",
            Figure.Goal($"at most {ResidentMebibytesMax} MiB", peak <= ResidentMebibytesMax));
    }

    private static void Print(string what, List<LoadResult> runs) => Figure.Print(
        what,
        $"{Figure.Of(runs, run => run.AcknowledgementLatency!.P99Ms).Text("ms")}, "
            + $"p50 {Figure.Of(runs, run => run.AcknowledgementLatency!.P50Ms).Median:F2} ms; "
            + $"the broker uses {Figure.Of(runs, run => run.BrokerCpus!.Value).Median:F2} cores");
}
