using FastLog.Cluster.Recovery;
using FastLog.Cluster.Tests.Node;
using FastLog.Raft;
using static FastLog.Cluster.Tests.Recovery.StoppedNode;

namespace FastLog.Cluster.Tests.Recovery;

/// <summary>A single node loses metadata records, and the operator does what its refusal says.</summary>
public sealed class MetadataRecoveryTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [Trait("Speed", "Slow")]
    public async Task Every_partition_is_served_whichever_batch_or_tail_is_lost(bool isKilled, bool isTail)
    {
        var stopped = await MakeAsync(isKilled);
        foreach (var position in stopped.BatchPositionsOf(Segment))
        {
            var disk = stopped.CopyDisk();
            if (isTail)
            {
                disk.Shorten(Segment, position);
            }
            else
            {
                Wipe(disk, Segment, position);
            }

            await FollowAdviceAsync(stopped, disk);
        }
    }

    [Theory]
    [InlineData("folder")]
    [InlineData("snapshot and log")]
    [InlineData("promises and log")]
    public async Task Every_partition_is_served_when_more_is_lost(string what)
    {
        var stopped = await MakeAsync(hasSnapshot: what == "snapshot and log");
        var disk = stopped.CopyDisk();
        disk.Lose(what == "folder" ? Folder : Segment);
        if (what == "promises and log")
        {
            disk.Lose($"{Root}/fastlog-quorum-promises");
        }
        else if (what == "snapshot and log")
        {
            Wipe(disk, $"{Folder}/{disk.ListFiles(Folder).Single(name => name.EndsWith(".checkpoint"))}", 0);
        }

        await FollowAdviceAsync(stopped, disk);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Damage_that_a_snapshot_stands_for_costs_no_setting()
    {
        var stopped = await MakeAsync(isKilled: true, hasSnapshot: true);
        Wipe(stopped.Disk, Segment, 0);

        var done = await RecoverAsync(stopped.Disk, executes: true);

        Assert.Empty(done.Lost.Concat(done.Notes));
        var image = await stopped.AssertServesAsync(stopped.Disk);
        Assert.Equal(stopped.Image.FindTopic("a")!.Overrides, image.FindTopic("a")!.Overrides);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_recovery_that_a_power_cut_interrupts_can_be_repeated()
    {
        var stopped = await MakeAsync();
        Wipe(stopped.Disk, Segment, stopped.BatchPositionsOf(Segment).Last());
        for (var (steps, isCut) = (1, true); isCut; steps++)
        {
            var disk = stopped.CopyDisk();
            disk.StepsToCrash = steps;
            _ = await Record.ExceptionAsync(() => RecoverAsync(disk, executes: true));
            (isCut, disk.StepsToCrash) = (disk.HasStopped, -1);
            disk.Crash(survival: steps % 2);

            await RecoverAsync(disk, executes: true);

            await stopped.AssertServesAsync(disk);
        }
    }

    [Theory]
    [InlineData("log.dirs=/elsewhere", "is not a log directory")]
    [InlineData("controller.quorum.voters=1@localhost:9093,2@localhost:9094", "is not the only controller")]
    public async Task It_refuses_another_directory_and_a_quorum_of_several(string property, string message)
    {
        var stopped = await MakeAsync();

        var refusal = await Assert.ThrowsAsync<IOException>(() => RecoverAsync(stopped.Disk, executes: true, property));

        Assert.Contains(message, refusal.Message);
        Assert.False(stopped.Disk.DirectoryExists("/elsewhere"));
        await stopped.AssertServesAsync(stopped.Disk);
    }

    private static void Wipe(SimulatedFileSystem disk, string path, int position)
    {
        var bytes = disk.ReadAll(path);
        bytes.AsSpan(position, 40).Clear();
        disk.WriteAll(path, bytes);
    }

    private static Task<MetadataRecovery> RecoverAsync(SimulatedFileSystem disk, bool executes, params string[] more) =>
        MetadataRecovery.RunAsync(TestNode.ConfigOf([.. Properties, .. more]), disk, new ManualClock(), executes);

    private static async Task FollowAdviceAsync(StoppedNode stopped, SimulatedFileSystem disk)
    {
        var damaged = disk.FileExists(Segment) ? disk.ReadAll(Segment) : null;
        var plan = await RecoverAsync(disk, executes: false);
        var refusal = await Assert.ThrowsAsync<RaftException>(() => StartAsync(disk));
        Assert.Contains("'fastlog storage recover-metadata'", refusal.Message);

        var done = await RecoverAsync(disk, executes: true);

        Assert.NotEmpty(plan.Lost);
        Assert.Equal(plan.Lost.Concat(plan.Notes), done.Lost.Concat(done.Notes));
        Assert.Equal(damaged, damaged is null ? null : disk.ReadAll(Segment.Replace(Folder, done.KeptIn)));
        await stopped.AssertServesAsync(disk);
        var image = await stopped.AssertServesAsync(disk);
        Assert.All(image.Topics, topic => Assert.Equal("-1", topic.Overrides["retention.ms"]));
    }
}
