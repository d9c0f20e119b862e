using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;

namespace FastLog.Interop.Replicas;

/// <summary>Nodes of a cluster of three are down, and do not all come back as they were.</summary>
public sealed class OutageTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private const int RecordsCount = 10;

    // The commit journal keeps a second copy of small batches, from which a start would mend the log.
    private const int UnjournaledBytes = 150_000;

    [Theory]
    [InlineData("killed")]
    [InlineData("stopped")]
    public async Task A_damaged_replica_costs_no_record_and_is_filled_again(string ending)
    {
        var cluster = await TakeAsync();
        var damaged = cluster.Node(3);
        var damages = new Dictionary<string, Action<FileInfo>>
        {
            [$"{ending}-flipped"] = file => FileDamage.Flip(file.FullName, file.Length * 55 / 100),
            [$"{ending}-short"] = file => FileDamage.Shorten(file.FullName, file.Length * 55 / 100),
            [$"{ending}-lost"] = file => file.Directory!.Delete(recursive: true),
        };
        var written = new Dictionary<string, string[]>();
        foreach (var topic in damages.Keys)
        {
            await cluster.CreateTopicOnAsync(topic, [3, 1, 2]);
            written[topic] = await cluster.WriteAsync(topic, RecordsCount, UnjournaledBytes);
        }

        await (ending == "killed"
            ? cluster.KillAllAsync()
            : Task.WhenAll(cluster.Nodes.Select(node => node.TerminateAsync())));
        foreach (var (topic, damage) in damages)
        {
            damage(damaged.Segment(topic));
        }

        await cluster.StartStoppedAsync();

        foreach (var (topic, keys) in written)
        {
            await cluster.UntilServedAsync(topic, keys);

            // A broker meets a flipped byte in a log that it closed well only when it reads there.
            await cluster.UntilLedByAsync(topic, damaged);
            await cluster.UntilServedAsync(topic, keys);
            await cluster.UntilStoredEverywhereAsync(topic, keys);
        }
    }

    [Fact]
    public async Task Two_of_three_nodes_serve_everything_after_an_outage_of_all()
    {
        var cluster = await TakeAsync();
        var written = new Dictionary<string, string[]>();
        foreach (var replicas in new int[][] { [1, 2, 3], [2, 3, 1], [3, 1, 2] })
        {
            var topic = $"led-by-{replicas[0]}";
            await cluster.CreateTopicOnAsync(topic, replicas);
            written[topic] = await cluster.WriteAsync(topic, RecordsCount);
        }

        await cluster.KillAllAsync();
        await Task.WhenAll(cluster.Node(1).StartAsync(), cluster.Node(2).StartAsync());

        await using var producer = cluster.OpenProducer();
        foreach (var (topic, keys) in written)
        {
            await cluster.UntilServedAsync(topic, keys);
            Assert.Equal(RecordsCount, await producer.WriteAsync(topic, "after", "the outage"));
        }
    }

    [Fact]
    public async Task A_replica_that_was_moved_away_while_its_broker_was_down_is_deleted()
    {
        const string Topic = "moved";
        var cluster = await TakeAsync();
        var absent = cluster.Node(3);
        await cluster.CreateTopicOnAsync(Topic, [1, 2, 3]);
        await cluster.WriteAsync(Topic, RecordsCount);

        await absent.TerminateAsync();
        await cluster.ReassignAsync(Topic, 1, 2);
        await absent.StartAsync();

        await cluster.UntilAsync("the folder is deleted", () =>
        {
            var left = Directory.GetDirectories(absent.DataPath, $"{Topic}-0*");
            Assert.DoesNotContain(left, folder => folder.EndsWith("-stray", StringComparison.Ordinal));
            return Task.FromResult(left.Length == 0);
        });
    }

    private Task<ServerCluster> TakeAsync() => shared.TakeAsync(() =>
        ServerCluster.StartCombinedAsync(3, "min.insync.replicas=2", "log.segment.delete.delay.ms=0"));
}
