using System.Diagnostics;
using System.Globalization;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite.Runs;

namespace FastLog.LoadGen.Effects;

/// <summary>Replayed loads on one core, on two, on four and so on, with the log on a tmpfs.</summary>
/// <remarks>Broker and load share the cores. So twice the cores give twice the rate, unless something is serial.
/// </remarks>
internal static class CoresRow
{
    private const string Fetched = "fetched";

    private static readonly (string Title, string Load, bool IsFetch)[] Loads =
    [
        ("64 partitions, 16 KB batches",
            "--partitions 64 --batch-records 140 --connections 16 --request-partitions 4", false),
        ("200 connections, one record each",
            "--partitions 16 --batch-records 1 --connections 200 --in-flight-max 1", false),
        ("fetches of 16 KB at any offset", "--fetch-bytes 16384 --connections 32 --in-flight-max 1", true),
    ];

    public static async Task RunAsync(FiguresOptions options, CancellationToken cancellation)
    {
        var cores = AllowedCores();
        List<(int[] Cores, Stand Stand)> stands = [];
        try
        {
            for (var count = 1; count <= cores.Length; count *= 2)
            {
                var stand = new Stand(options.Server, options.MemoryFolder, cancellation);
                stands.Add((cores[..count], stand));
                await PinAsync(cores[..count]);
                await stand.StartAsync();
                await stand.RunAsync(
                    Fetched, $"replay --partitions 4 --batch-records 140 --records {options.BytesOf(0.1) / 100}");
            }

            foreach (var (title, load, isFetch) in Loads)
            {
                var results = stands.ConvertAll(_ => new List<LoadResult>());

                // The first run is not counted: the broker compiles its hot methods again meanwhile.
                for (var run = 0; run <= options.RunsCount; run++)
                {
                    foreach (var ((someCores, stand), figures) in stands.Zip(results))
                    {
                        await PinAsync(someCores);
                        var seconds = options.SecondsOf(run == 0 ? 4 : 2.5);
                        figures.Add(await (isFetch
                            ? stand.RunAsync(Fetched, $"replay {load} --duration-seconds {seconds}")
                            : stand.RunOnceAsync($"replay {load} --duration-seconds {seconds} --records 25000000")));
                    }
                }

                Print(title, [.. results.Select(runs => runs[1..])]);
            }
        }
        finally
        {
            foreach (var (_, stand) in stands)
            {
                await stand.DisposeAsync();
            }

            await PinAsync(cores);
        }
    }

    private static void Print(string title, List<LoadResult>[] results)
    {
        var onOneCore = Figure.Of(results[0], RequestsPerSecond);
        foreach (var (doublings, runs) in results.Index())
        {
            var rate = Figure.Of(runs, RequestsPerSecond);
            var broker = Figure.Of(runs, run => run.BrokerCpus!.Value).Median;
            var load = Figure.Of(runs, run => run.Measured.Generator.CpuSeconds / run.Measured.Seconds).Median;
            Figure.Print(
                $"{title}, {1 << doublings} core(s)",
                $"{rate.Text("requests/s", "N0")}, {rate.Median / onOneCore.Median:F2} times, "
                + $"{Figure.Of(runs, run => run.MegabytesPerSecond).Median:F0} MB/s; "
                + $"the broker takes {broker:F2} CPUs, the load {load:F2}");
        }
    }

    private static double RequestsPerSecond(LoadResult run) => run.RequestsCount!.Value / run.Measured.Seconds;

    private static int[] AllowedCores()
    {
        using var self = Process.GetCurrentProcess();
        var mask = OperatingSystem.IsLinux() ? (long)self.ProcessorAffinity : 1;
        return [.. Enumerable.Range(0, 64).Where(core => (mask >> core & 1) == 1)];
    }

    // Brokers and loads inherit their cores from this process.
    private static async Task PinAsync(int[] cores)
    {
        var pid = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        ChildOutput? taskset = null;

        // It fails if a thread ends while it goes through them.
        for (var tries = 0; tries < 3 && taskset?.ExitCode != 0; tries++)
        {
            taskset = await ChildProcess.RunAsync(
                "taskset", ["-a", "-p", "-c", string.Join(',', cores), pid], isErrorShown: false, default);
        }

        taskset!.Require("taskset");
    }
}
