using FastLog.Operations.Moves;

namespace FastLog.Server.Tests.Commands.Moves;

public sealed class CopyPlannerTests
{
    [Fact]
    public void Replicas_are_only_added_over_racks_and_evenly_over_open_brokers()
    {
        PlacedBroker[] brokers =
        [
            new(1, "a"), new(2, "a"), new(3, "b"), new(4, "b"), new(5, "c"), new(6, "d", IsRunning: false),
            new(7, "e") { IsCordoned = true },
        ];
        PlacedPartition[] partitions =
        [
            new(new("one", 0), [1], 0), new(new("two", 0), [9, 1], 0), new(new("many", 0), [1, 2, 6, 7], 0),
            new(new("other", 0), [1], 0),
        ];

        var planned = CopyPlanner.Plan(brokers, partitions, new HashSet<string> { "one", "two", "many" }, 3);

        Assert.Equal(["1,3,5", "1,4,5", "1,2,6,7"], planned.Select(one => string.Join(',', one.Replicas)));
    }
}
