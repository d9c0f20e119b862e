using FastLog.Client;
using FastLog.Operations.Moves;
using FsCheck.Fluent;

namespace FastLog.Server.Tests.Commands.Moves;

[Trait("Speed", "Slow")]
public class BalancePlannerTests
{
    [Fact]
    public void Every_partition_keeps_its_replicas_on_as_many_brokers() => Prop.ForAll((int seed) =>
    {
        var layout = new RandomLayout(seed, racksMax: 3, sizeMax: 1000);
        return layout.IsSound(BalancePlanner.Plan(layout.Brokers, layout.Partitions, unevenBytesMin: 10));
    }).CheckSeeded();

    [Fact]
    public void Replicas_and_leaders_become_even_by_the_fewest_copies() => Prop.ForAll((int seed) =>
    {
        var layout = new RandomLayout(seed);
        var planned = BalancePlanner.Plan(layout.Brokers, layout.Partitions);
        var leaders = layout.Counts(planned, areLeaders: true);
        return IsEven(layout.Counts(planned)) && IsEven(leaders) && layout.CopiesCount(planned) == CopiesMin(layout);
    }).CheckSeeded();

    [Fact]
    public void Partitions_are_spread_over_as_many_racks_as_there_are() => Prop.ForAll((int seed) =>
    {
        var layout = new RandomLayout(seed, racksMax: 4, sizeMax: 1000);
        var racksCount = layout.Brokers.Select(broker => broker.Rack).Distinct().Count();
        return BalancePlanner.Plan(layout.Brokers, layout.Partitions, unevenBytesMin: 10)
            .All(partition => layout.RacksCount(partition) == Math.Min(layout.ReplicasCount, racksCount));
    }).CheckSeeded();

    [Fact]
    public void A_second_plan_has_nothing_to_do() => Prop.ForAll((int seed) =>
    {
        var layout = new RandomLayout(seed, racksMax: 3, sizeMax: 1000);
        var planned = BalancePlanner.Plan(layout.Brokers, layout.Partitions, unevenBytesMin: 10);
        return planned.SequenceEqual(BalancePlanner.Plan(layout.Brokers, planned, unevenBytesMin: 10));
    }).CheckSeeded();

    [Fact]
    public void A_large_partition_changes_places_with_a_small_one()
    {
        PlacedBroker[] brokers = [new(1, null), new(2, null)];
        PlacedPartition[] partitions = [Of(0, 1, 500), Of(1, 1, 400), Of(2, 2, 10), Of(3, 2, 20)];

        var planned = BalancePlanner.Plan(brokers, partitions, unevenBytesMin: 100);
        Assert.Equal([1, 2, 1, 2], planned.Select(partition => partition.Replicas[0]));
        Assert.Equal(partitions, BalancePlanner.Plan(brokers, partitions, unevenBytesMin: 1000));
    }

    [Fact]
    public void Leadership_is_handed_on_where_two_brokers_share_nothing()
    {
        PlacedBroker[] brokers = [new(1, null), new(2, null), new(3, null)];
        PlacedPartition[] partitions =
        [
            new(new("t", 0), [1, 2], 0), new(new("t", 1), [1, 2], 0), new(new("t", 2), [2, 3], 0),
            new(new("t", 3), [2, 3], 0), new(new("t", 4), [1, 2], 0), new(new("t", 5), [1, 2], 0),
        ];

        var draft = new PlacementDraft(brokers, partitions);
        while (LeaderBalance.TryEven(draft))
        {
            // One step after the other.
        }

        Assert.Equal([2, 2, 2], draft.Brokers.Select(broker => broker.LeadersCount));
        Assert.All(
            draft.Partitions.Zip(partitions),
            pair => Assert.Equal(pair.Second.Replicas.Order(), pair.First.Replicas.Order()));
    }

    private static PlacedPartition Of(int partition, int broker, long size) =>
        new(new TopicAndPartition("t", partition), [broker], size);

    private static bool IsEven(IReadOnlyList<int> counts) => counts.Max() - counts.Min() <= 1;

    /// <summary>What those have too much who have most: so much must leave them, however it is done.</summary>
    private static int CopiesMin(RandomLayout layout)
    {
        int[] counts = [.. layout.Counts(layout.Partitions).OrderDescending()];
        var (each, rest) = Math.DivRem(counts.Sum(), counts.Length);
        return counts.Select((count, index) => Math.Max(0, count - each - (index < rest ? 1 : 0))).Sum();
    }
}
