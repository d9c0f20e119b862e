namespace FastLog.Storage.Tests;

/// <summary>Topics with thousands of partitions: their logs are made and deleted together.</summary>
public sealed class ManyLogsTests
{
    private const int Count = 100;

    private static readonly TopicPartition[] Partitions =
        [.. Enumerable.Range(0, Count).Select(index => new TopicPartition("many", index))];

    [Fact]
    public void Prepared_logs_are_made_with_one_sync_and_survive_a_power_cut()
    {
        LogStand stand = new();
        var syncs = CountSyncs(stand);
        Prepare(stand);
        foreach (var partition in Partitions)
        {
            var log = stand.Directory.CreateOrOpen(partition, LogStand.TopicId, stand.Config);
            log.Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, 0);
        }

        Assert.Equal(1, syncs());
        stand.Flush();
        stand.CutPower(survival: 0);
        Assert.Equal(Count, stand.Directory.ExistingPartitions().Count(found =>
            found.Partition.Topic == "many" && found.TopicId == LogStand.TopicId));
        Assert.All(Partitions, partition => Assert.Equal(
            1, stand.Directory.CreateOrOpen(partition, LogStand.TopicId, stand.Config).LogEndOffset));
    }

    [Fact]
    public async Task Where_syncfs_does_not_sync_every_file_is_synced_by_itself()
    {
        SimulatedFileSystem disk = new(1) { IgnoresSyncAll = true };
        LogStand stand = new(disk, logs: 20);
        Prepare(stand);
        stand.Directory.CreateOrOpen(Partitions[0], LogStand.TopicId, stand.Config)
            .Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, 0);
        AppendToAll(stand, epoch: 1);
        stand.Directory.CheckpointRecoveryPoints();
        stand.CutPower(survival: 0);
        Assert.Equal(1, stand.Directory.CreateOrOpen(Partitions[0], LogStand.TopicId, stand.Config).LogEndOffset);

        await stand.RestartCleanly();

        Assert.True(stand.Directory.WasCleanShutdown);
        Assert.DoesNotContain("syncfs", disk.Steps.Keys);
    }

    [Fact]
    public void Only_file_systems_that_are_known_to_sync_get_a_syncfs()
    {
        ISyncAllDoubts files = new PosixFileSystem();
        var type = new DriveInfo(AppContext.BaseDirectory).DriveFormat;

        Assert.False(files.CanSyncAll("/proc"));
        Assert.False(files.CanSyncAll("/no/such/directory"));
        Assert.Equal(
            type is "ext2" or "ext3" or "ext4" or "xfs" or "btrfs", files.CanSyncAll(AppContext.BaseDirectory));
    }

    [Fact]
    public void A_full_disk_leaves_no_half_made_log()
    {
        LogStand stand = new();
        stand.Simulation!.Fault = (call, path) => call == "creat" && path.Contains("many-50", StringComparison.Ordinal)
            ? DiskException.OutOfSpace
            : 0;
        Prepare(stand);
        stand.Simulation.Fault = null;
        Assert.DoesNotContain(stand.Directory.ExistingPartitions(), found => found.Partition.Topic == "many");
        Assert.False(stand.Directory.IsOffline);
        Assert.Equal(0, stand.Directory.CreateOrOpen(Partitions[50], LogStand.TopicId, stand.Config).LogEndOffset);
    }

    [Fact]
    public void Many_logs_are_deleted_with_as_many_writes_as_one()
    {
        LogStand stand = new();
        Prepare(stand);
        foreach (var partition in Partitions)
        {
            stand.Directory.CreateOrOpen(partition, LogStand.TopicId, stand.Config);
        }

        stand.Directory.CheckpointRecoveryPoints();
        var syncs = CountSyncs(stand);
        stand.Directory.DeleteAll(Partitions);
        Assert.Equal(1, syncs());
        Assert.DoesNotContain(stand.Directory.ExistingPartitions(), found => found.Partition.Topic == "many");
        stand.CutPower(survival: 0);
        Assert.DoesNotContain(stand.Directory.ExistingPartitions(), found => found.Partition.Topic == "many");
        Assert.Equal(0, stand.Directory.CreateOrOpen(Partitions[0], LogStand.TopicId, stand.Config).LogEndOffset);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_does_not_inherit_the_checkpoints_of_a_deleted_one(bool crashesInBetween)
    {
        LogStand stand = new();
        Open().Append(TestBatches.Sequence(TestBatches.Make(5)), AppendOrigin.Client, 0);
        stand.Flush();
        Open().AdvanceLogStart(3);
        stand.Directory.CheckpointRecoveryPoints();
        stand.Directory.DeleteAll(Partitions);
        if (crashesInBetween)
        {
            stand.CutPower(survival: 0);
        }

        Open().Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, 0);
        stand.Flush();
        stand.CutPower(survival: 0);
        Assert.Equal((0, 1), (Open().LogStartOffset, Open().LogEndOffset));

        PartitionLog Open() => stand.Directory.CreateOrOpen(Partitions[0], LogStand.TopicId, stand.Config);
    }

    [Fact]
    public void The_journal_forgets_many_deleted_logs_with_one_sync()
    {
        LogStand stand = new(logs: Count);
        AppendToAll(stand, epoch: 1);
        var syncs = CountSyncs(stand);
        stand.Directory.DeleteAll([.. stand.Logs.Select(log => log.Partition)]);
        Assert.Equal(2, syncs());
        Array.ForEach(stand.Logs, log => stand.Directory.CreateOrOpen(log.Partition, log.TopicId, log.Config));
        stand.Kill();
        Assert.All(stand.Logs, log => Assert.Equal(0, log.LogEndOffset));
    }

    [Fact]
    public async Task Only_records_take_a_sync_for_each_log()
    {
        LogStand stand = new(logs: Count);
        AppendToAll(stand, epoch: 1);
        var syncs = CountSyncs(stand);
        await stand.RestartCleanly();
        stand.Kill();
        stand.Directory.CheckpointRecoveryPoints();
        Assert.InRange(syncs(), 1, Count + 22);

        syncs = CountSyncs(stand);
        stand.Directory.CheckpointRecoveryPoints();
        // The checkpoint and its name.
        Assert.Equal(2, syncs());
    }

    [Fact]
    public void An_epoch_that_begins_while_the_tables_are_written_is_kept()
    {
        LogStand stand = new(logs: Count, options: LogStand.OptionsOf(hasJournal: false));
        AppendToAll(stand, epoch: 1);
        var hasBegun = stand.OnFirst("syncfs", "", () => AppendToAll(stand, epoch: 2));
        stand.Directory.CheckpointRecoveryPoints();
        Assert.True(hasBegun());
        stand.CutPower(survival: 0);
        Assert.All(stand.Logs, log => Assert.Equal([new(1, 0), new(2, 1)], StoredEpochs(stand, log)));
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.5)]
    [Trait("Speed", "Slow")]
    public async Task Records_and_epochs_survive_a_crash_at_any_step_of_a_stop(double survival)
    {
        for (var (step, hasCrashed) = (0, true); hasCrashed; step++)
        {
            LogStand stand = new(seed: step, logs: 16);
            AppendToAll(stand, epoch: 1);
            stand.Directory.CheckpointRecoveryPoints();
            AppendToAll(stand, epoch: 2);
            stand.Simulation!.StepsToCrash = step;
            var crash = await Xunit.Record.ExceptionAsync(async () => await stand.Directory.DisposeAsync());
            Assert.True(crash is null or SimulatedCrashException, crash?.ToString());
            hasCrashed = crash is not null;
            stand.Simulation.StepsToCrash = -1;
            stand.CutPower(survival);
            stand.CutPower(survival);
            Assert.All(stand.Logs, log =>
            {
                Assert.Equal(2, LogStand.ReadAll(log).Count);
                Assert.Equal([new(1, 0), new(2, 1)], log.EpochEntries());
                Assert.Equal(new(1, 0), StoredEpochs(stand, log)[0]);
                Assert.True(hasCrashed || StoredEpochs(stand, log).Count == 2);
            });
        }
    }

    private static IReadOnlyList<EpochEntry> StoredEpochs(LogStand stand, PartitionLog log) =>
        new LeaderEpochFile(stand.Files, log.DirectoryPath).Read();

    private static void AppendToAll(LogStand stand, int epoch)
    {
        foreach (var log in stand.Logs)
        {
            log.Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, epoch);
        }

        stand.Flush();
    }

    private static void Prepare(LogStand stand) => stand.Directory.Prepare(
        [.. Partitions.Select(partition => new NewLog(partition, LogStand.TopicId, stand.Config))]);

    private static Func<int> CountSyncs(LogStand stand)
    {
        var count = 0;
        stand.Simulation!.Fault = (call, _) =>
        {
            count += call is "fsync" or "fdatasync" or "syncfs" ? 1 : 0;
            return 0;
        };
        return () => count;
    }
}
