using FastLog.Client;
using FastLog.Cluster.Balancing;
using FastLog.Hosting.Balancing;

namespace FastLog.Hosting.Tests;

[Trait("Speed", "Slow")]
public sealed class ClusterSurveyTests
{
    [Fact]
    public async Task Traffic_is_the_average_between_reports_of_one_run_of_the_leader()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var host = await NodeHost.StartAsync(scratch.Path, []);
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = host.BootstrapServers });
        await admin.CreateTopicAsync(new NewTopic("t", 1, 1));
        var survey = new ClusterSurvey();

        Assert.Equal((777, 0), Report(atMs: 0, writtenBytes: 50_000));
        Assert.Equal((777, 1000), Report(atMs: 10_000, writtenBytes: 60_000));
        Assert.Equal((777, 2000), Report(atMs: 20_000, writtenBytes: 90_000));
        // The broker has restarted; then it follows for a while, and what it appends meanwhile is catching up.
        Assert.Equal((777, 2000), Report(atMs: 30_000, writtenBytes: 5));
        Assert.Equal((777, 2000), Report(atMs: 40_000, writtenBytes: -1));
        Assert.Equal((777, 2000), Report(atMs: 50_000, writtenBytes: 9_000_000));

        (long, double) Report(long atMs, long writtenBytes)
        {
            var reports = new Dictionary<int, LoadReport>
            {
                [1] = new(atMs, [new DiskLoad(1000, 100, [new(new("t", 0), 777, writtenBytes)])]),
            };
            var seen = Assert.Single(survey.Read(host.Server.Image, reports, host.Config.Balance).Partitions);
            return (seen.SizeInBytes, seen.BytesPerSecond);
        }
    }
}
