using FastLog.Simulation.Disks;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation;

/// <summary>The opposite of each rule against bad disks, planted in every history of a few, is noticed in one of
/// them.</summary>
[Trait("Speed", "Slow")]
public sealed class DiskMistakeTests(ITestOutputHelper output)
{
    private const string Loss = "a healthy disk lost";
    private const string Silence = "health is ok, and the committed record";

    [Fact]
    public void A_follower_that_cuts_committed_records_is_noticed() => AssertNoticed<CommittedRecordsCut>(Loss);

    [Fact(Explicit = true)]
    public void A_broker_that_is_trusted_after_a_crash_is_noticed() => AssertNoticed<TrustedAfterCrash>(Loss);

    [Fact(Explicit = true)]
    public void Damage_that_the_controller_does_not_hear_of_is_noticed() =>
        AssertNoticed<DamageNotTold>("nothing went wrong");

    [Fact(Explicit = true)]
    public void An_election_without_a_comparison_is_noticed() => AssertNoticed<LogsNotCompared>(Loss);

    [Fact(Explicit = true)]
    public void An_only_holder_that_is_compared_with_nobody_is_noticed() => AssertNoticed<LoneLogNotCompared>(Loss);

    [Fact(Explicit = true)]
    public void An_election_of_who_was_fenced_last_is_noticed() => AssertNoticed<LastFencedLeads>(Loss);

    [Fact(Explicit = true)]
    public void A_leader_that_goes_on_without_telling_is_noticed() => AssertNoticed<GoesOnUntold>(Loss);

    [Fact(Explicit = true)]
    public void A_short_log_that_health_does_not_name_is_noticed() => AssertNoticed<CheckpointsIgnored>(Silence);

    [Fact(Explicit = true)]
    public void A_loss_that_leaves_health_without_an_operator_is_noticed() =>
        AssertNoticed<LossSkippedUnasked>(Silence);

    private void AssertNoticed<TMistake>(string wanted)
        where TMistake : BrokerMistake, new() =>
        output.WriteLine(MistakeSearch.AssertNoticed<TMistake>(DiskHistory.FindFailure, wanted));
}
