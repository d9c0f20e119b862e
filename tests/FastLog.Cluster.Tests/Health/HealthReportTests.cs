using FastLog.Cluster.Health;
using FastLog.Cluster.Tests.Node;
using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Health;

public sealed class HealthReportTests
{
    private const long GiB = 1L << 30;

    private static readonly BrokerImage Broker =
        new() { Id = 1, Epoch = 1, IncarnationId = Guid.Empty, EndPoints = [], IsFenced = false };

    private static readonly NodeFacts Well =
        new(1, 2, [new("/a", true, 100 * GiB, 50 * GiB)], new(10, 100)) { IsBroker = true, Registration = Broker };

    private static readonly Dictionary<string, NodeFacts> ByReason = new()
    {
        ["no active controller is known"] = Well with { ControllerId = -1 },
        ["the broker is not registered"] = Well with { Registration = null },
        ["the controller counts this broker as down"] =
            Well with { Registration = Broker with { IsFenced = true } },
        ["these partitions have no leader: t-0, t-1, t-2, t-3, t-4 and 2 more"] =
            Well with { Leaderless = [.. Enumerable.Range(0, 7).Select(index => new TopicPartition("t", index))] },
        ["these replicas are out of sync: t-0"] = Well with { OutOfSync = [new("t", 0)] },
        ["these replicas are damaged or gone: t-0"] =
            Well with { Troubled = [new(new("t", 0), default) { IsDamaged = true }] },
        ["these replicas refuse a leader that lacks committed records: t-0"] =
            Well with { Troubled = [new(new("t", 0), default) { RefusesLeader = true }] },
        ["/a has 1,024 of 20,480 MiB free (5%)"] = Well with { Directories = [new("/a", true, 20 * GiB, GiB)] },
        ["/a has 0 of 1,024 MiB free (0%)"] = Well with { Directories = [new("/a", true, GiB, 0)] },
        ["95 of 100 file descriptors are open"] = Well with { Descriptors = new(95, 100) },
    };

    [Theory]
    [InlineData("no active controller is known", HealthStatus.Failed, false)]
    [InlineData("the broker is not registered", HealthStatus.Failed, false)]
    [InlineData("the controller counts this broker as down", HealthStatus.Failed, false)]
    [InlineData("these partitions have no leader: t-0, t-1, t-2, t-3, t-4 and 2 more", HealthStatus.Failed, false)]
    [InlineData("these replicas are out of sync: t-0", HealthStatus.Warning, true)]
    [InlineData("these replicas are damaged or gone: t-0", HealthStatus.Warning, true)]
    [InlineData("these replicas refuse a leader that lacks committed records: t-0", HealthStatus.Warning, true)]
    [InlineData("/a has 1,024 of 20,480 MiB free (5%)", HealthStatus.Warning, true)]
    [InlineData("/a has 0 of 1,024 MiB free (0%)", HealthStatus.Failed, true)]
    [InlineData("95 of 100 file descriptors are open", HealthStatus.Warning, true)]
    public void Each_trouble_has_its_reason(string reason, HealthStatus status, bool isReady)
    {
        var report = HealthReport.Of(ByReason[reason]);

        Assert.Equal((status, isReady), (report.Status, report.Ready));
        Assert.Equal(reason, Assert.Single(report.Checks, check => check.Advice is not null).Reason);
    }

    [Theory]
    [InlineData("the controller counts this broker as down", false)]
    [InlineData("these replicas are out of sync: t-0", false)]
    [InlineData("/a has 1,024 of 20,480 MiB free (5%)", true)]
    public void A_node_is_in_sync_when_it_is_ready_and_no_replica_lags(string reason, bool isInSync) =>
        Assert.Equal(isInSync, HealthReport.Of(ByReason[reason]).IsInSync());

    [Theory]
    [InlineData("no active controller is known", true, true)]
    [InlineData("these partitions have no leader: t-0, t-1, t-2, t-3, t-4 and 2 more", true, true)]
    [InlineData("these replicas are out of sync: t-0", true, false)]
    [InlineData("the controller counts this broker as down", false, true)]
    public void Faults_of_other_nodes_leave_a_node_serving(string reason, bool isServing, bool isCaughtUp)
    {
        var report = HealthReport.Of(ByReason[reason]);

        Assert.Equal((isServing, isCaughtUp), (report.IsServing(), report.IsCaughtUp()));
    }

    [Fact]
    public void A_node_without_a_controller_stays_ready_but_does_not_claim_to_be_in_sync()
    {
        var report = HealthReport.Of(Well with { ControllerSilenceMs = 30_000, MissedVoters = [2, 3] });

        var reasons = report.Checks.ToDictionary(check => check.Name, check => check.Reason);
        Assert.Equal((HealthStatus.Failed, true, false), (report.Status, report.Ready, report.IsInSync()));
        Assert.Equal("controller 2 does not answer, and these controllers send no heartbeats: 2, 3", reasons["quorum"]);
        Assert.Equal("as last heard 30 s ago, every partition on this broker has a leader", reasons["leaders"]);
    }

    [Fact]
    public void A_controller_needs_no_registration_as_a_broker() =>
        Assert.Equal(HealthStatus.Ok, HealthReport.Of(Well with { IsBroker = false, Registration = null }).Status);

    [Fact]
    public async Task A_node_whose_disk_fails_is_not_ready_and_says_what_is_lost()
    {
        var files = new SimulatedFileSystem(seed: 7);
        var test = await new TestNode(files, "/a", "/b").Start();
        await test.Create("t", 2);
        Assert.True(await test.Produce("t", 0) && await test.Produce("t", 1));
        Assert.True(HealthReport.Of(NodeFacts.Read(test.Node)).Ready);

        files.Fault = (call, path) => call == "fdatasync" && path.StartsWith("/b", StringComparison.Ordinal)
            ? DiskException.InputOutputError
            : 0;
        Assert.NotEqual(await test.Produce("t", 0), await test.Produce("t", 1));
        await Wait.UntilAsync(() => NodeFacts.Read(test.Node).Leaderless.Count == 1);

        var report = HealthReport.Of(NodeFacts.Read(test.Node));
        Assert.False(report.Ready);
        Assert.Contains(report.Checks, check => check.Reason == "these log directories are offline: /b");
        await test.Stop();
    }
}
