namespace FastLog.Storage.Tests.Directories;

/// <summary>A directory has lost its logs and kept its id.</summary>
public sealed class EmptiedDirectoryTests
{
    [Fact]
    public void It_remembers_that_until_its_logs_are_named()
    {
        var disk = new LogStand(logs: 0, options: LogStand.Options with { WasEmptied = true }).Simulation!;
        disk.Crash(survival: 0);
        var stand = new LogStand(disk, logs: 0);
        Assert.True(stand.Directory.WasEmptied);

        stand.Directory.ExpectStored([new(LogStand.Partition, LogStand.TopicId)]);
        stand.CutPower(survival: 0);

        Assert.False(stand.Directory.WasEmptied);
        Assert.Equal([new(LogStand.Partition, LogStand.TopicId)], stand.Directory.StoredPartitions());
    }
}
