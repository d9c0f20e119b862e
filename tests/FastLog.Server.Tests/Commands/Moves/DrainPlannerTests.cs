using FastLog.Operations.Moves;
using FsCheck.Fluent;

namespace FastLog.Server.Tests.Commands.Moves;

public class DrainPlannerTests
{
    [Fact]
    public void All_leaves_that_has_somewhere_to_go_and_nothing_else_moves() => Prop.ForAll((int seed) =>
    {
        var layout = new RandomLayout(seed, racksMax: 3, sizeMax: 1000);
        var planned = DrainPlanner.Plan(1, layout.Brokers, layout.Partitions);
        var hasPlace = layout.Brokers.Count > layout.ReplicasCount;
        return layout.IsSound(planned)
            && planned.Zip(layout.Partitions).All(pair => pair.Second.Replicas.Contains(1) && hasPlace
                ? !pair.First.Replicas.Contains(1)
                    && pair.First.Replicas.Except(pair.Second.Replicas).Count() == 1
                : pair.First.Replicas.SequenceEqual(pair.Second.Replicas));
    }).CheckSeeded();

    [Fact]
    public void No_other_broker_would_keep_a_partition_on_more_racks() => Prop.ForAll((int seed) =>
    {
        var layout = new RandomLayout(seed, racksMax: 4);
        return DrainPlanner.Plan(1, layout.Brokers, layout.Partitions).Zip(layout.Partitions)
            .Where(pair => !pair.First.Replicas.SequenceEqual(pair.Second.Replicas))
            .All(pair =>
            {
                var staying = pair.Second.Replicas.Where(id => id != 1).ToList();
                return layout.RacksCount(pair.First) == layout.Brokers
                    .Where(broker => broker.Id != 1 && !staying.Contains(broker.Id))
                    .Max(broker => layout.RacksCount(pair.Second with { Replicas = [.. staying, broker.Id] }));
            });
    }).CheckSeeded();

    [Fact]
    public void What_a_broker_led_is_led_by_all_others()
    {
        PlacedBroker[] brokers =
            [new(1, null), new(2, null), new(3, null), new(4, null), new(5, null, IsRunning: false)];
        PlacedPartition[] partitions =
            [.. Enumerable.Range(0, 9).Select(index => new PlacedPartition(new("t", index), [1, 2], 0))];

        var planned = DrainPlanner.Plan(1, brokers, partitions);
        var leaders = planned.CountBy(partition => partition.Replicas[0]).OrderBy(led => led.Key);
        Assert.Equal([new(2, 3), new(3, 3), new(4, 3)], leaders);
    }
}
