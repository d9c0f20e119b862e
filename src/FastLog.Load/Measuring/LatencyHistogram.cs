using HdrHistogram;

namespace FastLog.Load.Measuring;

/// <summary>Counts durations in an HdrHistogram of three significant digits, which takes 450 KB.</summary>
/// <remarks>
/// A percentile read from here is never below the exact one. It is at most 0.1 % above it, or 0.4 % for nanoseconds of
/// more than 18 minutes. Minimum, maximum, count and mean are exact. Any non-negative long fits. Not thread-safe: who
/// records from several threads keeps one each, or a lock.
/// </remarks>
internal sealed class LatencyHistogram
{
    // HdrHistogram computes a bucket's width in 32 bits, so beyond this value its answers can be two buckets too low.
    private const long ReliableValueMax = 1L << 40;
    private const int TwoBucketsDivisor = 500;

    private readonly LongHistogram _counts = new(long.MaxValue, numberOfSignificantValueDigits: 3);
    private Int128 _sum;

    /// <summary>How far a percentile may be too high, as a share of the exact one.</summary>
    public static double RelativeErrorMax => 1.0 / 256;

    /// <summary>How many values were counted.</summary>
    public long Count => _counts.TotalCount;

    /// <summary>The smallest value; 0 when there is none.</summary>
    public long Min { get; private set; }

    /// <summary>The largest value; 0 when there is none.</summary>
    public long Max { get; private set; }

    /// <summary>0 when there is no value.</summary>
    public double Mean => Count == 0 ? 0 : (double)_sum / Count;

    /// <summary>The buckets that are not empty, in rising order, each with its largest value.</summary>
    internal IEnumerable<(long Value, long Count)> Buckets =>
        _counts.RecordedValues().Select(bucket => (RoundUp(bucket.ValueIteratedTo), bucket.CountAtValueIteratedTo));

    /// <summary>Counts a value <paramref name="times"/> times.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative or the count not positive.</exception>
    public void Record(long value, long times = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(times);
        Min = Count == 0 ? value : Math.Min(Min, value);
        Max = Math.Max(Max, value);
        _counts.RecordValueWithCount(value, times);
        _sum += (Int128)value * times;
    }

    /// <summary>Counts everything that another histogram counted.</summary>
    public void Add(LatencyHistogram other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (other.Count == 0)
        {
            return;
        }

        Min = Count == 0 ? other.Min : Math.Min(Min, other.Min);
        Max = Math.Max(Max, other.Max);
        _counts.Add(other._counts);
        _sum += other._sum;
    }

    /// <summary>Forgets everything.</summary>
    public void Clear()
    {
        _counts.Reset();
        _sum = 0;
        (Min, Max) = (0, 0);
    }

    /// <summary>The smallest value that <paramref name="percent"/> of all values do not exceed, rounded up to its
    /// bucket's end; 0 when there is no value.</summary>
    /// <param name="percent">0 to 100.</param>
    public long Percentile(double percent)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(percent, 0);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(percent, 100);

        // HdrHistogram rounds to the nearest rank, which can leave out the slowest value, so it gets a whole rank.
        var rank = Math.Ceiling(percent / 100 * Count);
        return Count == 0 ? 0 : RoundUp(_counts.GetValueAtPercentile(rank / Count * 100));
    }

    private long RoundUp(long value) =>
        value + Math.Min(Max - value, value > ReliableValueMax ? value / TwoBucketsDivisor : 0);
}
