using System.Diagnostics;
using System.Globalization;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>Replayed loads on one core, on two, on four and so on, with the log on a tmpfs.</summary>
/// <remarks>Broker and load share the cores. So twice the cores give twice the rate, unless something is serial.
/// </remarks>
internal static class MoreCores
{
    private const string Fetched = "fetched";

    private static readonly Figure[] Shown = [RequestsPerSecond, MegabytesPerSecond, BrokerCpus, GeneratorCpus];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Of("16 KB batches", "--partitions 64 --batch-records 140 --connections 16 --request-partitions 4"),
        Of("single records", "--partitions 16 --batch-records 1 --connections 200 --in-flight-max 1"),
        Of("fetches of 16 KB", "--fetch-bytes 16384 --connections 32 --in-flight-max 1", isFetch: true),
    ];

    private static Scenario Of(string what, string load, bool isFetch = false) =>
        new("cores", $"{what} on one core and on more, on a tmpfs", trial => RunAsync(trial, what, load, isFetch))
        {
            Figures = Shown,
            Compared = [RequestsPerSecond],
        };

    private static async Task RunAsync(Trial trial, string what, string load, bool isFetch)
    {
        var cores = AllowedCores();
        List<Stand> stands = [];
        List<Case> cases = [];
        try
        {
            for (var count = 1; count <= cores.Length; count *= 2)
            {
                var (stand, some) = (new Stand(trial, trial.Plan.MemoryFolder), cores[..count]);
                stands.Add(stand);
                await PinAsync(some);
                await stand.StartAsync();
                await stand.RunAsync(Fetched, $"replay --partitions 4 --records {trial.BytesOf(0.1) / 100}");

                // The first run is not counted: the broker compiles its hot methods again meanwhile.
                await MeasureAsync(stand, some, seconds: 4);
                cases.Add(new($"{what}, {count} core(s)", _ => MeasureAsync(stand, some, seconds: 2.5)));
            }

            await trial.InTurnsAsync(cases);
        }
        finally
        {
            foreach (var stand in stands)
            {
                await stand.DisposeAsync();
            }

            await PinAsync(cores);
        }

        async Task<Sample> MeasureAsync(Stand stand, int[] some, double seconds)
        {
            await PinAsync(some);
            var line = $"replay {load} --duration-seconds {trial.SecondsOf(seconds)}";
            return Sample.Of(
                await (isFetch ? stand.RunAsync(Fetched, line) : stand.RunOnceAsync($"{line} --records 25000000")));
        }
    }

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
