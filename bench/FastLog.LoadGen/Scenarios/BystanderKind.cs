using FastLog.LoadGen.Results;

namespace FastLog.LoadGen.Scenarios;

/// <summary>An ordinary client beside a disturbance. It has little in flight, so latency costs it its rate.</summary>
/// <param name="Rate">What it got.</param>
/// <param name="P99">How long it waited.</param>
/// <param name="Offered">The rate that it tries to keep.</param>
/// <param name="Needed">The rate that reaches its goal.</param>
internal sealed record BystanderKind(Figure Rate, Figure P99, double Offered, double Needed)
{
    private static readonly Figure FiveBatchesMegabytesPerSecond = new("five batches MB/s", IsMoreBetter: true);
    private static readonly Figure FiveBatchesP99Ms = new("five batches p99");
    private static readonly Figure WaitingPerSecond = new("waiting producer/s", "N0", IsMoreBetter: true);
    private static readonly Figure WaitingP99Ms = new("waiting p99");
    private static readonly Figure TransactionsPerSecond = new("transactions/s", "N1", IsMoreBetter: true);
    private static readonly Figure TransactionsP99Ms = new("transactions p99");
    private static readonly Figure OffsetCommitsPerSecond = new("offset commits/s", "N0", IsMoreBetter: true);
    private static readonly Figure OffsetCommitsP99Ms = new("commits p99");

    public static BystanderKind Waiting { get; } = new(WaitingPerSecond, WaitingP99Ms, 200, 120);

    public static BystanderKind Transactions { get; } = new(TransactionsPerSecond, TransactionsP99Ms, 50, 30);

    public static BystanderKind OffsetCommits { get; } = new(OffsetCommitsPerSecond, OffsetCommitsP99Ms, 100, 60);

    public Goal Goal => new(Rate, Needed);

    /// <summary>Java's default producer on one partition. Its rate follows the disk's cap in MB/s.</summary>
    public static BystanderKind FiveBatches(int cap) =>
        new(FiveBatchesMegabytesPerSecond, FiveBatchesP99Ms, 4.8 * cap / 125, 4.7 * cap / 125);

    public static BystanderKind[] All(int cap) => [FiveBatches(cap), Waiting, Transactions, OffsetCommits];
}
