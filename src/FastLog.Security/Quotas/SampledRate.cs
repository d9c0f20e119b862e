namespace FastLog.Security.Quotas;

/// <summary>
/// How much there was a second, over the last samples of equal length: <c>quota.window.num</c> of them, each
/// <c>quota.window.size.seconds</c> long. The newest sample is still growing, and time before the first one counts as
/// time without anything, so that a client that begins may begin with a burst.
/// </summary>
/// <remarks>Thread-safe. The clock is the caller's and does not go back.</remarks>
public class SampledRate
{
    private readonly Lock _lock = new();
    private readonly double[] _sums;
    private readonly long _sampleMs;
    private long _newest;

    /// <summary>Begins with nothing.</summary>
    /// <param name="samplesCount">How many samples there are, 1 or more.</param>
    /// <param name="sampleMs">How long each is.</param>
    public SampledRate(int samplesCount, long sampleMs)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(samplesCount);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(sampleMs);
        _sums = new double[samplesCount];
        _sampleMs = sampleMs;
    }

    /// <summary>Adds something that was done now; less than nothing takes back what was added.</summary>
    public void Add(double value, long nowMs)
    {
        lock (_lock)
        {
            MoveTo(nowMs);
            _sums[_newest % _sums.Length] += value;
        }
    }

    /// <summary>Counts what is about to be done, unless it is too much now.</summary>
    /// <returns>0 when it was counted, else how long to wait. What is more than a whole window may hold gets through
    /// when nothing else is in it, as it never would otherwise.</returns>
    public double TryAdd(double value, double perSecond, long nowMs)
    {
        lock (_lock)
        {
            var isFirst = Sum(nowMs) <= 0;
            Add(value, nowMs);
            var waitMs = isFirst ? 0 : WaitMs(perSecond, nowMs);
            if (waitMs > 0)
            {
                Add(-value, nowMs);
            }

            return waitMs;
        }
    }

    /// <summary>All that the samples hold.</summary>
    public double Sum(long nowMs)
    {
        lock (_lock)
        {
            MoveTo(nowMs);
            double sum = 0;
            foreach (var sample in _sums)
            {
                sum += sample;
            }

            return sum;
        }
    }

    /// <summary>How much there was a second.</summary>
    public double PerSecond(long nowMs) => Sum(nowMs) * 1000 / WindowMs(nowMs);

    /// <summary>
    /// How long to wait until the rate is back at a limit if nothing is added; 0 while it is not above. It counts as if
    /// the whole window were to grow by the wait, as Kafka's does, and not as samples end.
    /// </summary>
    public double WaitMs(double limitPerSecond, long nowMs)
    {
        var rate = PerSecond(nowMs);
        return rate > limitPerSecond ? (rate - limitPerSecond) / limitPerSecond * WindowMs(nowMs) : 0;
    }

    /// <summary>Whether there was more than a limit allows in the samples that are over (KIP-73).</summary>
    public bool IsExceeded(double limitPerSecond, long nowMs) =>
        Sum(nowMs) > limitPerSecond * Math.Max(1, _sums.Length - 1) * _sampleMs / 1000;

    // The samples that are over, and what has passed of the newest. A window of one sample is never shorter than that.
    private long WindowMs(long nowMs) =>
        Math.Max(_sampleMs, ((_sums.Length - 1) * _sampleMs) + (nowMs % _sampleMs));

    private void MoveTo(long nowMs)
    {
        var sample = nowMs / _sampleMs;
        for (var passed = Math.Min(sample - _newest, _sums.Length); passed > 0; passed--)
        {
            _sums[(sample - passed + 1) % _sums.Length] = 0;
        }

        _newest = Math.Max(_newest, sample);
    }
}
