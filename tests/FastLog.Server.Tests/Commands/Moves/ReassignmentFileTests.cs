using FastLog.Client;
using FastLog.Server.Commands.Moves;
using FastLog.Server.Tests.Advice;

namespace FastLog.Server.Tests.Commands.Moves;

public sealed class ReassignmentFileTests
{
    private const string First = "'topic':'t','partition':0";

    [Theory]
    [InlineData("Proposed partition reassignment", "line 1")]
    [InlineData(" ", "is empty")]
    [InlineData(
        "{'partitions':[\n{},]}", "is not valid JSON in line 2, column 4: The JSON array contains a trailing comma")]
    [InlineData("[]", "has a list at $ (expected an object")]
    [InlineData("{'partitions':[{" + First + ",'replica':[1]}]}", "has no \"replicas\" in entry 1")]
    [InlineData(
        "{'partitions':[{" + First + ",'replicas':'1,2'}]}", "\"1,2\" at $.partitions[0].replicas (expected a list")]
    [InlineData(
        "{'partitions':[{'topic':'t','partition':-1}]}", "has -1 at $.partitions[0].partition (expected a part")]
    [InlineData("{'partitions':[{'topic':'\\ud800'}]}", "valid Unicode")]
    [InlineData("{'version':2}", "version 2")]
    [InlineData("{'topics':[{'topic':'t'}]}", "no partitions")]
    [InlineData("{'partitions':[null]}", "entry 1")]
    [InlineData("{'partitions':[{'topic':'t','replicas':[1]}]}", "entry 1")]
    [InlineData("{'partitions':[{" + First + ",'replicas':[]}]}", "entry 1")]
    [InlineData("{'partitions':[{" + First + ",'replicas':['one']}]}", "$.partitions[0].replicas[0]")]
    [InlineData("{'partitions':[{" + First + ",'replicas':[1,1]}]}", "a broker twice")]
    [InlineData("{'partitions':[{" + First + ",'replicas':[1]},{" + First + ",'replicas':[2]}]}", "t-0 twice")]
    [InlineData("{'partitions':[{" + First + ",'replicas':[1,2],'log_dirs':['any']}]}", "each replica")]
    public void A_mistake_is_named(string text, string expected) => Assert.Contains(
        expected, Assert.Throws<FormatException>(() => ReassignmentFile.Parse(text.Replace('\'', '"'))).Message);

    [Fact]
    public void A_file_with_the_former_replicas_takes_back_a_move_that_only_removes_one()
    {
        var file = ReassignmentFile.Parse("""{"partitions":[{"topic":"t","partition":0,"replicas":[1,2,3]}]}""");
        var partition = new TopicAndPartition("t", 0);
        var metadata = new PartitionMetadata(0, 1, 0, [1, 2, 3], Isr: [1, 3], OfflineReplicas: [2]);

        var plan = file.Plan([(partition, metadata)], [new(partition, [1, 2, 3], [], RemovingReplicas: [3])], []);

        var move = Assert.Single(plan.Partitions);
        Assert.Equal([1, 2], move.Replicas);
        Assert.Equal([1, 2, 3], move.NewReplicas);
        Assert.Empty(file.Plan([(partition, metadata)], [], []).Partitions);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Replicas_go_to_the_brokers_and_directories_of_the_file()
    {
        using var scratch = new ScratchDirectory();
        var path = Path.Combine(scratch.Path, "moves.json");
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1);
        await cluster.StartWithAsync(2, [.. cluster.PropertiesOf(2), "log.dirs=/data,/second"]);
        await cluster.WriteAsync(1);

        await RunAsync("'replicas':[2]", "");
        await RunAsync("'replicas':[2,7]", "", exitCode: 1);
        await RunAsync("'replicas':[2],'log_dirs':['/third']", "--execute", exitCode: 1);
        Assert.Equal("1", Replicas());

        await RunAsync("'replicas':[2,1],'log_dirs':['/second','any']", "--execute --wait");
        await Wait.UntilAsync(() => Replicas() == "2,1" && IsIn(1));

        await RunAsync("'replicas':[2,1],'log_dirs':['/data','any']", "--execute --wait");
        await Wait.UntilAsync(() => IsIn(0));

        string Replicas() => string.Join(",", cluster.NodeOf(1).Image.FindPartition("t", 0)!.Replicas);

        bool IsIn(int directory) =>
            cluster.NodeOf(2).LogDirectories[directory].Find(new("t", 0))?.LogEndOffset == OperatedCluster.RecordsCount;

        Task RunAsync(string fields, string options, int exitCode = 0)
        {
            File.WriteAllText(path, $$"""{'version':1,'partitions':[{{{First}},{{fields}}}]}""".Replace('\'', '"'));
            return cluster.RunAsync($"cluster reassign --file \"{path}\" {options}", exitCode);
        }
    }
}
