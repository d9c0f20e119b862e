namespace FastLog.Cluster.Failover;

/// <summary>What a device has done, and what it is said to do in a second. A rate is 0 while it is unknown.</summary>
/// <param name="MovedBytes">The bytes that it has read and written for this node, ever.</param>
/// <param name="ConfiguredRate"><c>log.disk.bytes.per.second</c>.</param>
/// <param name="LearnedRate">The limit that its model has now.</param>
public readonly record struct DeviceWork(long MovedBytes, double ConfiguredRate, double LearnedRate);

/// <summary>
/// Distinguishes a busy device from a slow one: it moves bytes at its usual rate while a probe waits. The model follows
/// a device that degrades, so its limit counts only when it has lasted, and the usual rate never falls.
/// A state machine.
/// </summary>
internal sealed class DiskThroughput
{
    private const double BusyShareMin = 0.75;
    private const long KnownAfterMs = 600_000;

    // Bytes are counted a whole write at a time, so one probe alone can make a degraded device look quick.
    private const long RecentMs = 2_000;

    private readonly Queue<Mark> _recent = [];
    private Mark _now;
    private Mark? _probeStart;
    private long? _learnedAtMs;
    private double _bestRate;
    private double _knownRate;
    private bool _wasBusyDuringProbe;

    /// <summary>Whether the device's own work explains the time of the probe that counts.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Time has passed.</summary>
    /// <param name="work">The device's figures.</param>
    /// <param name="isProbing">Whether the last probe is still under way.</param>
    /// <param name="nowMs">The time.</param>
    public void Look(in DeviceWork work, bool isProbing, long nowMs)
    {
        _recent.Enqueue(_now = new(nowMs, work.MovedBytes));
        while (nowMs - _recent.Peek().AtMs > RecentMs)
        {
            _recent.Dequeue();
        }

        var recentRate = RateSince(_recent.Peek(), RecentMs);
        Learn(work.LearnedRate, recentRate);
        var rateMin = BusyShareMin * (work.ConfiguredRate > 0 ? work.ConfiguredRate : _knownRate);
        if (_probeStart is { } start)
        {
            _wasBusyDuringProbe = RateSince(start, spanMsMin: 1) >= rateMin;
            _probeStart = isProbing ? start : null;
        }

        IsBusy = rateMin > 0 && _wasBusyDuringProbe && recentRate >= rateMin;
    }

    /// <summary>A probe has begun at the last look.</summary>
    public void OnProbeBegun() => _probeStart = _now;

    // A device may meet its first limit only after it has degraded, so what it did before counts too.
    private void Learn(double learnedRate, double recentRate)
    {
        _learnedAtMs ??= learnedRate > 0 ? _now.AtMs : null;
        _bestRate = Math.Max(_bestRate, Math.Max(learnedRate, recentRate));
        _knownRate = _now.AtMs - _learnedAtMs >= KnownAfterMs ? _bestRate : 0;
    }

    private double RateSince(Mark mark, long spanMsMin) =>
        1000.0 * (_now.MovedBytes - mark.MovedBytes) / Math.Max(spanMsMin, _now.AtMs - mark.AtMs);

    private readonly record struct Mark(long AtMs, long MovedBytes);
}
