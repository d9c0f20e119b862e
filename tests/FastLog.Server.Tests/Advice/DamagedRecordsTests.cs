using FastLog.Client;
using FastLog.Records;
using FastLog.Testing.Disk;
using static FastLog.Server.Tests.Advice.OperatedCluster;

namespace FastLog.Server.Tests.Advice;

/// <summary>Records are damaged, and the operator does what health says.</summary>
[Trait("Speed", "Slow")]
public sealed class DamagedRecordsTests
{
    private const string Folder = "/data/t-0";
    private const string Registry = "schema.registry.listeners=http://127.0.0.1:0";

    // For damage right after a write: a broker would still have those records in memory, and read them there.
    private const string ReadsFiles = "log.append.buffer.bytes=0";

    [Theory]
    [InlineData("Restore the segment from a backup", RecordsCount)]
    [InlineData("'fastlog cluster skip-damage", RecordsCount - 1)]
    public async Task No_whole_copy_is_left(string advice, int recordsCount)
    {
        await using var cluster = new OperatedCluster(1, ReadsFiles);
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        var backup = cluster.DiskOf(1).ReadAll($"{Folder}/{FirstSegment}");
        cluster.Damage(1, Folder);
        await cluster.RunAsync("cluster verify", exitCode: 1);

        await cluster.UntilAdvisedAsync("lost-records", advice);
        await cluster.UntilLoggedAsync(advice);
        await (recordsCount == RecordsCount
            ? cluster.RestartAsync(1, disk => disk.WriteAll($"{Folder}/{FirstSegment}", backup))
            : cluster.RunAsync("cluster skip-damage --execute"));

        await cluster.UntilHealthyAsync(recordsCount);
    }

    [Theory]
    [InlineData("__consumer_offsets")]
    [InlineData("__transaction_state")]
    [InlineData("__share_group_state")]
    [InlineData("_schemas")]
    public async Task A_coordinator_cannot_load_until_the_damage_is_skipped(string topic)
    {
        await using var cluster = new OperatedCluster(1, Registry);
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await cluster.UseAsync(topic, 1);
        await cluster.UseAsync(topic, 2);
        var folder = cluster.FolderOf(topic);
        await cluster.RestartAsync(1, _ => cluster.Damage(1, folder));

        await cluster.UntilAdvisedAsync(1, "coordinators", "lost-records");
        await cluster.UntilAdvisedAsync("coordinators", "lost-records");
        await cluster.UntilAdvisedAsync("lost-records", "'fastlog cluster skip-damage --execute'");
        await cluster.RunAsync("cluster skip-damage --execute");

        await cluster.UntilHealthyAsync();
        await cluster.UseAsync(topic, 3);
    }

    [Fact]
    public async Task A_coordinator_waits_for_the_copy_of_a_broker_that_is_down()
    {
        await using var cluster = new OperatedCluster(1, "offsets.topic.replication.factor=2");
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(1);
        await cluster.UseAsync("__consumer_offsets", 1);
        await cluster.UseAsync("__consumer_offsets", 2);
        await cluster.StopAsync(2);
        var folder = cluster.FolderOf("__consumer_offsets");
        await cluster.RestartAsync(1, _ => cluster.Damage(1, folder));

        await cluster.UntilAdvisedAsync("coordinators", "damaged-records");
        await cluster.UntilAdvisedAsync("damaged-records", "Start the brokers");
        await cluster.StartAsync(2);

        await cluster.UntilHealthyAsync();
        await cluster.UseAsync("__consumer_offsets", 3);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Two_replicas_differ(int wrong)
    {
        await using var cluster = new OperatedCluster(1, ReadsFiles);
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(1, 2);
        var path = $"{Folder}/{FirstSegment}";
        var sound = cluster.DiskOf(wrong).ReadAll(path);
        byte[] bytes = [.. sound];
        bytes[100]++;
        RecordBatchHeader.RecomputeCrc(bytes.AsSpan(0, bytes.Length / RecordsCount));
        cluster.DiskOf(wrong).WriteAll(path, bytes);
        await Wait.UntilAsync(() => cluster.NodeOf(2).Replicas.FindReadable("t", 0)?.HighWatermark == RecordsCount);
        await cluster.RunAsync("cluster verify", exitCode: 3);

        await cluster.UntilAdvisedAsync("differing-replicas", "move the partition's folder away, and start it");
        await cluster.RestartAsync(wrong, disk => disk.Lose(Folder));
        await Wait.UntilAsync(() => cluster.NodeOf(wrong).Replicas.FindReadable("t", 0)?.HighWatermark == RecordsCount);
        await cluster.RunAsync("cluster verify");

        await cluster.UntilHealthyAsync();
        Assert.Equal(sound, cluster.DiskOf(wrong).ReadAll(path));
    }

    [Fact]
    public async Task The_topic_of_schemas_is_not_compacted()
    {
        await using var cluster = new OperatedCluster(1, Registry);
        await cluster.StartAsync(1);
        await cluster.RunAsync("topic create _schemas --config cleanup.policy=delete");

        Assert.Contains("set its cleanup.policy to compact", await cluster.RegisterAsync(1));
        await cluster.RunAsync("topic alter _schemas --config cleanup.policy=compact");

        await cluster.UseAsync("_schemas", 1);
        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_log_cannot_be_compacted(bool hasBackup)
    {
        await using var cluster = new OperatedCluster(1, "log.cleaner.backoff.ms=50");
        await cluster.StartAsync(1);
        await cluster.RunAsync("topic create t --config segment.bytes=1048576");
        await using var producer = new Producer(new() { BootstrapServers = cluster.Servers });
        for (var i = 0; i < 4; i++)
        {
            await producer.ProduceAsync("t", new ProducerRecord { Key = new byte[1], Value = new byte[600_000] });
        }

        var backup = cluster.DiskOf(1).ReadAll($"{Folder}/{FirstSegment}");
        await cluster.RestartAsync(1);
        cluster.Damage(1, Folder);
        await cluster.RunAsync("topic alter t --config cleanup.policy=compact");

        await cluster.UntilLoggedAsync("t-0 cannot be compacted, so the cleaner skips it until it is repaired");
        await cluster.RunAsync("cluster verify", exitCode: 1);
        await cluster.UntilAdvisedAsync("lost-records", "skip-damage");
        await (hasBackup
            ? cluster.RestartAsync(1, disk => disk.WriteAll($"{Folder}/{FirstSegment}", backup))
            : cluster.RunAsync("cluster skip-damage --execute"));

        // One record stays in the compacted segments, and one in the active segment.
        await cluster.UntilLoggedAsync("Compacted t-0");
        await cluster.UntilHealthyAsync(recordsCount: 2);
    }
}
