using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Tiering;

namespace FastLog.Simulation;

/// <summary>Each mistake of tiered storage, planted in every history of a few, is noticed in one of them.</summary>
[Trait("Speed", "Slow")]
public sealed class TieredMistakeTests
{
    private const int HistoriesMax = 200;

    [Fact(Explicit = true)]
    public void An_old_cluster_that_changes_the_store_is_noticed() => MistakeSearch.AssertNoticed(
        nameof(Recovery.RestoreWithoutMark),
        HistoriesMax,
        seed => DisasterHistory.FindFailure(seed, recovery: Recovery.RestoreWithoutMark),
        "was replaced changes");

    [Fact]
    public void A_segment_that_goes_before_it_is_uploaded_is_noticed() =>
        MistakeSearch.AssertNoticed<RetentionBeforeUpload>(TieredHistory.FindFailure, "has deleted its records");

    [Fact(Explicit = true)]
    public void A_replica_that_is_filled_without_producers_is_noticed() =>
        MistakeSearch.AssertNoticed<UploadWithoutProducers>(TieredHistory.FindFailure, "is there twice");

    [Fact(Explicit = true)]
    public void An_object_that_is_left_behind_is_noticed() =>
        MistakeSearch.AssertNoticed<IndexesLeftBehind>(TieredHistory.FindFailure, "has leaked");
}
