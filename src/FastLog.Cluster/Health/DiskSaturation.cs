using FastLog.Cluster.Failover;

namespace FastLog.Cluster.Health;

/// <summary>
/// Finds a disk whose commits keep queueing. Producers then wait in their sockets and their own buffers, where no queue
/// of the node has an age, and each sync may still be quick. It goes by shares of time, so a calm moment starts nothing
/// anew. A state machine that takes about one look a second; times are seconds since the directory was opened.
/// </summary>
public sealed class DiskSaturation
{
    /// <summary>A disk that moves less than this share of its usual rate while commits queue has degraded.</summary>
    private const double DegradedShare = 0.5;

    private static readonly Period OfDegraded = new(Seconds: 30, QueuedSecondsMin: 20);

    /// <summary>A burst or a benchmark of one minute may fill a disk that is well.</summary>
    private static readonly Period OfOverloaded = new(Seconds: 90, QueuedSecondsMin: 75);

    /// <summary>A finding lasts while this much queueing remains.</summary>
    private static readonly Period OfLasting = new(Seconds: 10, QueuedSecondsMin: 3);

    private readonly Queue<Interval> _intervals = [];
    private (double At, double QueuedSeconds, long MovedBytes) _last;
    private double _bestRate;
    private bool _isFound;

    /// <param name="queuedSeconds">For how long commits have queued for the disk, ever.</param>
    /// <param name="work">The device's figures.</param>
    /// <param name="now">The time.</param>
    /// <returns>Null while the disk keeps up.</returns>
    public Finding? Look(double queuedSeconds, in DeviceWork work, double now)
    {
        _intervals.Enqueue(
            new(now, now - _last.At, queuedSeconds - _last.QueuedSeconds, work.MovedBytes - _last.MovedBytes));
        _last = (now, queuedSeconds, work.MovedBytes);
        while (now - _intervals.Peek().EndedAt >= OfOverloaded.Seconds)
        {
            _intervals.Dequeue();
        }

        // The measured limit follows a disk that degrades, so the usual rate is the best of this run.
        _bestRate = Math.Max(_bestRate, Math.Max(work.LearnedRate, RateOf(Within(OfLasting))));
        var usualRate = work.ConfiguredRate > 0 ? work.ConfiguredRate : _bestRate;
        var rate = RateOf(Within(OfDegraded).SkipWhile(IsCalm).Reverse().SkipWhile(IsCalm));
        var isDegraded = rate < DegradedShare * usualRate;
        _isFound = HasQueued(OfLasting)
            && (_isFound || HasQueued(OfOverloaded) || (isDegraded && HasQueued(OfDegraded)));
        return _isFound ? new Finding(rate, isDegraded ? usualRate : null, work.ConfiguredRate > 0) : null;
    }

    private static bool IsCalm(Interval interval) => interval.QueuedSeconds <= 0;

    // A commit of several seconds reports its bytes and its time at once, when it ends.
    private static double RateOf(IEnumerable<Interval> intervals)
    {
        var (bytes, seconds, queuedSeconds) = (0.0, 0.0, 0.0);
        foreach (var interval in intervals)
        {
            bytes += interval.MovedBytes;
            seconds += interval.Seconds;
            queuedSeconds += interval.QueuedSeconds;
        }

        return bytes / Math.Max(1, Math.Max(seconds, queuedSeconds));
    }

    private bool HasQueued(Period period) =>
        Within(period).Sum(interval => interval.QueuedSeconds) >= period.QueuedSecondsMin;

    private IEnumerable<Interval> Within(Period period) =>
        _intervals.Where(interval => _last.At - interval.EndedAt < period.Seconds);

    /// <summary>A disk that does not keep up.</summary>
    /// <param name="Rate">The bytes that it moves in a second while commits queue.</param>
    /// <param name="UsualRate">What it should move; null unless that is far more.</param>
    /// <param name="IsConfigured">Whether the usual rate is <c>log.disk.bytes.per.second</c>.</param>
    public readonly record struct Finding(double Rate, double? UsualRate, bool IsConfigured);

    private readonly record struct Period(double Seconds, double QueuedSecondsMin);

    private readonly record struct Interval(double EndedAt, double Seconds, double QueuedSeconds, long MovedBytes);
}
