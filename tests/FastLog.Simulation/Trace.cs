namespace FastLog.Simulation;

/// <summary>All that happened in one history.</summary>
/// <param name="Events">One line for each.</param>
/// <param name="Failure">What failed; null when nothing did.</param>
internal sealed record Trace(string Events, string? Failure)
{
    public bool Has(string mark) => Events.Contains(mark, StringComparison.Ordinal);
}
