namespace FastLog.Storage.Tests;

/// <summary>A restart without a reboot finds bytes in the page cache that a failed sync never wrote.</summary>
public sealed class FailedSyncTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(20, false)]
    [InlineData(1, false, true)]
    public void Records_that_are_acknowledged_after_the_restart_survive_a_reboot(
        int logsCount, bool hasJournal, bool hasHugeFolios = false)
    {
        var stand = new LogStand(logs: logsCount, options: LogStand.OptionsOf(hasJournal));
        stand.Simulation!.HasHugeFolios = hasHugeFolios;
        stand.Append(text: "before");
        stand.Flush();
        var before = stand.ReadAll().Single();
        stand.Simulation.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;
        stand.Append(text: "refused");
        stand.Flush();
        Assert.True(stand.Directory.IsOffline);
        stand.Simulation.Fault = null;

        stand.Kill();
        stand.Append(text: "after");
        stand.Flush();
        var acknowledged = stand.ReadAll();
        stand.CutPower(survival: 0);

        Assert.Equal(before, acknowledged[0]);
        Assert.Equal(acknowledged, stand.ReadAll());
    }

    [Fact]
    public void A_range_that_only_the_cache_can_read_is_written_again()
    {
        var stand = new LogStand(options: LogStand.WritingThrough, config: new LogConfig { IndexIntervalBytes = 1 });
        var disk = stand.Simulation!;
        var path = stand.LogPath(0, SegmentNames.Log);
        Array.ForEach(["a", "b", "c"], text => stand.Append(text: text));
        stand.Flush();
        stand.Directory.CheckpointRecoveryPoints();
        stand.Append(text: new string('x', 40_000));
        var written = stand.ReadAll();
        disk.Fault = (call, _) => call == "fdatasync" ? DiskException.OutOfSpace : 0;
        stand.Flush();

        var isCached = true;
        var lastRead = "";
        disk.OnUncache = (_, length) => isCached &= length == 0 || lastRead != path;
        disk.OnWritten = (file, bytes) => isCached |= file == path && bytes.Length > 40_000;
        disk.Fault = (call, file) =>
            call == "pread" && (lastRead = file) == path && !isCached ? DiskException.InputOutputError : 0;
        stand.Kill();
        disk.Fault = null;
        stand.CutPower(survival: 0);

        Assert.Equal(written, stand.ReadAll());
    }
}
