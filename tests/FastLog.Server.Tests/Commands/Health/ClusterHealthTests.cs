using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Health;

[Trait("Speed", "Slow")]
public sealed class ClusterHealthTests : IAsyncLifetime
{
    private readonly BrokerCluster _cluster = new(3, _ => []);

    private ClientOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public ValueTask InitializeAsync() => _cluster.InitializeAsync();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_stopped_broker_is_named_with_its_partitions_until_it_is_back()
    {
        await using var admin = new AdminClient(Options);
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[3]] });
        await admin.CreateTopicAsync(new NewTopic("u") { Replicas = [[1, 3]] });

        await _cluster.StopAsync(3);
        CheckReport? seen = null;
        await UntilAsync(checks => Has(checks, HealthStatus.Warning, "node 3 is down, so only 2 of 3 brokers")
            && Has(checks, HealthStatus.Failed, "1 of 2 partitions have no leader: t-0")
            && Has(checks, HealthStatus.Warning, "u-0")
            && checks.Where(check => check is { Status: > HealthStatus.Ok, CausedBy: null, Name: not "disk-space" })
                .Where(check => check.Name != "capacity")
                .Select(check => check.Name).SequenceEqual(["brokers"])
            && (seen = CheckReport.Of(checks)).Status == HealthStatus.Failed);
        var shown = new StringWriter();
        seen!.Write(isJson: false, shown);
        Assert.Matches(@"^failed +brokers +node 3 is down.*\n +Start node 3.*\n( .*\n)* +offline +- 1 of", $"{shown}");
        Assert.Contains("\"causedBy\": \"brokers\"", CommandOutput.ToJson(seen), StringComparison.Ordinal);

        await _cluster.StartAsync(3);
        // How full the disk and the cores are under the tests is not theirs to judge.
        await UntilAsync(checks =>
            checks.All(check => check.Status == HealthStatus.Ok || check.Name is "disk-space" or "capacity"));
    }

    [Fact]
    public async Task The_events_of_a_controller_outlive_it()
    {
        await using var admin = new AdminClient(Options);
        var first = _cluster.ActiveId;
        var other = (first % 3) + 1;
        await Wait.UntilAsync(async () => (await admin.ListClusterEventsAsync(other)).Any(IsElectionOfFirst));

        await _cluster.StopAsync(first);

        await Wait.UntilAsync(async () => await RecentEvents.ReadAsync(admin, CancellationToken.None) is var events
            && events.Any(IsElectionOfFirst)
            && events.Last(one => one.Kind == "controller-elected").NodeId != first);

        bool IsElectionOfFirst(ClusterEvent one) => one.Kind == "controller-elected" && one.NodeId == first;
    }

    private static bool Has(IReadOnlyList<HealthCheck> checks, HealthStatus status, string reason) =>
        checks.Any(check => check.Status == status && check.Reason.Contains(reason, StringComparison.Ordinal));

    private Task UntilAsync(Func<IReadOnlyList<HealthCheck>, bool> isSo) => Wait.UntilAsync(async () =>
        isSo((await ClusterHealthCommand.CheckAsync(Options, CancellationToken.None)).Checks));
}
