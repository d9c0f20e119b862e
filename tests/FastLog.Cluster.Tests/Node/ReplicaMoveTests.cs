using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Replicas that move between the log directories of a node: nothing is lost, whenever it crashes.</summary>
public sealed class ReplicaMoveTests
{
    private const string Topic = "t";

    // Each way of losing power has steps of its own, so that together they come by most of them.
    private const int StepsBetweenCrashes = 5;

    private static readonly string[] Directories = ["/a", "/b"];
    private static readonly TopicPartition Moved = new(Topic, 0);

    [Fact]
    public async Task A_replica_moves_to_and_fro_while_it_is_written()
    {
        var test = await new TestNode(new SimulatedFileSystem(seed: 1), Directories).Start();
        await test.Create(Topic);
        var partition = test.Node.Replicas.Find(Topic, 0)!;
        for (var round = 0; round < 4; round++)
        {
            await test.Produce(Topic);
            var destination = Other(test);
            Assert.Equal(ErrorCode.None, await test.Node.MoveReplicaAsync(Moved, destination));
            while (partition.Log.DirectoryPath != $"{destination.DirectoryPath}/{Topic}-0")
            {
                Assert.True(await test.Produce(Topic));
            }

            var recorded = test.Node.Controller.Current.FindPartition(Topic, 0)!;
            Assert.Equal(destination.DirectoryId, recorded.DirectoryOf(1));
        }

        Assert.Same(partition, test.Node.Replicas.Find(Topic, 0));
        var records = partition.HighWatermark;
        await test.Restart();
        Assert.Equal(records, test.Node.Replicas.Find(Topic, 0)!.HighWatermark);
        await test.Stop();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_move_is_turned_back_by_a_move_to_where_the_replica_lies()
    {
        var files = new SimulatedFileSystem(seed: 1);
        var test = await new TestNode(files, Directories).Start();
        await test.Create(Topic);
        await test.Produce(Topic);
        var (home, other) = (Home(test), Other(test));

        // Nothing can be copied, so the move is under way until it is turned back.
        files.Fault = RefuseCopies;
        Assert.Equal(ErrorCode.None, await test.Node.MoveReplicaAsync(Moved, other));
        Assert.Equal(1, Assert.Single(other.Futures).OffsetLag);
        Assert.Equal(ErrorCode.None, await test.Node.MoveReplicaAsync(Moved, home));

        Assert.Empty(other.Futures);
        Assert.Empty(other.ArrivingPartitions());
        files.Fault = null;
        Assert.True(await test.Produce(Topic));
        Assert.Equal(home, Home(test));
        await test.Stop();
    }

    [Fact]
    public async Task What_a_topic_leaves_that_goes_while_it_moves_is_nothing()
    {
        var files = new SimulatedFileSystem(seed: 1);
        var test = await new TestNode(files, Directories).Start();
        await test.Create(Topic);
        await test.Produce(Topic);
        files.Fault = RefuseCopies;
        await test.Node.MoveReplicaAsync(Moved, Other(test));
        var destination = test.Node.LogDirectories.Single(directory => directory.Futures.Count > 0);

        Assert.Equal(ErrorCode.None, await test.Delete(Topic));

        // The replica is forgotten before its files are gone.
        await Wait.UntilAsync(() => !files.ListDirectories(destination.DirectoryPath)
            .Any(name => name.EndsWith("-future", StringComparison.Ordinal)));
        Assert.Empty(destination.Futures);
        Assert.Empty(destination.ArrivingPartitions());
        await test.Stop();
    }

    [Theory]
    [InlineData(0.0, 0)]
    [InlineData(0.5, 1)]
    [InlineData(1.0, 2)]
    [Trait("Speed", "Slow")]
    public async Task After_a_crash_at_any_step_of_a_move_all_records_are_there_once(double survival, int firstStep)
    {
        var whole = new SimulatedFileSystem(seed: 0);
        await RunUntil(whole, int.MaxValue);
        var steps = whole.Steps.Where(step => step.Key != "pread").Sum(step => step.Value);
        for (var step = firstStep; step < steps; step += StepsBetweenCrashes)
        {
            var files = new SimulatedFileSystem(seed: step);
            var outcome = await RunUntil(files, step);
            files.Fault = null;
            files.Crash(survival);
            await Check(files, outcome, $"crash at step {step} of {steps}, survival {survival}");
        }
    }

    private static int RefuseCopies(string call, string path) =>
        call == "pwrite" && path.Contains("-future/0", StringComparison.Ordinal) ? DiskException.OutOfSpace : 0;

    private static LogDirectory Home(TestNode test) =>
        test.Node.LogDirectories.First(directory => directory.Find(Moved)?.Set.Home == directory);

    private static LogDirectory Other(TestNode test) =>
        test.Node.LogDirectories.Single(directory => directory != Home(test));

    /// <summary>Moves a replica there and back while it is written; every disk step from one on fails.</summary>
    private static async Task<Outcome> RunUntil(SimulatedFileSystem files, int lastStep)
    {
        var outcome = new Outcome();
        var steps = 0;
        var test = new TestNode(files, Directories);
        await test.Start();
        await test.Create(Topic);
        files.Fault = (call, _) =>
            call != "pread" && Interlocked.Increment(ref steps) > lastStep ? DiskException.InputOutputError : 0;
        files.Steps.Clear();
        for (var round = 0; round < 2; round++)
        {
            await outcome.ProduceAsync(test);
            var destination = Other(test);
            if (Home(test).IsOffline)
            {
                break;
            }

            if (await test.Node.MoveReplicaAsync(Moved, destination) != ErrorCode.None)
            {
                // It may have begun all the same, and then the next start goes on with it.
                outcome.Destination = null;
                break;
            }

            outcome.Destination = destination.DirectoryPath;
            var log = test.Node.Replicas.Find(Topic, 0)!.Log;
            while (!log.DirectoryPath.StartsWith(outcome.Destination + '/', StringComparison.Ordinal)
                && !test.Node.LogDirectories.Any(directory => directory.IsOffline))
            {
                await outcome.ProduceAsync(test);
            }

            await outcome.ProduceAsync(test);
        }

        await test.Stop();
        return outcome;
    }

    private static async Task Check(SimulatedFileSystem files, Outcome outcome, string where)
    {
        var test = await new TestNode(files, Directories).Start();
        var partition = test.Node.Replicas.Find(Topic, 0);
        Assert.True(partition is not null, $"{where}: it is served");
        Assert.True(
            partition.HighWatermark >= outcome.Answered && partition.HighWatermark <= outcome.Sent,
            $"{where}: {partition.HighWatermark} of {outcome.Answered} to {outcome.Sent} records");
        if (outcome.Destination is { } destination)
        {
            // The broker had agreed to it.
            await Wait.UntilAsync(
                () => partition.Log.DirectoryPath == $"{destination}/{Topic}-0", $"{where}: it moves to {destination}");
        }

        await Wait.UntilAsync(() => test.Node.LogDirectories.All(directory => directory.Futures.Count == 0));
        Assert.True(await test.Produce(Topic), where);
        await Wait.UntilAsync(() => test.Image.FindPartition(Topic, 0)!.DirectoryOf(1) == Home(test).DirectoryId);
        var names = TestNode.PartitionDirectories(files, Directories)
            .Where(name => !name.EndsWith("-delete", StringComparison.Ordinal));
        Assert.True(names.SequenceEqual([$"{Topic}-0"]), $"{where}: {string.Join(' ', names)}");
        await test.Stop();
    }

    private sealed class Outcome
    {
        public long Sent { get; private set; }

        public long Answered { get; private set; }

        /// <summary>Where the replica was last asked to go.</summary>
        public string? Destination { get; set; }

        public async Task ProduceAsync(TestNode test)
        {
            Sent++;
            if (test.Node.Replicas.Find(Topic, 0) is not null && await test.Produce(Topic))
            {
                Answered++;
            }
        }
    }
}
