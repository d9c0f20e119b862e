namespace FastLog.Load.Sustaining;

/// <summary>The goal and the bounds of a search for the sustainable rate.</summary>
/// <param name="P99MsMax">The end-to-end p99 that has to hold.</param>
/// <param name="RateMax">The highest rate to try; null for no bound.</param>
/// <param name="WarmupTimeMax">How long the figures may take to become level.</param>
/// <param name="StepTime">How long each rate is tried.</param>
/// <param name="ConfirmationTime">How long the rate that was found has to hold.</param>
internal sealed record SustainSettings(
    double P99MsMax, double? RateMax, TimeSpan WarmupTimeMax, TimeSpan StepTime, TimeSpan ConfirmationTime)
{
    /// <summary>Whether the topic is the search's own, and is deleted afterwards.</summary>
    public bool OwnsTopic { get; init; }

    /// <summary>Each step has new clients, whose connecting must not count as latency.</summary>
    public TimeSpan LeadTime => StepTime / 10;

    public TimeSpan TimeMax => WarmupTimeMax
        + ((RateSearch.ShortStepsMax + RateSearch.RetriesMax + 1) * (LeadTime + StepTime))
        + ((RateSearch.ConfirmationsMax + RateSearch.RetriesMax) * (LeadTime + ConfirmationTime));
}
