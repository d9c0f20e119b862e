using FastLog.Cluster.Health;
using FastLog.Hosting;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Health;

[Trait("Speed", "Slow")]
public sealed class SigningKeysTests
{
    [Fact]
    public async Task A_node_without_keys_stops_a_rolling_restart_and_one_with_old_keys_only_warns()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var keys = $"{scratch.Path}/keys.json";
        await using var host = await NodeHost.StartAsync($"{scratch.Path}/data",
        [
            "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=OAUTHBEARER",
            $"sasl.oauthbearer.jwks.endpoint.url=file://{keys}",
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=50",
            "sasl.oauthbearer.jwks.endpoint.refresh.ms=50",
            ScratchDirectory.SmallJournal,
        ]);

        Assert.Equal(3, (await FailuresAsync()).Count(check => check.Reason.Contains(keys, StringComparison.Ordinal)));
        Assert.False(Report().IsInSync());
        Assert.False(Report().IsServing());

        await File.WriteAllTextAsync(keys, new SigningKey("late").KeySet);
        await Wait.UntilAsync(() => Report().IsInSync());
        Assert.Empty(await FailuresAsync());

        await File.WriteAllTextAsync($"{keys}.new", """{"keys":[]}""");
        File.Move($"{keys}.new", keys, overwrite: true);
        await Wait.UntilAsync(() => Report().Checks.Any(IsStale));
        var cluster = await ClusterHealthCommand.CheckAsync(
            new() { BootstrapServers = host.BootstrapServers }, default);
        Assert.Contains(cluster.Checks, IsStale);
        Assert.True(Report().IsServing());

        static bool IsStale(HealthCheck check) => check is { Name: "stale-keys", Status: HealthStatus.Warning };

        HealthReport Report() => HealthReport.Of(NodeFacts.Read(host.Server.Node));

        // Those of the node's own health, of 'cluster health' and of 'doctor'.
        async Task<IEnumerable<HealthCheck>> FailuresAsync()
        {
            var all = await ClusterHealthCommand.CheckAsync(
                new() { BootstrapServers = host.BootstrapServers }, default);
            return Report().Checks.Concat(all.Checks).Concat(await IssuerChecks.OfAsync(host.Config, default))
                .Where(check => check is { Name: "signing-keys", Status: HealthStatus.Failed });
        }
    }
}
