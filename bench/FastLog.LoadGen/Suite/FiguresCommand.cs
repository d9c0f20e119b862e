using System.CommandLine;
using FastLog.LoadGen.Suite.Reports;

namespace FastLog.LoadGen.Suite;

/// <summary>A command whose scenarios each print their figures as rows of one table, and keep no report.</summary>
internal static class FiguresCommand
{
    public static readonly Option<int> RunsCount = new("--runs")
    {
        Description = "Runs per load; the figures are medians.",
        DefaultValueFactory = _ => 3,
    };

    public static readonly Option<double> Scale = new("--records-scale")
    {
        Description = "Factor for the sizes and durations of all scenarios.",
        DefaultValueFactory = _ => 1,
    };

    /// <summary>Gives a command the options that all of these have, and its action.</summary>
    public static Command Complete<TOptions>(
        Command command,
        (string Name, string Title, Func<TOptions, CancellationToken, Task> RunAsync)[] rows,
        Func<ParseResult, TOptions> readOptions)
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
            var (options, runsCount) = (readOptions(parsed), parsed.GetValue(RunsCount));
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
}
