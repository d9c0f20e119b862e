using FastLog.Metadata.Images;

namespace FastLog.Cluster.Tests.Node;

/// <summary>What a node remembers of committed records that it had not synced when the power failed.</summary>
public sealed class LostEndTests
{
    [Fact]
    public async Task A_start_that_ends_before_the_controller_was_told_does_not_forget_the_loss()
    {
        var files = new SimulatedFileSystem(seed: 1);
        var test = await new TestNode(files).Start();
        await test.Create("t", 1, new KeyValuePair<string, string?>("flush.messages", "1000"));
        Assert.True(await test.Produce("t"));
        await test.Restart();
        Assert.True(await test.Produce("t"));
        test.Node.LogDirectories[0].CheckpointHighWatermarks([new(new("t", 0), 2)]);
        var left = files.Copy("/data", isSyncedOnly: true);
        await test.Stop();

        var config = TestNode.ConfigOf("log.dirs=/data", "log.flush.journal.bytes=1048576");
        await using (var node = await ClusterNode.OpenAsync(config, left, test.Loggers, new ManualClock()))
        {
            await node.JoinAsync();
        }

        test = await new TestNode(left).Start();
        Wait.Until(() => test.Image.FindPartition("t", 0)!.Leader != PartitionImage.NoLeader);
        Assert.Equal(new LostOffsets(1, 2), test.Image.FindPartition("t", 0)!.Lost);
        await test.Stop();
    }
}
