using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Quorum;

namespace FastLog.Simulation;

/// <summary>The checks see: each mistake, planted in every history, is noticed in one of them.</summary>
[Trait("Speed", "Slow")]
public sealed class MistakeTests(ITestOutputHelper output)
{
    private const int HistoriesMax = 5_000;

    [Fact]
    public void A_vote_that_a_restart_forgets_is_noticed() => AssertNoticed<ForgottenVote>("votes twice");

    [Fact]
    public void A_disk_that_does_not_sync_is_noticed() => AssertNoticed<SkippedSync>("was committed");

    [Fact]
    public void A_written_end_told_for_the_durable_one_is_noticed() =>
        AssertNoticed<WrittenForDurableEnd>("was committed");

    // It counts as a voter and knows none, so a majority of such disks elects nobody.
    [Fact]
    public void An_emptied_disk_under_its_old_id_is_noticed() => AssertNoticed<OldIdOnEmptiedDisk>("nobody leads");

    [Fact]
    public void A_batch_acknowledged_before_it_is_committed_is_noticed() =>
        AssertNoticed<EarlyAcknowledgement>("was acknowledged and is gone");

    [Fact]
    public void A_snapshot_one_record_short_is_noticed() => AssertNoticed<SnapshotOneRecordShort>("has another state");

    [Fact]
    public void A_wrong_log_end_in_a_vote_is_noticed() => AssertNoticed<WrongLogEndInVote>("was committed");

    [Fact]
    public void A_skipped_truncation_is_noticed() => AssertNoticed<SkippedTruncation>("than others");

    [Fact]
    public void A_high_watermark_told_too_far_is_noticed() => AssertNoticed<HighWatermarkTooFar>("was committed");

    [Fact]
    public void An_answer_sent_to_another_is_noticed() => AssertNoticed<AnswerToAnother>("was committed");

    [Fact]
    public void Voters_that_followers_ignore_are_noticed() => AssertNoticed<IgnoredVoters>("than others");

    [Fact]
    public void A_voter_that_votes_without_its_damaged_log_is_noticed() =>
        AssertNoticed<LackingTakenForWhole>("was committed");

    [Fact]
    public void A_voter_that_votes_with_an_emptied_directory_is_noticed() =>
        AssertNoticed<BlankTakenForWhole>("was committed");

    [Fact]
    public void Damage_taken_for_a_torn_write_is_noticed() =>
        AssertNoticed<UnnoticedShortLog>("was committed");

    [Fact]
    public void A_high_watermark_that_a_restart_forgets_is_noticed() =>
        AssertNoticed<ForgottenHighWatermark>("goes on under a leader that lacks it");

    [Fact]
    public void An_epoch_that_is_used_again_unseen_is_noticed() =>
        AssertNoticed<SkippedComparison>("goes on under a leader that lacks it");

    /// <param name="finding">What the check says whose task it is: another one may stumble over the same.</param>
    private void AssertNoticed<TMistake>(string finding)
        where TMistake : Mistake, new() => output.WriteLine(MistakeSearch.AssertNoticed(
            typeof(TMistake).Name, HistoriesMax, seed => Histories.FindFailure(seed, new TMistake()), finding));
}
