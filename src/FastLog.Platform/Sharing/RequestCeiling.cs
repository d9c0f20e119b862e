namespace FastLog.Platform.Sharing;

/// <summary>
/// Where the requests of a device last ran out. A stall or a new topic looks the same, so the ceiling counts only once
/// they have run out there twice. Times are seconds on any one clock.
/// </summary>
/// <param name="Rates">What the device did at that moment.</param>
/// <param name="LimitBytes">The limit's bytes at that moment.</param>
/// <param name="At">That moment.</param>
/// <param name="IsConfirmed">Whether they ran out there before, or a setting names the ceiling.</param>
internal readonly record struct RequestCeiling(DiskLimit Rates, double LimitBytes, double At, bool IsConfirmed)
{
    /// <summary>The requests rise by this factor up to the ceiling.</summary>
    private const double QuickGrowth = 1.2;

    /// <summary>They rise by this factor beyond a ceiling that is no longer trusted.</summary>
    private const double SlowGrowth = 1.05;

    /// <summary>Two findings that are no more than this factor apart have met the same ceiling.</summary>
    private const double SameFactor = 1.25;

    /// <summary>Findings that follow each other within this time have the same cause.</summary>
    private const double OneCauseSeconds = 1;

    /// <summary>Requests that run out again within this time have done so on their way back up.</summary>
    private const double RetrySeconds = 4;

    /// <summary>When the requests last ran out, also in a stall that has left the ceiling as it was.</summary>
    private double LastAt { get; init; } = At;

    /// <summary>Whether the requests that run out now did so in the finding before too.</summary>
    public bool HasSameCauseAt(double now) => Rates.Requests > 0 && now - LastAt < OneCauseSeconds;

    /// <summary>The ceiling after the requests have run out.</summary>
    /// <param name="rates">What the device did.</param>
    /// <param name="limit">The limit until then.</param>
    /// <param name="now">The time.</param>
    public RequestCeiling After(DiskLimit rates, DiskLimit limit, double now)
    {
        var isSame = Math.Max(rates.Requests, Rates.Requests) <= SameFactor * Math.Min(rates.Requests, Rates.Requests);
        var isRepeated = isSame || (Rates.Requests > 0 && now - LastAt < RetrySeconds);

        // One finding far below a ceiling that still holds is a stall. Without that ceiling, the requests would
        // overshoot on their way back up.
        var holds = IsConfirmed && limit.Requests <= SameFactor * Rates.Requests;
        return holds && !isRepeated && rates.Requests < Rates.Requests
            ? this with { LastAt = now }
            : new(rates, limit.Bytes, now, isRepeated);
    }

    /// <summary>The requests to try next.</summary>
    /// <param name="limit">The limit now.</param>
    /// <param name="mayPass">Whether they may go beyond the ceiling.</param>
    public double Raise(DiskLimit limit, bool mayPass)
    {
        // Where the requests ran out under a far lower limit says nothing about the device as it is now.
        var most = IsConfirmed && limit.Bytes <= LimitEvidence.SwingMax * LimitBytes
            ? Math.Max(Rates.Requests, limit.Requests * (mayPass ? SlowGrowth : 1))
            : double.PositiveInfinity;
        return Math.Min(QuickGrowth * limit.Requests, most);
    }
}
