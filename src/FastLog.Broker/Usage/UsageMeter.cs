namespace FastLog.Broker.Usage;

/// <summary>Counts one kind of traffic of a partition or a client. Any thread may add to it.</summary>
internal sealed class UsageMeter
{
    private (long Bytes, long Records, long Requests) _totals;
    private RecentTotals<(long Bytes, long Records, long Requests)> _recent;

    public UsageMeter(long nowMs) => _recent.Note(nowMs, _totals);

    /// <summary>When it last counted.</summary>
    public long LastMs => _recent.LastMs;

    /// <summary>Counts requests. One that names several partitions counts for each.</summary>
    public void Add(long nowMs, long bytes, long records, long requests = 1)
    {
        _recent.Note(nowMs, _totals);
        Interlocked.Add(ref _totals.Requests, requests);
        if (bytes > 0)
        {
            Interlocked.Add(ref _totals.Bytes, bytes);
            Interlocked.Add(ref _totals.Records, records);
        }
    }

    public (long Bytes, long Records, long Requests) In(UsageWindow window) => _recent.AtStartOf(window) is { } start
        ? (_totals.Bytes - start.Bytes, _totals.Records - start.Records, _totals.Requests - start.Requests)
        : default;
}
