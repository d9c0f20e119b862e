using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Offsets;

/// <summary>A committed offset that was acknowledged is there until a newer one or a deletion takes its
/// place.</summary>
[Trait("Speed", "Slow")]
public sealed class OffsetHistoryTests(ITestOutputHelper output)
{
    private const int MistakenHistoriesMax = 100;

    private static readonly int HistoriesCount = LongRun.Choose(200, whenLong: 1_000);

    [Fact]
    public void Committed_offsets_never_go_back_by_themselves()
    {
        var firstSeed = TestSeed.Take(output);
        var failures = HistoryRuns.Run(firstSeed, HistoriesCount, seed => FindFailure(seed, skipsSync: false));
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(3).Select(
            failure => $"FASTLOG_TEST_SEED={failure.Key} finds it again: {failure.Value}")));
    }

    [Fact]
    public void A_disk_that_forgets_what_it_synced_is_noticed() => Assert.Contains(
        Enumerable.Range(1, MistakenHistoriesMax), seed => FindFailure(seed, skipsSync: true) is not null);

    private static string? FindFailure(int seed, bool skipsSync) =>
        HistoryRuns.FindFailure(() => new OffsetHistory(seed, skipsSync).Run());
}
