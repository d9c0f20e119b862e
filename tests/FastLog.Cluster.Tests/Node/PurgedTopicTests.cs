using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Raft.Quorum;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>What a purge erases beside the topic's logs, and what it leaves.</summary>
public sealed class PurgedTopicTests
{
    private readonly SimulatedFileSystem _files = new(seed: 1);

    private List<string> Folders => TestNode.PartitionDirectories(_files, ["/data"]);

    [Fact]
    public async Task A_purge_erases_the_stray_folders_of_its_own_topic_only()
    {
        var test = await new TestNode(_files).Start();
        var ofDeleted = await CreateWithStrayAsync(test, "t");
        Assert.Equal(ErrorCode.None, await test.Delete("t"));
        var ofOther = await CreateWithStrayAsync(test, "u");
        var ofPurged = await CreateWithStrayAsync(test, "t");

        await PurgeAsync(test, "t");

        await Wait.UntilAsync(() =>
        {
            test.Clock.Advance(100);
            return !Folders.Contains(ofPurged);
        });
        await test.Stop();
        Assert.Equal([ofDeleted, ofOther], Folders.Where(name => name.EndsWith("-stray", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_log_is_deleted_at_the_start_if_only_a_snapshot_tells_of_its_purge()
    {
        var test = await new TestNode(_files).Start();
        await test.Create("purged");
        var id = test.Image.FindTopic("purged")!.Id;
        await PurgeAsync(test, "purged");
        await Wait.UntilAsync(() => !Folders.Contains("purged-0"));
        await test.Node.Quorum.SnapshotAsync(
            new OffsetAndEpoch(test.Image.LastOffset + 1, test.Image.LastEpoch),
            MetadataCodec.Encode(ImageRecords.Of(test.Image)));

        // As on a broker that was down at the purge.
        test.Node.LogDirectories[0].CreateOrOpen(new("purged", 0), id, new LogConfig());
        test.Node.LogDirectories[0].CreateOrOpen(new("unknown", 0), Guid.NewGuid(), new LogConfig());
        await test.Restart();
        await test.Stop();

        Assert.Matches(@"^unknown-0\.[0-9a-f]{32}-stray$", Assert.Single(Folders));
    }

    private async Task<string> CreateWithStrayAsync(TestNode test, string topic)
    {
        Assert.Equal(ErrorCode.None, await test.Create(topic));
        Assert.True(await test.Produce(topic));
        var folder = test.Node.Replicas.Find(topic, 0)!.Log.Repair.KeepAside(0);

        // The broker would delete a copy of what the log has.
        _files.Rename($"{folder}/00000000000000000000.log", $"{folder}/only-copy");
        return Path.GetFileName(folder);
    }

    private static async Task PurgeAsync(TestNode test, string topic)
    {
        TopicReference purged = new(topic, Guid.Empty) { IsPurged = true };
        Assert.Equal(ErrorCode.None, Assert.Single(await test.Node.Controller.DeleteTopicsAsync([purged])).Error);
    }
}
