using System.CommandLine;
using FastLog.LoadGen.Effects;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Tables;
using FastLog.LoadGen.Tiered;

namespace FastLog.LoadGen;

/// <summary>The commands whose scenarios each print their figures as rows of one table, and keep no report.</summary>
internal static class FiguresCommands
{
    private static readonly Option<int> RunsCount = new("--runs")
    {
        Description = "Runs per load; the figures are medians.",
        DefaultValueFactory = _ => 3,
    };

    private static readonly Option<double> Scale = new("--records-scale")
    {
        Description = "Factor for the sizes and durations of all scenarios.",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<string> MemoryDirectory = new("--memory-dir")
    {
        Description = "A folder on a tmpfs with 4 GB of free space, for the scenarios cores and mirror-idle.",
        DefaultValueFactory = _ => "/dev/shm",
    };

    private static readonly Option<double> MoveGigabytes = new("--move-gigabytes")
    {
        Description = "Size of the partition that is moved. The disk needs up to twice as much.",
        DefaultValueFactory = _ => 20,
    };

    private static readonly Option<string> Minio = new("--minio")
    {
        Description = "The executable of MinIO; tools/test.sh installs it.",
        DefaultValueFactory = _ => "artifacts/minio/bin/minio",
    };

    /// <summary>What one circumstance does to a load; <c>./runbench.sh --effects</c> calls this.</summary>
    public static Command Effects() => Complete(
        new("effects", "Measure what more cores, old reads, scrubbing, mirroring and tables do.") { MemoryDirectory },
        (options, parsed) => options with { MemoryFolder = Path.GetFullPath(parsed.GetRequiredValue(MemoryDirectory)) },
        ("cores", "throughput on one core and on more, with the log on a tmpfs", CoresRow.RunAsync),
        ("old-reads", "the latency of new records while old ones are read from the disk", TailRows.BesideDiskAsync),
        ("scrub", "throughput with and without scrubbing", ScrubRow.RunAsync),
        ("mirror", "a mirror catches up, beside a new follower and from far away", MirrorRows.CatchUpAsync),
        ("mirror-idle", "the processor time for 10,000 mirrored partitions without traffic", MirrorRows.IdleAsync),
        ("table", "MB per CPU second and memory of the writer of an Iceberg table", IcebergRows.FewPartitionsAsync),
        ("table-memory", "the same with 1,000 partitions", IcebergRows.ManyPartitionsAsync),
        ("table-json", "the same with columns inferred from plain JSON", IcebergRows.PlainJsonAsync),
        ("table-latency", "the latency of producers while their broker writes a table", IcebergRows.LatencyAsync));

    /// <summary>What tiered storage costs; <c>./runbench.sh --tiered</c> calls this.</summary>
    public static Command Tiered() => Complete(
        new("tiered", "Measure tiered storage against a MinIO that is started on loopback.") { MoveGigabytes, Minio },
        (options, parsed) => options with
        {
            Minio = Executable(parsed, Minio, "run tools/test.sh with micromamba, or give --minio"),
            MoveGigabytes = Positive(parsed, MoveGigabytes),
        },
        ("upload", "the broker's CPU for a produced GB, with and without uploads", UploadRow.RunAsync),
        ("history", "reading history from a near and a far store; requests per GB", HistoryRow.RunAsync),
        ("tail", "the latency of new records while history is read", TailRows.BesideStoreAsync),
        ("move", "moving a large partition to another broker", MoveRow.RunAsync),
        ("segments", "start and memory with many remote segments", SegmentsRow.RunAsync));

    /// <summary>Gives a command the options that all of these have, and its action.</summary>
    private static Command Complete(
        Command command,
        Func<FiguresOptions, ParseResult, FiguresOptions> addOwnOptions,
        params (string Name, string Title, Func<FiguresOptions, CancellationToken, Task> RunAsync)[] rows)
    {
        var scenario = new Option<string[]>("--scenario")
        {
            Description = "Run only this scenario; may be repeated. "
                + string.Join(' ', rows.Select(row => $"{row.Name}: {row.Title}.")),
        }.AcceptOnlyFromAmong([.. rows.Select(row => row.Name)]);
        Option[] shared = [scenario, RunsCount, Scale, SuiteCommand.DataDirectory, SuiteCommand.Server];
        Array.ForEach(shared, command.Add);
        command.SetAction((parsed, cancellationToken) =>
            SuiteCommand.RunUntilStoppedAsync(stopping => RunAsync(parsed, stopping), cancellationToken));
        return command;

        async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
        {
            var runsCount = Positive(parsed, RunsCount);
            var server = Executable(parsed, SuiteCommand.Server, "give the executable with --server");
            var folder = Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.DataDirectory));
            var options = addOwnOptions(new(server, folder, runsCount, Positive(parsed, Scale)), parsed);
            var (machine, names) = (Machine.Describe(), parsed.GetValue(scenario) ?? []);
            Console.WriteLine($"{machine.CpusCount} CPUs, {machine.CpuModel}; medians of {runsCount} run(s)\n");
            Console.WriteLine("| figure | measured | goal |\n|---|---|---|");
            foreach (var row in rows.Where(row => names.Length == 0 || names.Contains(row.Name)))
            {
                await row.RunAsync(options, cancellationToken);
            }

            return 0;
        }
    }

    private static T Positive<T>(ParseResult parsed, Option<T> option)
        where T : struct, IComparable<T> => parsed.GetValue(option) is var value && value.CompareTo(default) > 0
            ? value
            : throw new FormatException($"{option.Name} must be above 0");

    private static string Executable(ParseResult parsed, Option<string> option, string advice) =>
        Path.GetFullPath(parsed.GetRequiredValue(option)) is var path && File.Exists(path)
            ? path
            : throw new SuiteException($"{path} is missing: {advice}");
}
