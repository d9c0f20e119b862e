using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Running;

/// <summary>One side of a comparison: its row's name, and how to measure the run of a number, from 1.</summary>
internal sealed record Case(string Name, Func<int, Task<Sample>> RunAsync, Driver Driver = Driver.Own);

/// <summary>One scenario being measured. Every figure of every scenario comes through here.</summary>
internal sealed class Trial(Stage stage, Scenario scenario)
{
    private const int SaidFiguresMax = 5;

    public ScenarioResult Result { get; } = new(scenario);

    public Stage Stage => stage;

    public Plan Plan => stage.Bench.Plan;

    public Commentary Progress => stage.Bench.Progress;

    public CancellationToken Cancellation => stage.Bench.Cancellation;

    public long BytesOf(double gigabytes) => Plan.Extent.Scaled((long)(gigabytes * 1e9));

    public double SecondsOf(double seconds) => Math.Max(0.2, seconds * Plan.Extent.RecordsScale);

    /// <summary>What fails is told in the result.</summary>
    public Task RunAsync() =>
        TryAsync("", () => scenario.Script?.Invoke(this) ?? new BrokerCases(this, scenario).RunAsync());

    /// <summary>Runs the cases round by round, so that what disturbs the machine for a while disturbs all. One that
    /// fails gets no further turn, and the others go on.</summary>
    public async Task InTurnsAsync(IReadOnlyList<Case> cases, int? runsCount = null)
    {
        foreach (var run in Enumerable.Range(1, runsCount ?? Plan.Extent.RunsCount))
        {
            foreach (var (name, runAsync, driver) in cases.Where(one => !RowOf(one.Name, one.Driver).HasFailed))
            {
                RowOf(name, driver).HasFailed =
                    !await TryAsync($"{name}: ", async () => Record(name, await runAsync(run), driver));
            }
        }
    }

    public void Record(string name, Sample sample, Driver driver = Driver.Own)
    {
        var runs = RowOf(name, driver).Runs;
        runs.Add(sample);
        var figures = scenario.Figures.Where(figure => sample[figure] is not null).Take(SaidFiguresMax);
        Progress.Say($"run {runs.Count}, {driver.Label(name)}: "
            + string.Join(", ", figures.Select(figure => $"{figure.Show(sample[figure])} {figure.Name}")));
    }

    public CaseResult RowOf(string name, Driver driver)
    {
        if (Result.Find(name, driver) is not { } row)
        {
            Result.Cases.Add(row = new(name, driver));
        }

        return row;
    }

    private async Task<bool> TryAsync(string prefix, Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception e) when (BenchException.IsExpected(e))
        {
            // Ctrl-C reaches brokers and load programs too, which is no failure of theirs.
            Cancellation.ThrowIfCancellationRequested();
            Progress.Say($"FAILED: {prefix}{e.Message}");
            Result.Failure += $"{(Result.Failure is null ? "" : "; ")}{prefix}{e.Message}";
            return false;
        }
    }
}
