using System.Collections.Concurrent;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation;

/// <summary>The fixed seeds of each profile. <c>tools/simulate.sh</c> tries others.</summary>
public sealed class ProfileTests(ITestOutputHelper output)
{
    private const int SearchedSeedsMax = 300;

    private static readonly int RepeatedSeedsCount = LongRun.Choose(1, whenLong: 2);

    // Several tests read the same history, which runs once for all of them.
    private static readonly ConcurrentDictionary<(Profile Profile, int Seed), Trace> FirstTraces = [];

    public static TheoryData<string> Names => [.. Profile.All.Select(profile => profile.Name)];

    public static TheoryData<string> Branches => [.. RareBranch.All.Select(branch => branch.Name)];

    // Healing and disasters choose their story by the seed's remainder, so they need at least five and three seeds.
    [Theory]
    [InlineData("mixed", 4, 15)]
    [InlineData("brokers", 12, 50)]
    [InlineData("order", 3, 10)]
    [InlineData("undelete", 8, 40)]
    [InlineData("disks", 15, 60)]
    [InlineData("healing", 10, 30)]
    [InlineData("zones", 2, 4)]
    [InlineData("rot", 4, 15)]
    [InlineData("tiered", 5, 15)]
    [InlineData("disasters", 3, 9)]
    [InlineData("mirror", 1, 3)]
    [InlineData("standby", 1, 3)]
    [InlineData("quorum", 250, 1_000)]
    [Trait("Speed", "Slow")]
    public void A_cluster_keeps_its_promises(string name, int seedsCount, int longSeedsCount)
    {
        var profile = Profile.Find(name)!;
        var shared = SharedSeedsOf(profile);

        var failures = HistoryRuns.Run(
            TestSeed.Take(output),
            LongRun.Choose(seedsCount, longSeedsCount),
            seed => shared.Contains(seed) ? FirstTraceOf(profile, seed).Failure : profile.FindFailure(seed, null));

        Assert.True(
            failures.Count == 0,
            string.Join('\n', failures.Take(10).Select(failure => profile.Describe(failure.Key, failure.Value))));
    }

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Speed", "Slow")]
    public void A_seed_gives_the_same_trace_twice(string name)
    {
        var profile = Profile.Find(name)!;
        foreach (var seed in Enumerable.Range(TestSeed.Take(output), RepeatedSeedsCount))
        {
            AssertRepeats(FirstTraceOf(profile, seed), profile.Trace(seed));
        }
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void One_seed_has_transactions_groups_replication_a_failover_and_disk_faults_and_repeats_them()
    {
        var mixed = Profile.Find("mixed")!;
        string[] marks =
        [
            "commits: None", "is assigned", "is committed on broker", "acks=all", BrokerCluster.FailoverNote,
            "loses power", "DAMAGE", "(records-repaired)",
        ];

        var seed = RememberedSeeds.OfTests.Find(
            "one history has all kinds of faults", SearchedSeedsMax, one => marks.All(FirstTraceOf(mixed, one).Has));

        output.WriteLine($"seed {seed}");
        var trace = FirstTraceOf(mixed, seed);
        Assert.Null(trace.Failure);
        AssertRepeats(trace, mixed.Trace(seed));
    }

    [Theory]
    [MemberData(nameof(Branches))]
    [Trait("Speed", "Slow")]
    public void Some_seed_reaches_a_rare_branch_and_holds(string name)
    {
        var branch = RareBranch.All.Single(one => one.Name == name);

        var found = RememberedSeeds.OfTests.Find(
            name, SearchedSeedsMax, seed => FirstTraceOf(Profile.Find(branch.Profile)!, seed).Has(branch.Mark));

        output.WriteLine($"./tools/simulate.sh {branch.Profile} 1 {found}");
        Assert.Null(FirstTraceOf(Profile.Find(branch.Profile)!, found).Failure);
    }

    [Fact]
    public void A_search_counts_rare_branches_and_keeps_the_seed_that_fails()
    {
        using var scratch = new ScratchDirectory();
        using var printed = new StringWriter();
        var (path, branch) = (Path.Combine(scratch.Path, "seeds"), RareBranch.All[0]);
        var profile = new Profile("odd", (seed, tell) =>
        {
            tell!(branch.Mark);
            tell(seed == 8 ? branch.Mark : "something else");
            return seed == 7 ? "it broke" : null;
        });

        Assert.False(new SeedSearch([profile], printed, path).Run(5, 4, CancellationToken.None));

        Assert.Equal(["odd 7"], File.ReadAllLines(path));
        Assert.Contains("./tools/simulate.sh odd 1 7 fails: it broke", printed.ToString(), StringComparison.Ordinal);
        Assert.Matches($"{branch.Name} +5 +4", printed.ToString());
    }

    private static Trace FirstTraceOf(Profile profile, int seed) =>
        FirstTraces.GetOrAdd((profile, seed), _ => profile.Trace(seed));

    // Only these are worth the cost of a trace: other tests will ask for it.
    private static HashSet<int> SharedSeedsOf(Profile profile) =>
    [
        .. Enumerable.Range(TestSeed.Value, RepeatedSeedsCount),
        .. RareBranch.All
            .Where(branch => branch.Profile == profile.Name)
            .Select(branch => RememberedSeeds.OfTests.Read().GetValueOrDefault(branch.Name)),
    ];

    private static void AssertRepeats(Trace first, Trace second)
    {
        Assert.Equal(first.Events, second.Events);
        Assert.Equal(first.Failure, second.Failure);
    }
}
