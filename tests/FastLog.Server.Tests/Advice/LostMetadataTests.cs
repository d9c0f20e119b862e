using FastLog.Cluster.Recovery;
using FastLog.Testing.Disk;
using static FastLog.Server.Tests.Advice.OperatedCluster;

namespace FastLog.Server.Tests.Advice;

/// <summary>Controllers of a cluster lose metadata, and the operator does what the nodes say.</summary>
[Trait("Speed", "Slow")]
public sealed class LostMetadataTests
{
    [Theory]
    [InlineData("copy the longest __cluster_metadata-0 of any node to each controller", RecordsCount)]
    [InlineData($"remove {MetadataFolder} to accept the loss", 0)]
    public async Task The_controller_comes_back_from_an_older_copy(string advice, int recordsCount)
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1, 2);
        await cluster.StopAsync(2);
        await cluster.RestartAsync(1);
        var older = cluster.DiskOf(1).Copy("/data", isSyncedOnly: false);
        await cluster.StartAsync(2);
        await cluster.WriteAsync(2);
        await cluster.StopAsync(2);
        await cluster.RestartAsync(1, disk => disk.PutBack("/data", older));

        await cluster.AssertRefusesAsync(2, advice);
        if (recordsCount > 0)
        {
            await cluster.RestartAsync(1, disk =>
            {
                disk.PutBack(MetadataFolder, cluster.DiskOf(2));
                disk.Lose("/data/fastlog-quorum-promises");
            });
        }
        else
        {
            cluster.DiskOf(2).Lose(MetadataFolder);
        }

        await cluster.StartAsync(2);
        await cluster.UntilHealthyAsync(recordsCount);
        Assert.Single(cluster.DiskOf(2).ListDirectories("/data"), name => name.StartsWith("t-0"));
    }

    [Fact]
    public async Task The_only_controller_takes_the_copy_of_a_broker()
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(2, 1);
        var (config, disk) = (cluster[1].Config, cluster.DiskOf(1));
        await cluster.StopAsync(2);
        await cluster.StopAsync(1);
        cluster.Damage(1, MetadataFolder);

        await cluster.AssertRefusesAsync(1, "'fastlog storage recover-metadata'");
        var plan = await MetadataRecovery.RunAsync(config, disk, TimeProvider.System, executes: false);
        Assert.Contains(plan.Notes, note => note.Contains("put the longest __cluster_metadata-0 in place"));
        disk.PutBack(MetadataFolder, cluster.DiskOf(2));
        await MetadataRecovery.RunAsync(config, disk, TimeProvider.System, executes: true);

        await cluster.StartAsync(1, 2);
        await cluster.UntilHealthyAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_broker_keeps_the_records_of_a_topic_that_rebuilt_metadata_lacks(bool isRunning)
    {
        await using var cluster = new OperatedCluster(1, "controlled.shutdown.enable=false");
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(2);
        var (config, disk) = (cluster[1].Config, cluster.DiskOf(1));
        await cluster.StopAsync(isRunning ? [1] : [1, 2]);
        disk.Lose(MetadataFolder);

        var done = await MetadataRecovery.RunAsync(config, disk, TimeProvider.System, executes: true);
        Assert.Contains(done.Notes, note => note.StartsWith("if there are other brokers"));
        await cluster.StartAsync(1);
        if (isRunning)
        {
            Assert.Contains("Start this node again", await cluster[2].Failed.WaitAsync(Wait.Limit));
        }

        await cluster.RestartAsync(2);

        await cluster.UntilHealthyAsync(recordsCount: 0);
        var kept = Assert.Single(cluster.DiskOf(2).ListDirectories("/data"), name => name.StartsWith("t-0"));
        Assert.EndsWith("-stray", kept);
    }

    [Fact]
    public async Task The_active_controller_finds_its_log_damaged()
    {
        await using var cluster = new OperatedCluster(3);
        await cluster.StartAsync(1, 2, 3);
        await cluster.WriteAsync(1, 2, 3);
        var leader = Enumerable.Range(1, 3).Single(id => cluster.NodeOf(id).Controller.IsActive);
        cluster.DiskOf(leader).FlipBit($"{MetadataFolder}/{FirstSegment}", Records.RecordBatchHeader.MagicOffset, 6);

        await cluster.StartAsync(4);
        Assert.Contains("Start this node again", await cluster[leader].Failed.WaitAsync(Wait.Limit));
        await cluster.RestartAsync(leader);

        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task A_controller_that_lacks_records_is_started_alone()
    {
        await using var cluster = new OperatedCluster(2);
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(1, 2);
        var (config, disk) = (cluster[1].Config, cluster.DiskOf(1));
        await cluster.StopAsync(1, 2);
        disk.Lose(MetadataFolder);
        await (await FastLog.Cluster.ClusterNode.OpenAsync(config, disk, cluster.Log, TimeProvider.System)).StopAsync();

        var refusal = await Assert.ThrowsAnyAsync<IOException>(() => cluster.StartWithAsync(1, []));
        Assert.Contains("name them in controller.quorum.voters again", refusal.Message);

        await cluster.StartAsync(1, 2);
        await cluster.UntilHealthyAsync();
    }
}
