namespace FastLog.Broker.Producers;

/// <summary>Decides how many bytes of producers may wait for one disk. A state machine.</summary>
/// <param name="backoffMs">The value of <c>log.flush.backoff.ms</c>.</param>
public sealed class IntakeWindow(int backoffMs)
{
    public const int PeriodMs = 200;

    private const double QueueSeconds = 0.05;
    private const long BytesMin = 1024 * 1024;

    /// <summary>A disk shows its limit only under a queue, so the window is generous until then.</summary>
    private const long UnmeasuredBytesMin = 8 * 1024 * 1024;

    private long _beganMs = -PeriodMs;
    private long _committedBytes;

    public long Bytes { get; private set; } = UnmeasuredBytesMin;

    public void CountCommitted(long bytes) => _committedBytes += bytes;

    public bool IsDue(long nowMs) => nowMs - _beganMs >= PeriodMs;

    /// <summary>Ends a period that is due.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="limitBytes">What the disk moves in a second; 0 while that is unknown.</param>
    /// <param name="roundSeconds">How long a round of commits is planned to take.</param>
    public void Update(long nowMs, double limitBytes, double roundSeconds)
    {
        // A disk that empties the window early widens it, so the window never confirms a limit that is too low.
        var rate = Math.Max(limitBytes, _committedBytes * 1000.0 / (nowMs - _beganMs));

        // One round fills while the disk has another, however long they take.
        var seconds = Math.Max(QueueSeconds, 2 * (roundSeconds + (backoffMs / 1000.0)));
        Bytes = Math.Max((long)(rate * seconds), limitBytes > 0 ? BytesMin : UnmeasuredBytesMin);
        (_beganMs, _committedBytes) = (nowMs, 0);
    }
}
