using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Advice;

/// <summary>Two of three voters are gone, and the operator does what health and <c>safe-to-stop</c> say.</summary>
[Trait("Speed", "Slow")]
public sealed class LostMajorityTests
{
    private const string Cause = "nodes 2 and 3 do not answer, so the controllers have no majority";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_of_three_voters_are_down(bool hasSeparateControllers)
    {
        await using var cluster = new OperatedCluster(3, "controlled.shutdown.enable=false");
        await Task.WhenAll(StartVoterAsync(1), StartVoterAsync(2), StartVoterAsync(3), cluster.StartAsync(4));
        var options = new ClientOptions { BootstrapServers = $"{cluster[4].Server.EndPoints[0].EndPoint}" };
        await using var admin = new AdminClient(options);
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[4]] });
        await Wait.UntilAsync(() => NodeContact.Of(cluster.NodeOf(4)).HeardIds.Count == 3);

        await cluster.StopAsync(2, 3);

        await cluster.UntilAsync(HealthAsync, checks => IsNamed(checks[0])
            && checks.Skip(1).All(check => check.CausedBy == "quorum" || check.Status == HealthStatus.Ok)
            && checks.Any(check => check.Name == "metadata"));
        await cluster.UntilAsync(
            async () => (await SafeToStopCommand.CheckAsync(options, 4, Wait.Timeout())).Checks,
            checks => checks is [var only] && IsNamed(only));

        await Task.WhenAll(StartVoterAsync(2), StartVoterAsync(3));
        await cluster.UntilAsync(HealthAsync, checks => checks.All(OperatedCluster.Passes));

        async Task<IReadOnlyList<HealthCheck>> HealthAsync() =>
            (await ClusterHealthCommand.CheckAsync(options, Wait.Timeout())).Checks;

        Task StartVoterAsync(int id)
        {
            var properties = cluster.PropertiesOf(id).ToList();
            var listener = properties.Single(one => one.StartsWith("listeners=")).Split(',')[1];
            string[] role = hasSeparateControllers ? ["process.roles=controller", $"listeners={listener}"] : [];
            return cluster.StartWithAsync(id, [.. properties, .. role]);
        }
    }

    private static bool IsNamed(HealthCheck check) => check.Status == HealthStatus.Failed
        && check.Reason.StartsWith(Cause, StringComparison.Ordinal)
        && check.Advice!.StartsWith("Start nodes 2 and 3.", StringComparison.Ordinal);
}
