using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Offsets;

/// <summary>A committed offset that was acknowledged is there until a newer one or a deletion takes its
/// place.</summary>
[Trait("Speed", "Slow")]
public sealed class OffsetHistoryTests(ITestOutputHelper output)
{
    private const int HistoriesCount = 1_000;
    private const int MistakenHistoriesMax = 100;

    [Fact]
    public void Committed_offsets_never_go_back_by_themselves()
    {
        var firstSeed = TestSeed.Take(output);
        var failures = Run(firstSeed, HistoriesCount, skipsSync: false);
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(3).Select(
            failure => $"FASTLOG_TEST_SEED={failure.Key} finds it again: {failure.Value}")));
    }

    [Fact]
    public void A_disk_that_forgets_what_it_synced_is_noticed() =>
        Assert.NotEmpty(Run(1, MistakenHistoriesMax, skipsSync: true));

    private static SortedDictionary<int, string> Run(int firstSeed, int count, bool skipsSync) => HistoryRuns.Run(
        firstSeed, count, seed => HistoryRuns.FindFailure(() => new OffsetHistory(seed, skipsSync).Run()), wanted: "");
}
