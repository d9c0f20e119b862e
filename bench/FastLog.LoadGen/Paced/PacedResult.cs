namespace FastLog.LoadGen.Paced;

/// <summary>What one run came to. Rates are MB/s of whole batches, and latencies those of acknowledgements.</summary>
internal sealed record PacedResult(PacedScenario Scenario, double Offered, string Contender)
{
    private const double KeptShareMin = 0.98;

    public double Seconds { get; init; }

    public double Carried { get; init; }

    public double P50Ms { get; init; }

    public double P99Ms { get; init; }

    public double? DiskReadMegabytes { get; init; }

    /// <summary>Of the late consumer or the new replica; null without one.</summary>
    public bool? HasCaughtUp { get; init; }

    public double? CatchUpRate { get; init; }

    /// <summary>Why the run has no figures.</summary>
    public string? Failure { get; init; }

    public bool IsRateKept => Carried >= KeptShareMin * Offered;
}
