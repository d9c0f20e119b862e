namespace FastLog.Cluster.Capacity;

/// <summary>What a topic or a client has asked of a broker: totals in a sample, and per second in a window.</summary>
/// <param name="ReceivedBytes">The bytes of produced or replicated batches.</param>
/// <param name="Batches">The number of those batches.</param>
/// <param name="SentBytes">The bytes that were fetched.</param>
/// <param name="Requests">The requests of a client. Those of a topic are not counted.</param>
public readonly record struct Work(double ReceivedBytes, double Batches, double SentBytes = 0, double Requests = 0)
{
    /// <summary>The mean size of a batch; NaN without batches.</summary>
    public double BatchBytes => ReceivedBytes / Batches;

    public static Work operator +(Work one, Work other) => new(
        one.ReceivedBytes + other.ReceivedBytes,
        one.Batches + other.Batches,
        one.SentBytes + other.SentBytes,
        one.Requests + other.Requests);

    public static Work Sum(IEnumerable<Work> all) => all.Aggregate(default(Work), (sum, one) => sum + one);

    /// <summary>The rates since earlier totals. Totals that fell belong to a partition that was created again, and
    /// count from 0.</summary>
    public Work Since(Work before, double seconds)
    {
        return new(
            Rate(before.ReceivedBytes, ReceivedBytes),
            Rate(before.Batches, Batches),
            Rate(before.SentBytes, SentBytes),
            Rate(before.Requests, Requests));

        double Rate(double earlier, double now) => (now < earlier ? now : now - earlier) / seconds;
    }
}
