namespace FastLog.Iceberg.Writing;

/// <summary>
/// Divides a worker's memory among the tables that hold rows. Half of it is for their buffers, and the rest for
/// fetches and the file that is being encoded. No table ever waits for another. Thread-safe.
/// </summary>
internal sealed class WorkerMemory(long totalBytes)
{
    private const int FetchBytesMin = 64 * 1024;
    private const int FetchBytesMax = 4 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _held = [];
    private volatile int _tablesCount = 1;

    public void DivideAmong(int tablesCount) => _tablesCount = Math.Max(1, tablesCount);

    /// <summary>A consumer holds two fetches of each broker, and keeps their size for life.</summary>
    public int FetchBytes(int brokersCount) =>
        (int)Math.Clamp(totalBytes / _tablesCount / 16 / Math.Max(1, brokersCount), FetchBytesMin, FetchBytesMax);

    /// <summary>Notes what a table's buffers hold, and returns how much they may hold for now.</summary>
    public long Hold(string table, long bytes)
    {
        lock (_lock)
        {
            _held.Remove(table);
            var share = ShareBeside([.. _held.Values.Order()]);
            if (bytes > 0)
            {
                _held[table] = bytes;
            }

            return share;
        }
    }

    /// <summary>Tables that need little keep it, and the others share the rest equally.</summary>
    private long ShareBeside(long[] othersAscending)
    {
        var (left, sharers) = (totalBytes / 2, othersAscending.Length + 1);
        foreach (var held in othersAscending)
        {
            if (held < left / sharers)
            {
                (left, sharers) = (left - held, sharers - 1);
            }
        }

        // A table gives back what exceeds its share within a second, but not while its store hangs. An eighth covers
        // the first case, and another eighth keeps all other tables going in the second.
        var eighth = totalBytes / 8;
        return Math.Max(eighth / _tablesCount, Math.Min(left / sharers, (5 * eighth) - othersAscending.Sum()));
    }
}
