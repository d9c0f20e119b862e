using FastLog.Client;

namespace FastLog.Interop.Chaos;

/// <summary>Each configuration is excused for what it does not promise, and for nothing else.</summary>
public sealed class PromiseTests
{
    // One record a second is acknowledged, and only the first is stored.
    private static readonly HistoryEvent[] Told =
    [
        .. Enumerable.Range(0, 5).Select(number =>
            new HistoryEvent(HistoryKind.Acknowledged, "a", 0, number, $"a:{number}") { AtMs = number * 1_000 }),
        new(HistoryKind.Stored, "served", 0, 0, "a:0"),
    ];

    [Theory]
    [InlineData(2, Acks.Leader, false, "1 2")]
    [InlineData(2, Acks.Leader, true, "")]
    [InlineData(1, Acks.Leader, false, "")]
    [InlineData(2, Acks.All, false, "")]
    public void Only_a_failover_may_cost_lone_acknowledgements_and_only_for_a_moment(
        int replicasCount, Acks acks, bool isPlanned, string excused) =>
        Assert.Equal(excused, Excused(new(new(replicasCount, 1, acks, IsSynced: false)) { IsPlanned = isPlanned }));

    [Theory]
    [InlineData(1, "2 4")]
    [InlineData(2, "")]
    public void Only_the_only_copy_may_lose_what_was_accepted_or_not_vouched_for(int replicasCount, string excused)
    {
        var promise = new Promise(new(replicasCount, 1, Acks.All, IsSynced: true));

        promise.OnDamaged(0, vouchedEnd: 4);
        promise.OnAccepted(0, 2, 2);

        Assert.Equal(excused, Excused(promise));
    }

    private static string Excused(Promise promise) =>
        string.Join(' ', promise.FindExcused(Told).Select(told => told.Offset).Order());
}
