using FastLog.LoadGen.Results;

namespace FastLog.LoadGen.Scenarios;

/// <summary>What FastLog is to reach: at least or at most the bound, whichever is better for the figure.</summary>
internal sealed record Goal(Figure Kind, double Bound)
{
    /// <summary>For <see cref="Times"/>: the best of the other brokers.</summary>
    public const string AnyPeer = "any peer";

    /// <summary>The case that is judged; null for the first, which under a load is FastLog.</summary>
    public string? Of { get; init; }

    /// <summary>Makes the bound a ratio to the case, or else the scenario, of this name.</summary>
    public string? Times { get; init; }

    /// <summary>Whether our generator decides even where librdkafka's program ran.</summary>
    public bool IsForOwnGenerator { get; init; }

    public string Text =>
        (Of is null ? "" : $"{Of}: ") + $"{Kind.Name} {(Kind.IsMoreBetter ? "≥" : "≤")} {Show(Bound)}"
        + (Times is null ? "" : $" {Times}") + (IsForOwnGenerator ? " (own generator)" : "");

    public bool IsReachedBy(double figure) => Kind.IsMoreBetter ? figure >= Bound : figure <= Bound;

    public string Show(double figure) => Times is null ? Kind.Show(figure) : $"{figure:N2}x";
}
