using System.CommandLine;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Reports;

namespace FastLog.LoadGen.Effects;

/// <summary><c>effects</c>: what one circumstance does to a load; <c>./runbench.sh --effects</c> calls this.</summary>
internal static class EffectsCommand
{
    private static readonly (string Name, string Title, Func<EffectsOptions, CancellationToken, Task> RunAsync)[] Rows =
    [
        ("cores", "throughput on one core and on more, with the log on a tmpfs", CoresRow.RunAsync),
        ("old-reads", "the latency of new records while old ones are read from the disk", OldReadsRow.RunAsync),
        ("scrub", "throughput with and without scrubbing", ScrubRow.RunAsync),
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

    private static readonly Option<string> MemoryDirectory = new("--memory-dir")
    {
        Description = "A folder on a tmpfs with 4 GB of free space, for the scenario cores.",
        DefaultValueFactory = _ => "/dev/shm",
    };

    public static Command Create()
    {
        var command = new Command("effects", "Measure what more cores, old reads and scrubbing do to one broker.")
        {
            Names, RunsCount, Scale, MemoryDirectory, SuiteCommand.DataDirectory, SuiteCommand.Server,
        };
        command.SetAction((parsed, cancellationToken) =>
            SuiteCommand.RunUntilStoppedAsync(stopping => RunAsync(parsed, stopping), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var options = new EffectsOptions(
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.Server)),
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.DataDirectory)),
            Path.GetFullPath(parsed.GetRequiredValue(MemoryDirectory)),
            parsed.GetValue(RunsCount),
            parsed.GetValue(Scale));
        if (options is not { RunsCount: > 0, Scale: > 0 })
        {
            throw new FormatException("--runs and --records-scale must be above 0");
        }

        if (!File.Exists(options.Server))
        {
            throw new SuiteException($"{options.Server} is missing: give the executable with --server");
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
