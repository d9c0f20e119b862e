using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Repair;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>Three nodes whose files turn syncs off lose power. "t" had six committed records.</summary>
[Trait("Speed", "Slow")]
public sealed class UnsyncedOutageTests : IAsyncLifetime
{
    private const int RecordsCount = 6;

    private static readonly int[] All = [1, 2, 3];

    private readonly BrokerCluster _cluster = new(
        3, _ => ["log.flush.interval.messages=1000000", "replica.high.watermark.checkpoint.interval.ms=500"]);

    private ClientOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public ValueTask InitializeAsync() => _cluster.InitializeAsync();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Two_short_replicas_wait_for_the_third_and_nothing_is_lost()
    {
        await CutPowerAsync(1, 2, RecordsCount);
        await StartAsync(1, 2);
        await UntilSaidAsync("t-0 waits for broker 3, which is down", "Bring back broker 3.");

        await StartAsync(3);

        await AssertHealthyAsync(nextOffset: RecordsCount);
    }

    [Fact]
    public async Task A_replica_that_returns_after_the_loss_was_accepted_rejoins_by_itself()
    {
        await CutPowerAsync(1, 2, 4);
        await StartAsync(1, 2);
        await UntilSaidAsync("elects broker 2, whose log ends at offset 2, and loses at least offsets 2 to 5");
        await using var admin = new AdminClient(Options);
        var layout = await ClusterLayout.ReadAsync(admin, Wait.Timeout());
        await LeaderElection.Plan(LeaderElectionType.Unclean, layout.Partitions).ExecuteAsync(admin, Wait.Timeout());
        Assert.Equal(2, await WriteAsync());

        await StartAsync(3);

        await AssertHealthyAsync(nextOffset: 3);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(1, 4)]
    [InlineData(1, 2, 4)]
    public async Task The_longest_log_goes_on_and_health_names_the_loss_until_it_is_accepted(params int[] keptCounts)
    {
        await CutPowerAsync(keptCounts);
        await StartAsync(All);
        Assert.Equal(4, await WriteAsync());
        await UntilSaidAsync("lost-records", "t-0 offsets 4 to 5", "skip-damage");

        await using var admin = new AdminClient(Options);
        var led = new[] { new TopicAndPartition("t", 0) }.ToLookup(_ => keptCounts.Length);
        var outcome = await SkipDamageCommand.SkipAsync(admin, led, executes: true, Wait.Timeout());

        Assert.Null(Assert.Single(outcome.Ranges).Error);
        await AssertHealthyAsync(nextOffset: 5);
    }

    // The files of an idle node are what a crash would leave of it.
    private static void CopyFiles(string source, string target)
    {
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) is not (".lock" or ".tmp")))
        {
            var copy = Path.Combine(target, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    // Broker n has a replica, and keeps the nth number of records.
    private async Task CutPowerAsync(params int[] keptCounts)
    {
        await using var admin = new AdminClient(Options);
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [All[..keptCounts.Length]] });
        await _cluster.AgreeAsync();
        for (var count = 0; count < RecordsCount; count++)
        {
            await WriteAsync();
        }

        var described = await Task.WhenAll(All.Select(async id => Assert.Single(await admin.DescribeLogDirsAsync(id))));
        var paths = Array.ConvertAll(described, directory => directory.Path);
        await Wait.UntilAsync(() => paths.Take(keptCounts.Length)
            .Select(path => Path.Combine(path, "replication-offset-checkpoint"))
            .All(file => File.Exists(file) && File.ReadLines(file).Contains($"t 0 {RecordsCount}")));
        Array.ForEach(paths, path => CopyFiles(path, path + "-crashed"));
        await Task.WhenAll(All.Select(_cluster.StopAsync));
        foreach (var path in paths)
        {
            Directory.Delete(path, recursive: true);
            Directory.Move(path + "-crashed", path);
        }

        foreach (var (path, keptCount) in paths.Zip(keptCounts))
        {
            using var segment = File.OpenWrite(Directory.GetFiles(Path.Combine(path, "t-0"), "*.log").Single());
            segment.SetLength(segment.Length / RecordsCount * keptCount);
        }
    }

    private Task StartAsync(params int[] ids) => Task.WhenAll(ids.Select(_cluster.StartAsync));

    private async Task<long> WriteAsync()
    {
        await using var producer = new Producer(new() { BootstrapServers = _cluster.BootstrapServers });
        return (await producer.ProduceAsync("t", new ProducerRecord())).Offset;
    }

    private async Task AssertHealthyAsync(long nextOffset)
    {
        await _cluster.AgreeAsync();
        await UntilSaidAsync("0 of 1 partition has no leader", "0 of 1 partition has a replica that is out of sync");
        Assert.DoesNotMatch("lost-records|refusing-replicas|damaged", await HealthAsync());
        Assert.Equal(nextOffset, await WriteAsync());
    }

    private async Task<string> HealthAsync()
    {
        using var text = new StringWriter();
        (await ClusterHealthCommand.CheckAsync(Options, Wait.Timeout())).Write(isJson: false, text);
        return text.ToString();
    }

    private async Task UntilSaidAsync(params string[] sentences)
    {
        var said = "";
        await Wait.UntilAsync(async () => sentences.All((said = await HealthAsync()).Contains))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.True(sentences.All(said.Contains), said);
    }
}
