namespace FastLog.Storage.Producers;

/// <summary>
/// Forgets expired producers while a log is replayed. The running broker forgot them one by one, so all of a segment
/// together may not fit its heap.
/// </summary>
internal sealed class ReplayExpiry(long nowMs, long expirationMs)
{
    /// <summary>
    /// A producer that stamps its records with old times looks expired, but may be about to send a batch again. So
    /// of those that look expired, the last to write stay until the broker's next check, as without the crash.
    /// </summary>
    public const int SparedCount = 64;

    /// <summary>The table grows by so many and an eighth between two scans, which keeps their cost linear.</summary>
    public const int GrowthMin = 1024;

    private int _scannedCount;

    public void ExpireIfGrown(ProducerStateTable table)
    {
        if (table.Count >= _scannedCount + (_scannedCount / 8) + GrowthMin)
        {
            Expire(table);
        }
    }

    public void Expire(ProducerStateTable table, int sparedCount = SparedCount)
    {
        var last = new PriorityQueue<ProducerState, long>();
        var expired = table.Producers.Where(producer => producer.IsExpired(nowMs, expirationMs));
        foreach (var producer in expired.Where(producer => producer.Batches.Count > 0))
        {
            last.Enqueue(producer, producer.Batches.Newest.LastOffset);
            if (last.Count > sparedCount)
            {
                last.Dequeue();
            }
        }

        if (table.Expire(nowMs, expirationMs) > 0)
        {
            table.TrimExcess();
        }

        foreach (var (producer, _) in last.UnorderedItems)
        {
            table.Restore(producer);
        }

        _scannedCount = table.Count;
    }
}
