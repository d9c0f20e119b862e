using System.Diagnostics;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Tables;

/// <summary>What writing an Iceberg table costs: processor time, memory, and the latency of producers.</summary>
internal static class TableWriting
{
    private const string LiveTopic = "live";

    private static readonly Figure MegabytesPerCpuSecond = new("MB per CPU second", "N0", IsMoreBetter: true);
    private static readonly Figure SizeShare = new("table to topic", "P0");
    private static readonly Figure PeakMebibytes = new("peak MiB resident", "N0");
    private static readonly Figure[] OfWriters = [MegabytesPerCpuSecond, SizeShare, PeakMebibytes];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Writer("table", "a writer turns 0.5 GB of 1 KB Avro records in 16 partitions into a table", 16),
        Writer("table-memory", "the same with 1,000 partitions", 1000),
        Writer("table-json", "the same with columns inferred from plain JSON", 16, isJson: true),
        new("table-latency", "5,000 records/s of 1 KB while their broker commits to a table each second", LatencyAsync)
        {
            Figures = [P99Ms, P50Ms, BrokerCpus],
        },
    ];

    private static Scenario Writer(string name, string title, int partitionsCount, bool isJson = false) =>
        new(name, title, trial => CatchUpAsync(trial, partitionsCount, isJson))
        {
            Figures = OfWriters,
            Goals = [new(MegabytesPerCpuSecond, 20), new(PeakMebibytes, 512)],
        };

    private static async Task LatencyAsync(Trial trial)
    {
        await using var stand = new TableStand(trial);
        await stand.StartWithOrdersAsync(partitionsCount: 16, gigabytes: 1.5);
        var (seconds, producedCount) = (trial.SecondsOf(4), 0L);
        var load = "produce --rate 5000 --record-size-bytes 1000 --linger-ms 0 --warmup-records 2500";

        // Compiles the code of the writer and of the produce path.
        await BesideTableAsync(TableStand.Orders);
        await trial.InTurnsAsync(
        [
            new("a table of those records as bytes", _ => BesideTableAsync(LiveTopic)),
            new("no table", _ => MeasureAsync()),
            new("a table of old Avro records, as fast as it may", _ => BesideTableAsync(TableStand.Orders)),
        ]);

        async Task<Sample> MeasureAsync()
        {
            var result = await stand.RunAsync(LiveTopic, $"{load} --duration-seconds {seconds}");
            producedCount += result.WarmupRecordsCount + result.RecordsCount;
            return Sample.Of(result);
        }

        async Task<Sample> BesideTableAsync(string topic)
        {
            var table = await stand.CreateTableAsync(topic, commitMs: 1000);
            var start = topic == LiveTopic ? producedCount : 1;
            await stand.UntilAsync("the table is written", async () => await stand.PositionAsync(table) >= start);
            var result = await MeasureAsync();
            if (topic != LiveTopic && await stand.PositionAsync(table) >= stand.OrdersCount)
            {
                throw new BenchException("the table was complete before the load ended: raise --records-scale");
            }

            await stand.DeleteTableAsync(table);
            return result;
        }
    }

    // The writer has a process of its own, so that all which that uses is the table's.
    private static async Task CatchUpAsync(Trial trial, int partitionsCount, bool isJson)
    {
        await using var stand = new TableStand(trial) { IsJson = isJson };
        await stand.StartWithOrdersAsync(partitionsCount, gigabytes: 0.5, "iceberg.writer.enable=false");
        using var worker = Process.GetProcessById(stand.StartWorker());
        await trial.InTurnsAsync([new("the writer", WriteAsync)]);

        async Task<Sample> WriteAsync(int run)
        {
            var before = worker.TotalProcessorTime;
            var table = await stand.CreateTableAsync(TableStand.Orders, commitMs: 5000);
            var sample = new Sample
            {
                [SizeShare] = (double)await stand.UntilCompleteAsync(table) / stand.OrdersBytes,
                [MegabytesPerCpuSecond] = stand.OrdersBytes / 1e6 / (worker.TotalProcessorTime - before).TotalSeconds,
            };
            await stand.DeleteTableAsync(table);

            // The peak is that of all runs, and a median would hide it.
            var peak = new ProcessProbe(worker.Id).Take().PeakResidentBytes >> 20;
            return sample.With(PeakMebibytes, run == trial.Plan.Extent.RunsCount ? peak : null);
        }
    }
}
