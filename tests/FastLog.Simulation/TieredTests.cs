using System.Text.RegularExpressions;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Tiering;

namespace FastLog.Simulation;

/// <summary>Clusters with a tiered topic, whose object store fails as their machines do.</summary>
public sealed class TieredTests
{
    private const int HistoriesCount = 20;
    private const int HistoriesMax = 200;

    [Fact]
    public void A_seed_tells_the_same_history_every_time()
    {
        for (var seed = 1; seed <= 2; seed++)
        {
            Assert.Equal(Tell(seed).Select(WithoutStrayId), Tell(seed).Select(WithoutStrayId));
        }

        // Storage names such a folder by chance, and nothing follows from the name.
        static string WithoutStrayId(string line) => Regex.Replace(line, "[0-9a-f]{32}-stray", "ID-stray");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void Every_offset_reads_the_same_from_every_tier_and_nothing_is_leaked()
    {
        var failures = HistoryRuns.Run(1, HistoriesCount, seed => TieredHistory.FindFailure(seed, BrokerMistake.None));

        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(10).Select(failure =>
            $"./tools/simulate.sh tiered 1 {failure.Key} tells how it came to this: {failure.Value}")));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void What_was_uploaded_outlives_older_copies_and_an_old_cluster_that_returns() =>
        Assert.Empty(HistoryRuns.Run(1, HistoriesCount, seed => DisasterHistory.FindFailure(seed)));

    [Fact]
    public void An_old_cluster_that_changes_the_store_is_noticed() => Assert.Contains(
        "was replaced changes",
        DisasterHistory.FindFailure(1, recovery: Recovery.RestoreWithoutMark),
        StringComparison.Ordinal);

    [Fact]
    public void A_segment_that_goes_before_it_is_uploaded_is_noticed() =>
        AssertNoticed(new RetentionBeforeUpload(), "has deleted its records");

    [Fact]
    [Trait("Speed", "Slow")]
    public void A_replica_that_is_filled_without_producers_is_noticed() =>
        AssertNoticed(new UploadWithoutProducers(), "is there twice");

    [Fact]
    public void An_object_that_is_left_behind_is_noticed() => AssertNoticed(new IndexesLeftBehind(), "has leaked");

    private static void AssertNoticed(BrokerMistake mistake, string wanted) => Assert.Contains(
        HistoryRuns.Run(1, HistoriesMax, seed => TieredHistory.FindFailure(seed, mistake), wanted).Values,
        failure => failure.Contains(wanted, StringComparison.Ordinal));

    private static List<string> Tell(int seed)
    {
        List<string> lines = [];
        lines.Add(TieredHistory.FindFailure(seed, BrokerMistake.None, lines.Add) ?? "nothing failed");
        return lines;
    }
}
