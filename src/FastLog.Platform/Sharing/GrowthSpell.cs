namespace FastLog.Platform.Sharing;

/// <summary>
/// The time in which a backlog has kept growing. Work arrives and ends in steps, such as a throttled fetch or a whole
/// segment, so the spell outlasts level stretches and drops. It ends when the backlog is back where it swung at first,
/// or has had no new peak for long. Times are seconds on any one clock.
/// </summary>
internal readonly record struct GrowthSpell
{
    /// <summary>The highest size of this first stretch counts as a swing. The spell has twice as long to leave it.
    /// </summary>
    private const double SwingSeconds = 10;
    private const double PeakAgeSecondsMax = 120;

    private (double At, long Bytes) Start { get; init; }

    private (double At, long Bytes) Peak { get; init; }

    private long SwingBytes { get; init; }

    /// <summary>From its start to its peak; 0 while half of that growth has gone again.</summary>
    public double Seconds { get; private init; }

    public double BytesPerSecond => Seconds > 0 ? (Peak.Bytes - Start.Bytes) / Seconds : 0;

    /// <summary>The spell after another look at the backlog.</summary>
    public GrowthSpell After(long sizeInBytes, double now)
    {
        // Work that has just fallen due, as when segments close, has not grown.
        var age = now - Start.At;
        if (Start.Bytes == 0 || sizeInBytes <= Start.Bytes || (age >= 3 * SwingSeconds && sizeInBytes < SwingBytes)
            || now - Peak.At > PeakAgeSecondsMax)
        {
            return new GrowthSpell { Start = (now, sizeInBytes), Peak = (now, sizeInBytes), SwingBytes = sizeInBytes };
        }

        var peak = sizeInBytes > Peak.Bytes ? (At: now, Bytes: sizeInBytes) : Peak;
        return this with
        {
            Peak = peak,
            SwingBytes = age <= SwingSeconds ? peak.Bytes : SwingBytes,
            Seconds = 2 * sizeInBytes > Start.Bytes + peak.Bytes ? peak.At - Start.At : 0,
        };
    }
}
