using FastLog.Simulation.Brokers;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation;

/// <summary>The checks see: each mistake, planted in every history of a few, is noticed in one of them.</summary>
[Trait("Speed", "Slow")]
public sealed class BrokerMistakeTests(ITestOutputHelper output)
{
    [Fact(Explicit = true)]
    public void A_log_cut_at_the_high_watermark_is_noticed() => AssertNoticed<CutAtHighWatermark>();

    [Fact(Explicit = true)]
    public void A_skipped_cut_is_noticed() => AssertNoticed<SkippedCut>();

    [Fact(Explicit = true)]
    public void A_written_end_that_the_leader_counts_is_noticed() => AssertNoticed<WrittenEndOfLeader>();

    [Fact(Explicit = true)]
    public void A_written_end_told_by_a_follower_is_noticed() => AssertNoticed<WrittenEndOfFollower>();

    [Fact(Explicit = true)]
    public void A_fetch_ahead_that_counts_as_synced_is_noticed() => AssertNoticed<FetchAheadUntold>();

    [Fact]
    public void Sent_records_that_count_as_synced_are_noticed() => AssertNoticed<SentForSynced>();

    [Fact(Explicit = true)]
    public void A_shrink_that_is_not_waited_for_is_noticed() => AssertNoticed<ShrinkNotAwaited>();

    [Fact(Explicit = true)]
    public void A_stale_leader_that_answers_is_noticed() => AssertNoticed<StaleLeaderAnswers>();

    [Fact(Explicit = true)]
    public void An_empty_disk_that_is_trusted_is_noticed() => AssertNoticed<TrustedEmptyDisk>();

    [Fact(Explicit = true)]
    public void A_new_leader_that_knows_no_producers_is_noticed() => AssertNoticed<ForgottenProducers>();

    [Fact(Explicit = true)]
    public void A_read_above_the_high_watermark_is_noticed() => AssertNoticed<ReadAboveHighWatermark>();

    [Fact]
    public void An_acknowledgement_by_the_leader_alone_is_noticed() => AssertNoticed<AcknowledgedByLeaderAlone>();

    [Fact(Explicit = true)]
    public void A_coordinator_that_does_not_wait_is_noticed() => AssertNoticed<CommitNotAwaited>();

    private void AssertNoticed<TMistake>()
        where TMistake : BrokerMistake, new() =>
        output.WriteLine(MistakeSearch.AssertNoticed<TMistake>(BrokerHistory.FindFailure, BrokerCluster.Topic));
}
