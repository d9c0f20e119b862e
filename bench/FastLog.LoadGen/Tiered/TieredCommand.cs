using System.CommandLine;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Reports;

namespace FastLog.LoadGen.Tiered;

/// <summary><c>tiered</c>: what tiered storage costs; <c>./runbench.sh --tiered</c> calls this.</summary>
internal static class TieredCommand
{
    private static readonly (string Name, string Title, Func<TieredOptions, CancellationToken, Task> RunAsync)[] Rows =
    [
        ("upload", "the broker's CPU for a produced GB, with and without uploads", UploadRow.RunAsync),
        ("history", "reading history from a near and a far store; requests per GB", HistoryRow.RunAsync),
        ("tail", "the latency of new records while history is read", TailRow.RunAsync),
        ("move", "moving a large partition to another broker", MoveRow.RunAsync),
        ("segments", "start and memory with many remote segments", SegmentsRow.RunAsync),
    ];

    private static readonly Option<string[]> Names = new Option<string[]>("--scenario")
    {
        Description = "Run only this scenario; may be repeated. "
            + string.Join(' ', Rows.Select(row => $"{row.Name}: {row.Title}.")),
    }.AcceptOnlyFromAmong([.. Rows.Select(row => row.Name)]);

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

    public static Command Create()
    {
        var command = new Command("tiered", "Measure tiered storage against a MinIO that is started on loopback.")
        {
            Names, RunsCount, Scale, MoveGigabytes, Minio, SuiteCommand.DataDirectory, SuiteCommand.Server,
        };
        command.SetAction((parsed, cancellationToken) =>
            SuiteCommand.RunUntilStoppedAsync(stopping => RunAsync(parsed, stopping), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var options = new TieredOptions(
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.Server)),
            Path.GetFullPath(parsed.GetRequiredValue(Minio)),
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.DataDirectory)),
            parsed.GetValue(RunsCount),
            parsed.GetValue(Scale),
            parsed.GetValue(MoveGigabytes));
        if (options is not { RunsCount: > 0, Scale: > 0, MoveGigabytes: > 0 })
        {
            throw new FormatException("--runs, --records-scale and --move-gigabytes must be above 0");
        }

        if (!File.Exists(options.Minio))
        {
            throw new SuiteException($"{options.Minio} is missing: run tools/test.sh with micromamba, or give --minio");
        }

        var (machine, names) = (Machine.Describe(), parsed.GetValue(Names) ?? []);
        Console.WriteLine($"{machine.CpusCount} CPUs, {machine.CpuModel}; medians of {options.RunsCount} run(s)\n");
        Console.WriteLine("| figure | measured | goal |\n|---|---|---|");
        foreach (var row in Rows.Where(row => names.Length == 0 || names.Contains(row.Name)))
        {
            await row.RunAsync(options, cancellationToken);
        }

        return 0;
    }
}
