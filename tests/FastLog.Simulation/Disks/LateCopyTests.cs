using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Disks;

/// <summary>Two replicas are killed. The one with a damaged recent batch starts long before the other.</summary>
public sealed class LateCopyTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Producers_wait_for_the_repair_and_go_on_in_sequence(int seed) =>
        Assert.Null(HistoryRuns.FindFailure(() => Run(seed)));

    private static BrokerPlan DrawPlan(SimulatedWorld world) => RotHistory.DrawPlan(world) with
    {
        BrokersCount = 2,
        ReplicasCount = 2,
        IsCombined = false,
        IsSynced = true,
        SegmentBytes = 1 << 20,
        CommitJournalBytes = 0,
    };

    private static void Run(int seed)
    {
        var world = new SimulatedWorld(seed, null);
        var cluster = new BrokerCluster(seed, world, DrawPlan, BrokerMistake.None);
        cluster.SetUp();
        world.Wait(2_000);
        foreach (var broker in cluster.Brokers)
        {
            broker.IsKeptDown = true;
            broker.Kill();
        }

        var (folder, disk) = (new PartitionFolder(0), cluster.Brokers[0].Disk);
        var endPosition = folder.ReadSound(disk).SkipLast(1).Sum(batch => batch.SizeBytes);
        disk.FlipBit(folder.Files(disk).Single(folder.IsSegment), endPosition - 2, bit: 0);
        var countsBefore = cluster.AcknowledgedCounts;
        foreach (var broker in cluster.Brokers)
        {
            broker.IsKeptDown = false;
            broker.Start();
            world.Wait(10_000);
        }

        cluster.RunUntilNothingLacks(() =>
            cluster.AcknowledgedCounts.Zip(countsBefore).All(counts => counts.First > counts.Second + 1)
                ? null
                : "a producer does not go on");
        cluster.IsEnding = true;
        cluster.RunUntilNothingLacks(cluster.FindDifference);
    }
}
