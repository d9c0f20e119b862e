using FastLog.Simulation.Mirrors;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation;

/// <summary>Each mistake of a mirror is noticed in some history.</summary>
[Trait("Speed", "Slow")]
public sealed class MirrorMistakeTests(ITestOutputHelper output)
{
    [Fact(Explicit = true)]
    public void A_write_that_is_lost_after_the_switch_is_noticed() => output.WriteLine(
        MistakeSearch.AssertNoticed<ProducersNotReset>(MirrorHistory.FindFailure, "was acknowledged as"));

    [Fact]
    public void A_copy_that_differs_from_its_source_is_noticed() => output.WriteLine(
        MistakeSearch.AssertNoticed<WriteBeforeSwitch>(MirrorHistory.FindFailure, "the batches on"));

    [Fact(Explicit = true)]
    public void Health_that_is_ok_although_a_revoked_ACL_holds_is_noticed() => output.WriteLine(
        MistakeSearch.AssertNoticed<RevocationDropped>(StandbyHistory.FindFailure, "is set in the copy"));
}
