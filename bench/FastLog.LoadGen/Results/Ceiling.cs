namespace FastLog.LoadGen.Results;

/// <summary>An entry of <c>ceilings</c> in results.json: the medians of one case of the scenario <c>ceiling</c>.
/// </summary>
internal sealed record Ceiling(
    string Load, double? RecordsPerSecond, double? MegabytesPerSecond, double? GeneratorCpuSecondsPerGigabyte)
{
    public const string ScenarioName = "ceiling";
    public const string BatchesName = "full batches";

    /// <summary>A case without a run is left out.</summary>
    public static IEnumerable<Ceiling> OfAll(IEnumerable<ResultRow> rows) =>
        from row in rows
        where row is { Scenario.Name: ScenarioName, Case.Runs: [_, ..] }
        select new Ceiling(
            row.Case.Target == BatchesName ? "100 B in full batches" : "one 100 B record a request, 64 on their way",
            row.Case[KnownFigures.RecordsPerSecond],
            row.Case[KnownFigures.MegabytesPerSecond],
            row.Case[KnownFigures.GeneratorCpuSecondsPerGigabyte]);
}
