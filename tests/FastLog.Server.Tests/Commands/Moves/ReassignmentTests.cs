using FastLog.Operations.Moves;

namespace FastLog.Server.Tests.Commands.Moves;

public sealed class ReassignmentTests
{
    [Theory]
    [InlineData(new[] { 1, 2 }, new[] { 2 }, new int[0], "1 -> 1,2")]
    [InlineData(new[] { 2, 1 }, new[] { 2 }, new[] { 1 }, "1 -> 2")]
    [InlineData(new[] { 1, 2 }, new int[0], new[] { 2 }, "1,2 -> 1")]
    public void A_running_move_shows_where_it_began(int[] replicas, int[] adding, int[] removing, string expected)
    {
        var move = Assert.Single(Reassignment.Ongoing([new(new("t", 0), replicas, adding, removing)]).Partitions);

        Assert.Equal(expected, $"{string.Join(',', move.Replicas)} -> {string.Join(',', move.NewReplicas)}");
    }
}
