namespace FastLog.Storage.Tests;

/// <summary>A restart without a reboot finds bytes in the page cache that a failed sync never wrote.</summary>
public sealed class FailedSyncTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(20, false)]
    public void Records_that_are_acknowledged_after_the_restart_survive_a_reboot(int logsCount, bool hasJournal)
    {
        var stand = new LogStand(logs: logsCount, options: LogStand.OptionsOf(hasJournal));
        stand.Append(text: "before");
        stand.Flush();
        var before = stand.ReadAll().Single();
        stand.Simulation!.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;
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
}
