using System.Globalization;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Quorum;

namespace FastLog.Simulation;

/// <summary>Histories that once failed, by what was wrong. A seed tells the same story only as long as it draws the
/// same lots, so what was found in one needs a scenario or a test beside the code too.</summary>
public sealed class FoundSeedTests
{
    [Theory]
    [InlineData(39)]
    [InlineData(61)]
    [InlineData(152)]
    [InlineData(2000774757)]
    public void A_leader_that_alone_knows_of_its_removal_stands_once_more(int seed) => AssertHolds(seed);

    [Theory]
    [InlineData(2053)]
    [InlineData(3342)]
    [InlineData(4624)]
    public void A_vote_outlives_a_power_cut_before_the_first_flush(int seed) => AssertHolds(seed);

    [Fact]
    public void A_log_that_is_cut_down_to_a_fetched_snapshot_ends_in_its_epoch() => AssertHolds(5628);

    [Fact]
    public void A_voter_without_its_promises_waits_for_the_voters_before_the_last_change_too() => AssertHolds(6852);

    [Fact]
    public void Voters_get_past_an_epoch_that_only_a_blank_one_remembers() => AssertHolds(2949);

    [Fact]
    public void An_epoch_that_begins_later_at_its_second_use_is_noticed() => AssertHolds(9774);

    [Fact]
    public void Voters_that_never_caught_up_do_not_stand_in_for_lost_disks() => AssertHolds(730102803);

    public static IEnumerable<object[]> FailedSeeds() =>
        from line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "failed-seeds.txt"))
        where line is [not '#', ..]
        let words = line.Split(' ')
        select new object[] { words[0], int.Parse(words[1], CultureInfo.InvariantCulture) };

    [Theory(SkipTestWithoutData = true)]
    [MemberData(nameof(FailedSeeds))]
    [Trait("Speed", "Slow")]
    public void A_seed_that_once_failed_holds(string profile, int seed) =>
        Assert.Null(Profile.Find(profile)!.FindFailure(seed, null));

    private static void AssertHolds(int seed) => Assert.Null(Histories.FindFailure(seed, Mistake.None));
}
