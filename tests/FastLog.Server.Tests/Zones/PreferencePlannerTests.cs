using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Operations.Zones;
using FastLog.Protocol;
using FastLog.Server.Tests.Balancing;
using FastLog.Server.Tests.Commands.Moves;

namespace FastLog.Server.Tests.Zones;

public sealed class PreferencePlannerTests
{
    [Theory]
    [InlineData("racks:r0")]
    [InlineData("racks:r1,r2")]
    [InlineData("ordered_racks:r2,r0,r1")]
    [Trait("Speed", "Slow")]
    public void A_balance_meets_a_preference_and_later_plans_keep_it(string value)
    {
        var preference = LeaderPreference.Parse(value)!;
        for (var seed = 0; seed < 100; seed++)
        {
            var layout = new RandomLayout(seed, racksMax: 4);
            var brokers = layout.Brokers;

            var planned = BalancePlanner.Plan(
                brokers, [.. layout.Partitions.Select(one => one with { Preference = preference })]);

            AssertMet(planned, brokers);
            Assert.Equal(ReplicasOf(planned), ReplicasOf(BalancePlanner.Plan(brokers, planned)));
            AssertMet(LeaderLoadPlanner.Plan(brokers, planned, 50), brokers);
            AssertMet(DrainPlanner.Plan(1, brokers, planned), brokers.Skip(1));

            void AssertMet(IReadOnlyList<PlacedPartition> partitions, IEnumerable<PlacedBroker> open)
            {
                var best = open.Min(broker => preference.RankOf(broker.Rack));
                Assert.True(layout.IsSound(partitions));
                Assert.All(partitions, one => Assert.Equal(best, preference.RankOf(brokers[one.Replicas[0] - 1].Rack)));
            }
        }
    }

    [Fact]
    public void Automatic_balancing_copies_replicas_into_the_preferred_rack_and_comes_to_rest()
    {
        var cluster = ModelCluster.Of(6, usedCount: 6, partitionsCount: 24, replicasCount: 1);
        cluster.Brokers.ForEach(broker => broker.Rack = $"r{broker.Id % 3}");
        cluster.Preference = LeaderPreference.Parse("racks:r0");

        cluster.Run(ModelCluster.Hour);
        cluster.Begun.Clear();
        cluster.Leap(2);

        Assert.Equal((12, 12), (cluster.HeldBy(3), cluster.HeldBy(6)));
        Assert.Empty(cluster.Begun);
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(11, 2)]
    public void A_full_disk_gives_up_a_preference_last(long neededBytes, int holder)
    {
        PlacedPartition[] partitions =
            [new(new("t", 0), [1], 99) { Preference = LeaderPreference.Parse("racks:a") }, new(new("u", 0), [1], 10)];

        var onDisk = partitions.Select(one => one.Partition).ToHashSet();
        var planned = ReliefPlanner.Plan(1, onDisk, neededBytes, [new(1, "a"), new(2, "b")], partitions);

        Assert.Equal([holder, 2], ReplicasOf(planned));
    }

    [Theory]
    [InlineData("racks:a", new[] { 3, 2, 1 }, new[] { 1, 3, 2 }, "not as given")]
    [InlineData("racks:a,b", new[] { 2, 1 }, new[] { 1, 2 }, "not as given")]
    [InlineData("racks:a", new[] { 3, 2 }, new[] { 3, 2 }, "no new replica is there")]
    [InlineData("racks:a", new[] { 4, 1 }, new[] { 4, 1 }, "^$")]
    [InlineData("racks:a,b", new[] { 2, 3 }, new[] { 2, 3 }, "^$")]
    [InlineData("racks:x", new[] { 2, 1 }, new[] { 2, 1 }, "^$")]
    public void A_reassignment_keeps_a_preference_or_warns(string value, int[] wanted, int[] arranged, string warning)
    {
        var preferred = new PreferredReplicas(
            new() { [1] = "a", [2] = "b", [3] = "c", [4] = "a" }, new() { ["t"] = LeaderPreference.Parse(value)! });

        Assert.Equal(wanted, preferred.Arrange("other", [1, 2], wanted));
        Assert.Equal(arranged, preferred.Arrange("t", [1, 2], wanted));
        Assert.Equal(arranged, preferred.Arrange("t", arranged, wanted));
        Assert.Matches(warning, string.Concat(preferred.Warnings));
    }

    [Fact]
    public void Health_names_an_unknown_rack_a_missing_replica_and_a_leader_elsewhere()
    {
        PartitionMetadata[] partitions =
            [new(0, 1, 0, [1, 2], [1, 2], []), new(1, 2, 0, [2], [2], []), new(2, 2, 0, [1, 2], [2], [])];

        var unmet = TopicPreferences.FindUnmet(
            new() { [1] = "a", [2] = "b" },
            [new("t", Guid.Empty, false, partitions)],
            new() { ["t"] = LeaderPreference.Parse("ordered_racks:x,a,b")! });

        Assert.Equal(["x (topic t)", "t-1", "t-2"], unmet.Select(one => Assert.Single(one.Names)));
    }

    private static IEnumerable<int> ReplicasOf(IEnumerable<PlacedPartition> all) => all.SelectMany(one => one.Replicas);
}
