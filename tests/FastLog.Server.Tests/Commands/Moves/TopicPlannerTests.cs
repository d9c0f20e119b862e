using FastLog.Operations.Moves;

namespace FastLog.Server.Tests.Commands.Moves;

public class TopicPlannerTests
{
    [Theory]
    [InlineData("1 1 1 1 1 1", "1 2 3", null, 4)]
    [InlineData("1 2 3", "1 2 3", 3, 6)]
    [InlineData("123 231 312", "1 2 3", 2, 0)]
    [InlineData("123 231 312", "1 2 3", null, 0)]
    [InlineData("12 23 31 12", "3 4", null, 6)]
    public void A_topic_is_spread_evenly_with_few_copies(string before, string onto, int? factor, int copies)
    {
        List<PlacedBroker> brokers = [.. onto.Split(' ').Select(id => new PlacedBroker(id[0] - '0', null))];
        var partitions = PartitionsOf(before);

        var after = TopicPlanner.Plan(brokers, partitions, factor);

        var wanted = factor ?? partitions[0].Replicas.Count;
        Assert.All(after, one => Assert.Equal(wanted, one.Replicas.Intersect(brokers.Select(b => b.Id)).Count()));
        Assert.All(brokers, broker => Assert.Equal(
            (wanted * after.Count / brokers.Count, after.Count / brokers.Count),
            (after.Count(one => one.Replicas.Contains(broker.Id)), after.Count(one => one.Replicas[0] == broker.Id))));
        Assert.Equal(copies, after.Zip(partitions, (now, old) => now.Replicas.Except(old.Replicas).Count()).Sum());
    }

    [Theory]
    [InlineData("1 2 3 4")]
    [InlineData("123 234 341 412")]
    public void Two_replicas_lie_in_two_racks(string before)
    {
        List<PlacedBroker> brokers = [new(1, "a"), new(2, "a"), new(3, "b"), new(4, "b")];

        var after = TopicPlanner.Plan(brokers, PartitionsOf(before), replicasCount: 2);

        Assert.All(after, one => Assert.Equal(["a", "b"], one.Replicas.Select(id => brokers[id - 1].Rack).Order()));
    }

    private static List<PlacedPartition> PartitionsOf(string replicas) =>
    [
        .. replicas.Split(' ')
            .Select((ids, at) => new PlacedPartition(new("t", at), [.. ids.Select(id => id - '0')], 0)),
    ];
}
