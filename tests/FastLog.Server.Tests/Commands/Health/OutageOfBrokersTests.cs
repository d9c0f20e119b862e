using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;
using FastLog.Storage;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>What the commands say of an outage, held against what the controller then does.</summary>
[Trait("Speed", "Slow")]
public sealed class OutageOfBrokersTests
{
    private const string Command = "'fastlog cluster elect --unclean --topic t:0 --execute'";

    [Fact]
    public Task A_replica_that_fell_behind_is_named_with_what_it_lacks() => WithClusterAsync(5, async cluster =>
    {
        await CreateAsync(cluster, [5, 4]);
        await WriteAsync(cluster, 10);
        await cluster.StopAsync(4);
        await WriteAsync(cluster, 5);
        await cluster.StopAsync(5);
        await cluster.StartAsync(4);

        await UntilSaidAsync(
            cluster,
            "t-0 waits for broker 5, which is down",
            $"Bring back broker 5. If you cannot, {Command} elects broker 4, whose log ends at offset 10, and loses "
            + "whatever was acknowledged from offset 10 on.");
        await ElectAsPlannedAsync(cluster, 4);
    });

    [Fact]
    public Task The_only_replica_is_damaged_until_an_operator_gives_it_up() => WithClusterAsync(1, async cluster =>
    {
        await CreateAsync(cluster, [1]);
        await WriteAsync(cluster, 3);
        string directory;
        await using (var admin = new AdminClient(OptionsOf(cluster)))
        {
            directory = Assert.Single(await admin.DescribeLogDirsAsync(1)).Path;
        }

        await cluster.StopAsync(1);
        Directory.Delete(Path.Combine(directory, "t-0"), recursive: true);
        await cluster.StartAsync(1);

        await UntilSaidAsync(
            cluster,
            "damaged or gone: t-0 on broker 1",
            "t-0 has no replica that is known to be complete; broker 1 is back, but its log is damaged or gone",
            $"{Command} elects broker 1 with what is left of its log, and loses the rest.");
        await ElectAsPlannedAsync(cluster, 1);
        await UntilSaidAsync(cluster, "0 of 1 partition has no leader");
    });

    [Fact]
    public Task A_missing_journal_is_named_until_an_operator_accepts_it() => WithClusterAsync(1, async cluster =>
    {
        await CreateAsync(cluster, [1]);
        await WriteAsync(cluster, 3);
        string directory;
        await using (var admin = new AdminClient(OptionsOf(cluster)))
        {
            directory = Assert.Single(await admin.DescribeLogDirsAsync(1)).Path;
        }

        await cluster.StopAsync(1);
        Directory.CreateDirectory(Path.Combine(directory, LogDirectory.JournalGuardName));
        File.Delete(Path.Combine(directory, LogDirectory.CleanShutdownFileName));
        File.Delete(Path.Combine(directory, "commit-journal"));
        await cluster.StartAsync(1);

        await UntilSaidAsync(cluster, "damaged or gone: t-0 on broker 1", Command);
        await ElectAsPlannedAsync(cluster, 1);
        await UntilSaidAsync(cluster, "0 of 1 partition has no leader");
        await WriteAsync(cluster, 1);
    });

    private static async Task WithClusterAsync(int count, Func<BrokerCluster, Task> test)
    {
        var cluster = new BrokerCluster(count, _ => ["min.insync.replicas=1"]);
        try
        {
            await cluster.InitializeAsync();
            await test(cluster);
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private static ClientOptions OptionsOf(BrokerCluster cluster) =>
        new() { BootstrapServers = cluster.BootstrapServers };

    private static async Task CreateAsync(BrokerCluster cluster, int[] replicas)
    {
        await using var admin = new AdminClient(OptionsOf(cluster));
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [replicas] });
        await cluster.AgreeAsync();
    }

    private static async Task WriteAsync(BrokerCluster cluster, int count)
    {
        await using var producer = new Producer(new() { BootstrapServers = cluster.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => producer.ProduceAsync("t", new ProducerRecord())));
    }

    private static async Task UntilSaidAsync(BrokerCluster cluster, params string[] sentences)
    {
        var said = "";
        await Wait.UntilAsync(async () =>
        {
            using var text = new StringWriter();
            (await ClusterHealthCommand.CheckAsync(OptionsOf(cluster), Wait.Timeout())).Write(isJson: false, text);
            said = text.ToString();
            return sentences.All(said.Contains);
        }).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.True(sentences.All(said.Contains), said);
    }

    private static async Task ElectAsPlannedAsync(BrokerCluster cluster, int leaderId)
    {
        await cluster.AgreeAsync();
        await using var admin = new AdminClient(OptionsOf(cluster));
        var layout = await ClusterLayout.ReadAsync(admin, Wait.Timeout());
        Assert.Empty(Assert.Single(layout.Partitions).Metadata.Isr);
        Assert.Single(layout.Placed());
        var plan = LeaderElection.Plan(LeaderElectionType.Unclean, layout.Partitions)
            .With(await Outages.ReadAsync(admin, layout.Partitions, Wait.Timeout()));

        var done = await plan.ExecuteAsync(admin, Wait.Timeout());

        Assert.Equal(leaderId, Assert.Single(plan.Partitions).NewLeader);
        Assert.Null(Assert.Single(done.Partitions).Error);
        await Wait.UntilAsync(() => cluster[leaderId].Image.FindPartition("t", 0)!.Leader == leaderId);
    }
}
