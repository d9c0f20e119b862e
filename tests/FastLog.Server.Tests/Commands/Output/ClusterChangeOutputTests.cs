using System.Text.Json;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.Protocol;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands.Output;

/// <summary>What is planned, and shown, for a cluster of several brokers.</summary>
public class ClusterChangeOutputTests
{
    private static readonly (TopicAndPartition, PartitionMetadata)[] Partitions =
    [
        (new("t", 0), new(0, 1, 5, [1, 2], [1, 2], [])),
        (new("t", 1), new(1, 1, 5, [2, 1], [1, 2], [])),
        (new("t", 2), new(2, -1, 5, [3, 2], [3], [3])),
    ];

    private static readonly PartitionReassignment Ongoing = new(new("t", 4), [1, 2, 3], [3], [1]);

    [Fact]
    public void Partitions_that_another_replica_should_lead_are_shown()
    {
        using var text = new StringWriter();
        ElectCommand.Write(LeaderElection.Plan(LeaderElectionType.Preferred, Partitions), isJson: false, text);
        Assert.Equal(
            """
            TOPIC  PARTITION  LEADER  REPLICAS  ISR  NOTE
            t              1       1  2,1       1,2  -
            t              2    none  3,2       3    -
            nothing was changed: add --execute to do it

            """,
            text.ToString());
        Assert.Equal(
            2, Assert.Single(LeaderElection.Plan(LeaderElectionType.Unclean, Partitions).Partitions).Partition);
    }

    [Fact]
    public void Only_partitions_that_are_elsewhere_move()
    {
        using var text = new StringWriter();
        ReassignCommand.Write(Reassignment.To([2, 1], Partitions), isJson: false, text);
        Assert.Equal(
            """
            TOPIC  PARTITION  REPLICAS  NEW  COPY  LEADER  NOTE
            t              0  1,2       2,1     -  -       -
            t              2  3,2       2,1     -  -       -
            nothing was changed: add --execute to do it

            """,
            text.ToString());
    }

    [Fact]
    public void A_move_tells_what_it_costs_and_who_leads_then()
    {
        var sizes = new ReplicaSizes(
        [
            new(
                1, "/a", ErrorCode.None, -1, -1,
                [new(new("t", 0), 3 << 20, 0, false), new(new("t", 1), 1024, 0, false)]),
            new(3, "/a", ErrorCode.None, -1, -1, [new(new("t", 0), 1 << 20, 0, false), new(new("t", 1), 9, 0, true)]),
        ]);
        using var text = new StringWriter();
        ReassignCommand.Write(Reassignment.To([3, 2], Partitions[..2]).With(Partitions, sizes), isJson: false, text);
        Assert.Equal(
            """
            TOPIC  PARTITION  REPLICAS  NEW     COPY  LEADER  NOTE
            t              0  1,2       3,2  2.0 MiB  1 -> 3  -
            t              1  2,1       3,2  1.0 KiB  1 -> 3  -
            nothing was changed: add --execute to do it

            """,
            text.ToString());
    }

    [Fact]
    public void A_move_under_way_can_be_seen_and_taken_back()
    {
        Assert.Equal([2, 3], Assert.Single(Reassignment.Ongoing([Ongoing]).Partitions).NewReplicas);
        Assert.Equal([1, 2], Assert.Single(Reassignment.Cancel([Ongoing]).Partitions).NewReplicas);

        using var text = new StringWriter();
        ReassignCommand.Write(Reassignment.Ongoing([Ongoing]), isJson: true, text);
        var move = JsonDocument.Parse(text.ToString()).RootElement.GetProperty("partitions")[0];
        Assert.Equal([1, 2], move.GetProperty("replicas").EnumerateArray().Select(id => id.GetInt32()));
        Assert.Equal([2, 3], move.GetProperty("newReplicas").EnumerateArray().Select(id => id.GetInt32()));
    }

    [Theory]
    [InlineData(ErrorCode.None, null, null)]
    [InlineData(ErrorCode.ElectionNotNeeded, "not needed", null)]
    [InlineData(ErrorCode.InvalidRequest, "no", "no (INVALID_REQUEST)")]
    public void Only_what_was_not_done_is_an_error(ErrorCode error, string? message, string? shown) =>
        Assert.Equal(shown, ErrorText.Of(new PartitionOutcome(new("t", 0), error, message)));

    [Fact]
    public void New_levels_stand_beside_the_present_ones()
    {
        var features = new FeaturesDescription(7, [new("a.version", 1, 5, 3), new("b.version", 0, 1, 1)]);
        using var text = new StringWriter();
        FeaturesCommand.Write(
            features, new Dictionary<string, short> { ["a.version"] = 4 }, false, isJson: false, text);
        Assert.Equal(
            """
            FEATURE    SUPPORTED  FINALIZED  NEW
            a.version  1-5                3    4
            b.version  0-1                1    -
            nothing was changed: add --execute to do it

            """,
            text.ToString());
    }

    [Theory]
    [InlineData("a.version=x")]
    [InlineData("a.version=-1")]
    [InlineData("a.version")]
    public void A_level_is_a_number(string text) => Assert.Throws<FormatException>(() => FeaturesCommand.Parse(text));
}
