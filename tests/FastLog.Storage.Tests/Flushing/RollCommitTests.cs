using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>What stands between the append that starts a new segment and its acknowledgement.</summary>
public sealed class RollCommitTests
{
    [Fact]
    public async Task The_roll_syncs_once_and_all_other_syncs_run_side_by_side()
    {
        var disk = new SimulatedFileSystem(1);
        var options = LogStand.Options;
        await using var directory = LogDirectory.Open("/data", options, disk, new ManualClock(), NullLogger.Instance);
        var config = new LogConfig { SegmentBytes = 1_000, IndexIntervalBytes = 1 };
        var log = directory.CreateOrOpen(LogStand.Partition, LogStand.TopicId, config);
        var batch = TestBatches.Make(1, new string('v', 400));
        void Append() => log.Append(new(batch), AppendOrigin.Client, leaderEpoch: 0);
        Append();
        directory.Flusher.WaitUntilIdle();
        directory.CheckpointHighWatermarks([new(log.Partition, 1)]);
        directory.CheckpointRecoveryPoints();
        Append();
        directory.Flusher.WaitUntilIdle();
        ConcurrentQueue<string> synced = [];
        disk.Fault = (call, path) =>
        {
            if (call is "fdatasync" or "fsync")
            {
                synced.Enqueue(Path.GetFileName(path));
            }

            return 0;
        };

        directory.HoldCommits();
        Append();
        Assert.Equal([SegmentNames.Of(0, SegmentNames.Log)], synced);

        // No sync of a file goes on before all four have begun and the folder's is done.
        using var all = new Barrier(4);
        disk.OnSyncing = _ => Assert.True(all.SignalAndWait(60_000)
            && SpinWait.SpinUntil(() => synced.Contains(log.Partition.ToString()), 60_000));
        directory.ReleaseCommits();
        directory.Flusher.WaitUntilIdle();
        disk.OnSyncing = null;

        Assert.Equal((2, 3, 3), (log.SegmentCount, log.DurableEndOffset, log.RecoveryPoint));
        Assert.Equal((1, 6), (all.CurrentPhaseNumber, synced.Count));
    }

    [Theory]
    [InlineData("orders-0")]
    [InlineData("00000000000000000000.index")]
    [InlineData("00000000000000000000.timeindex")]
    [InlineData("00000000000000000002.log")]
    public void Nothing_in_the_new_segment_is_acknowledged_when_one_of_these_syncs_fails(string failing)
    {
        var stand = new LogStand(config: new LogConfig { IndexIntervalBytes = 1 });
        stand.Append();
        stand.Append();
        stand.Flush();
        stand.Log.Roll();
        stand.Append();
        stand.Simulation!.Fault = (call, path) =>
            call is "fdatasync" or "fsync" && Path.GetFileName(path) == failing ? DiskException.InputOutputError : 0;

        stand.Flush();

        Assert.Equal((2, true), (stand.Log.DurableEndOffset, stand.Directory.IsOffline));
    }
}
