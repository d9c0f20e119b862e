namespace FastLog.Iceberg.Writing;

/// <summary>
/// How long a feed reads ahead before columns are chosen. A table that has caught up gets its records one by one, and
/// one of them must not decide. They wait in the log, and are read again afterwards.
/// </summary>
internal sealed class SampleWait(TimeProvider time, TimeSpan commitInterval)
{
    /// <summary>A topic that is silent for this long will not fill a sample soon.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(5);

    /// <summary>Longer, but a small table, which most often begins with a few whole numbers, must show rows.</summary>
    public static readonly TimeSpan UnsureQuietTime = TimeSpan.FromSeconds(15);

    // Rows wait for a commit anyway, but a column's type lasts longer than the shortest intervals deserve.
    private static readonly TimeSpan TimeMin = TimeSpan.FromSeconds(10), TimeMax = TimeSpan.FromMinutes(1);

    private readonly TimeSpan _limit = new(Math.Clamp(commitInterval.Ticks, TimeMin.Ticks, TimeMax.Ticks));
    private readonly long _startedAt = time.GetTimestamp();
    private readonly Dictionary<int, long> _lastOffsets = [];
    private long _lastRecordAt = time.GetTimestamp();

    /// <summary>Whether the sample is full, or no more records can be read.</summary>
    public bool IsEnded { get; set; }

    /// <summary>Whether the next record could well change a type.</summary>
    public bool IsUnsure { get; set; }

    public bool IsOver => IsEnded || time.GetElapsedTime(_startedAt) >= _limit
        || time.GetElapsedTime(_lastRecordAt) >= (IsUnsure ? UnsureQuietTime : QuietTime);

    /// <summary>False for a record that the sample already has. A commit makes the feed read those again.</summary>
    public bool TryTake(int partition, long offset)
    {
        if (offset <= _lastOffsets.GetValueOrDefault(partition, -1))
        {
            return false;
        }

        (_lastOffsets[partition], _lastRecordAt) = (offset, time.GetTimestamp());
        return true;
    }
}
