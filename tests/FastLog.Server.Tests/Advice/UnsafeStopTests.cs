using FastLog.Cluster.Health;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Advice;

/// <summary>A node is not safe to stop, and the operator does what <c>safe-to-stop</c> says.</summary>
[Trait("Speed", "Slow")]
public sealed class UnsafeStopTests
{
    [Fact]
    public async Task A_partition_has_no_replica_to_spare()
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(2);

        await UntilAdvisedAsync(cluster, 2, "Give them more.");
        await cluster.RunAsync("cluster reassign --topic t --replicas 2,1 --execute");

        await UntilSafeAsync(cluster, 2);
        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task The_quorum_has_one_voter()
    {
        const string Voters = "controller.quorum.voters=";
        await using var cluster = new OperatedCluster(3, "default.replication.factor=3");
        var first = cluster.PropertiesOf(1).Single(one => one.StartsWith(Voters)).Split('@', ',')[1];
        await cluster.StartWithAsync(1, [.. cluster.PropertiesOf(1), $"{Voters}1@{first}"]);

        await UntilAdvisedAsync(cluster, 1, "Run three voters.");
        await cluster.RunAsync("cluster features --set kraft.version=1 --execute");
        cluster.Properties.AddRange(
            [$"controller.quorum.bootstrap.servers={first}", "controller.quorum.auto.join.enable=true"]);
        foreach (var id in (int[])[2, 3])
        {
            await cluster.StartWithAsync(id, cluster.PropertiesOf(id).Where(one => !one.StartsWith(Voters)));
        }

        await UntilSafeAsync(cluster, 1);
        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    [Fact]
    public async Task No_node_runs()
    {
        await using var cluster = new OperatedCluster(1);

        await UntilAdvisedAsync(cluster, 2, "Check that the nodes run");
        await cluster.StartAsync(1, 2);

        await UntilSafeAsync(cluster, 2);
        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    [Fact]
    public async Task The_user_may_not_describe_the_cluster()
    {
        await using var cluster = new OperatedCluster(
            1, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        await cluster.StartAsync(1);

        await UntilAdvisedAsync(cluster, 2, "Describe on the cluster, and Describe and DescribeConfigs on all topics");
        cluster.Properties.Add("super.users=User:ANONYMOUS");
        await cluster.RestartAsync(1);
        await cluster.StartAsync(2);
        await cluster.WriteAsync(1, 2);
        const string Allow = "acl add --allow-principal ANONYMOUS --execute --operation";
        await cluster.RunAsync($"{Allow} Describe --cluster --topic *");
        await cluster.RunAsync($"{Allow} DescribeConfigs --topic *");
        // The brokers have the same principal as the operator here.
        await cluster.RunAsync($"{Allow} ClusterAction --cluster");
        await cluster.UntilHealthyAsync();
        cluster.Properties.Remove("super.users=User:ANONYMOUS");
        await cluster.StopAsync(2);
        await cluster.RestartAsync(1);
        await cluster.StartAsync(2);

        await UntilSafeAsync(cluster, 2);
    }

    private static Task UntilAdvisedAsync(OperatedCluster cluster, int id, string advice) => cluster.UntilAsync(
        () => CheckAsync(cluster, id), checks => checks.Any(check => check.Advice?.Contains(advice) == true));

    private static Task UntilSafeAsync(OperatedCluster cluster, int id) => cluster.UntilAsync(
        () => CheckAsync(cluster, id), checks => checks.All(check => check.Status == HealthStatus.Ok));

    private static async Task<IReadOnlyList<HealthCheck>> CheckAsync(OperatedCluster cluster, int id) =>
        (await SafeToStopCommand.CheckAsync(cluster.Options, id, Wait.Timeout())).Checks;
}
