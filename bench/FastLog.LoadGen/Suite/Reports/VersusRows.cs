using FastLog.LoadGen.Suite.Judging;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;

namespace FastLog.LoadGen.Suite.Reports;

/// <summary>The table that closes a run beside Kafka, on the terminal and in the report alike.</summary>
internal static class VersusRows
{
    public const string Title = "FastLog : Kafka";

    public static IReadOnlyList<string> Heads { get; } =
    [
        "load", "by", "medians", "spread", "speed", "CPU s/GB", "CPU", "of limit", "load CPUs", "goal", "reached",
    ];

    /// <summary>The columns whose cells are words.</summary>
    public static bool IsText(int column) => column < 2 || column >= Heads.Count - 2;

    public static IReadOnlyList<string> Of(VersusVerdict verdict)
    {
        var scenario = verdict.Result.Scenario;
        var speed = Figures.OfSpeed(scenario.Load);
        return
        [
            scenario.Title,
            verdict.Own is { } own ? Naming.By(own.Driver) : "-",
            $"{Medians(speed)} {Figures.Name(speed)}",
            Both(measured => TableRows.Percent(measured.Spread(speed))),
            TableRows.Times(verdict.SpeedRatio),
            Medians(FigureKind.BrokerCpuSecondsPerGigabyte),
            TableRows.Times(verdict.CpuRatio),
            Both(measured => TableRows.FractionOfLimit(verdict.Result, measured)),
            Medians(FigureKind.GeneratorCpus),
            string.Join(", ", verdict.Parts.Select(part => part.Text + TableRows.Mark(part.Outcome))),
            verdict.Outcome switch
            {
                Outcome.Reached => "yes",
                Outcome.NotReached => "no",
                _ => verdict.Result.Failure is null ? "not measured" : "failed",
            },
        ];

        string Medians(FigureKind kind) => Both(measured => Figures.Show(measured.Median(kind), kind));

        string Both(Func<CaseResult, string> show) =>
            string.Join(" : ", new[] { verdict.Own, verdict.Peer }.Select(one => one is null ? "-" : show(one)));
    }
}
