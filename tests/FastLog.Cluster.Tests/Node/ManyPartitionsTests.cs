using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Topics large enough to be made and deleted together, outside the controller's turn.</summary>
public sealed class ManyPartitionsTests
{
    private const int Count = 16;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task The_controller_decides_on_while_logs_are_made_and_clients_wait_for_them()
    {
        var files = new SimulatedFileSystem(seed: 1);
        var test = await new TestNode(files).Start();
        var controller = test.Node.Controller;
        Task<ErrorCode>[] answers;
        using (new HungPath(files, "/data/many-0"))
        {
            answers = [test.Create("many", Count)];
            await DecideOn();
            answers = [.. answers, test.Delete("many"), test.Create("many", Count + 1)];
            await DecideOn();
            Assert.Equal(Count + 1, controller.Current.FindTopic("many")?.PartitionsCount);
            Assert.Null(test.Node.Replicas.Find("many", 0));
            Assert.True(!answers.Any(answer => answer.IsCompleted) || test.Node.LogDirectories[0].Disk.StandsStill());
        }

        await Wait.UntilAsync(() => !test.Node.Replicas.IsMaking("many"));
        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.None], await Task.WhenAll(answers));
        Assert.True(await test.Produce("many", Count));
        await test.Stop();

        Task DecideOn() => controller.AllocateProducerIdsAsync(1, test.Node.BrokerEpoch).AsTask().WaitAsync(Patience);
    }

    [Fact]
    public async Task A_log_that_is_being_made_is_no_storage_error()
    {
        var files = new SimulatedFileSystem(seed: 1);
        var test = await new TestNode(files).Start();
        ErrorCode? meanwhile = null;
        files.Fault = (_, path) =>
        {
            if (path.Contains("many-0", StringComparison.Ordinal))
            {
                meanwhile ??= test.Node.Replicas.WhyMissing("many", 0);
            }

            return 0;
        };

        await test.Create("many", Count);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, meanwhile);
        await test.Stop();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Slow")]
    public async Task A_change_that_breaks_ends_the_node(bool isAfterDisk)
    {
        var test = await new TestNode(new SimulatedFileSystem(seed: 1)).Start();
        if (isAfterDisk)
        {
            test.Node.Replicas.Retried += () => throw new InvalidOperationException("broken");
            await test.Create("many", Count);
        }
        else
        {
            test.Node.Metadata.Published += _ => throw new InvalidOperationException("broken");
            Assert.NotEqual(ErrorCode.None, await test.Create("many", Count));
        }

        Assert.Contains("broken", await test.Node.Failed.WaitAsync(Patience), StringComparison.Ordinal);
        await test.Stop();
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.5)]
    [Trait("Speed", "Slow")]
    public async Task After_a_crash_at_any_step_a_topic_is_whole_and_has_nothing_of_the_one_before(double survival)
    {
        for (var (lastStep, hasCrashed) = (0, true); hasCrashed; lastStep++)
        {
            var files = new SimulatedFileSystem(seed: lastStep);
            var test = await new TestNode(files).Start();
            await test.Create("many", Count);
            var oldId = test.Image.FindTopic("many")!.Id;
            Assert.True(await test.Produce("many"));
            test.Node.LogDirectories[0].CheckpointRecoveryPoints();

            var steps = 0;
            files.Fault = (call, _) =>
                call != "pread" && Interlocked.Increment(ref steps) > lastStep ? DiskException.InputOutputError : 0;
            var isDeleted = await test.Delete("many") == ErrorCode.None;
            var isMade = await test.Create("many", Count) == ErrorCode.None;
            hasCrashed = steps > lastStep;
            await test.Stop();
            files.Fault = null;
            files.Crash(survival);

            await test.Start();
            var topic = test.Image.FindTopic("many");
            Assert.False(isDeleted && topic?.Id == oldId, $"step {lastStep}: it was deleted");
            Assert.False(isMade && topic is null, $"step {lastStep}: it was made");
            var served = test.Node.Replicas.Partitions.ToList();
            Assert.Equal(topic is null ? 0 : Count, served.Count);
            Assert.Equal(topic?.Id == oldId ? 1 : 0, served.Sum(partition => partition.Log.LogEndOffset));
            await test.Stop();
        }
    }
}
