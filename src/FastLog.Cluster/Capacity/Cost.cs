namespace FastLog.Cluster.Capacity;

/// <summary>What a topic or a client costs a broker.</summary>
/// <param name="Name">The topic or client.</param>
/// <param name="Work">Its rates.</param>
/// <param name="Share">Its estimated share of the processor time of all topics, or of all clients.</param>
public sealed record Cost(string Name, Work Work, double Share)
{
    // These prices are rounded from the benchmarks. Only their proportions count.
    private const double RequestNs = 10_000;
    private const double BatchNs = 7_000;
    private const double ReceivedByteNs = 1.3;
    private const double SentByteNs = 0.3;

    private const double SmallBytes = 4096;
    private const double NotableRate = 100;

    /// <summary>What would make it cheaper; empty if nothing stands out.</summary>
    public string Advice =>
        Work is { Batches: >= NotableRate, BatchBytes: < SmallBytes } ? "Small batches: raise linger.ms and batch.size."
        : Work is { Batches: 0, Requests: >= 10 * NotableRate } && Work.SentBytes / Work.Requests < SmallBytes
            ? "Small requests: if this client is a consumer, raise fetch.min.bytes."
        : "";

    /// <summary>Those that cost anything, the most expensive first.</summary>
    public static List<Cost> Rank(IEnumerable<(string Name, Work Work)> all)
    {
        var active = all.Where(one => one.Work != default).ToList();
        var total = active.Sum(one => PriceOf(one.Work));
        return
        [
            .. active.Select(one => new Cost(one.Name, one.Work, PriceOf(one.Work) / total))
                .OrderByDescending(cost => cost.Share).ThenBy(cost => cost.Name, StringComparer.Ordinal),
        ];
    }

    public static double PriceOf(Work work) => (work.Requests * RequestNs) + (work.Batches * BatchNs)
        + (work.ReceivedBytes * ReceivedByteNs) + (work.SentBytes * SentByteNs);
}
