using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Cluster.Tests.Node;

/// <summary>The only replica of "t" had three records, and has less after a stop.</summary>
public sealed class LostReplicaTests
{
    private const string Folder = "/b/t-0";
    private const string Segment = Folder + "/00000000000000000000.log";

    private readonly SimulatedFileSystem _files = new(seed: 1);

    [Theory]
    [InlineData("torn", 2)]
    [InlineData(Segment, 0)]
    [InlineData(Folder, 0)]
    [InlineData("/b", 0)]
    public async Task It_has_no_leader_until_an_operator_gives_up_what_is_lost(string damage, long endOffset)
    {
        var test = await WriteAndStopAsync();
        if (damage == "torn")
        {
            _files.Shorten(Segment, (int)_files.FileLength(Segment) - 1);
        }
        else
        {
            _files.Lose(damage);
        }

        await test.Start();
        await test.Restart();
        Assert.Equal((-1, DirectoryIds.Lost), (T(test).Leader, T(test).DirectoryOf(1)));
        Assert.Equal(ErrorCode.KafkaStorageError, test.Node.Replicas.WhyMissing("t", 0));
        Assert.True(await test.Produce("other"));

        await test.Node.Controller.ElectLeadersAsync(ElectionType.Unclean, partitions: null);

        Assert.Equal(endOffset, test.Node.Replicas.Find("t", 0)!.HighWatermark);
        Assert.True(await test.Produce("t"));
        await Wait.UntilAsync(() => !DirectoryIds.IsReserved(T(test).DirectoryOf(1)));
        await test.Restart();
        Assert.Equal(endOffset + 1, test.Node.Replicas.Find("t", 0)!.HighWatermark);
        await test.Stop();
    }

    [Fact]
    public async Task Metrics_that_are_attached_after_the_unclean_election_count_it()
    {
        var test = await WriteAndStopAsync();
        _files.Lose(Folder);
        await test.Start();
        await test.Node.Controller.ElectLeadersAsync(ElectionType.Unclean, partitions: null);
        Assert.True(await test.Produce("t"));
        await Wait.UntilAsync(() => !DirectoryIds.IsReserved(T(test).DirectoryOf(1)));

        Assert.Equal(1, new ClusterHealth(test.Node).UncleanElectionsCount);

        // The alert would fire after each restart if the replayed log counted again.
        await test.Restart();
        Assert.Equal(0, new ClusterHealth(test.Node).UncleanElectionsCount);
        await test.Stop();
    }

    [Fact]
    public async Task It_leads_again_when_its_folder_is_put_back()
    {
        var test = await WriteAndStopAsync();
        _files.Rename(Folder, "/elsewhere");
        await test.Start();
        await test.Stop();

        _files.Rename("/elsewhere", Folder);
        await test.Start();

        Assert.Equal((3, -1), (test.Node.Replicas.Find("t", 0)!.HighWatermark, T(test).UncleanEpoch));
        await test.Stop();
    }

    [Fact]
    public async Task A_topic_that_is_deleted_and_made_again_begins_anew()
    {
        var test = await WriteAndStopAsync();
        _files.Lose(Folder);
        await test.Start();

        await test.Delete("t");
        await test.Create("t");

        Assert.True(await test.Produce("t"));
        await test.Stop();
    }

    private static PartitionImage T(TestNode test) => test.Image.FindPartition("t", 0)!;

    private async Task<TestNode> WriteAndStopAsync()
    {
        var test = await new TestNode(_files, "/a", "/b").Start();
        await test.Create("other");
        await test.Create("t");
        for (var i = 0; i < 3; i++)
        {
            Assert.True(await test.Produce("t"));
        }

        await test.Stop();
        Assert.True(_files.FileExists(Segment));
        return test;
    }
}
