using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Flushing;

public sealed class CatchUpPaceTests
{
    [Theory]
    [InlineData(1_000, 0, 0, 4)]
    [InlineData(1_000, 0.375, 0, 504)]
    [InlineData(1_000, 0, CatchUpPace.SpreadMsMax / 2, 504)]
    [InlineData(16, 0.375, 1, 9)]
    [InlineData(0, 0.5, 0, 0)]
    public void Logs_are_due_as_the_other_half_fills_or_time_passes(int logs, double filled, int elapsedMs, int due) =>
        Assert.Equal(due, CatchUpPace.DueCount(logs, filled, elapsedMs));

    [Theory]
    [InlineData(256, 0, 4)]
    [InlineData(256, 16, 16)]
    [InlineData(256, 64, 64)]
    [InlineData(256, 300, 96)]
    [InlineData(64, 64, 32)]
    [InlineData(256, 1_000, 250)]
    [InlineData(16, 16, 8)]
    [InlineData(16, 1_000, 16)]
    public void A_half_with_fewer_logs_is_left_sooner(int halfMebibytes, int logsCount, long usualMebibytes) =>
        Assert.Equal(usualMebibytes << 20, CatchUpPace.UsualBytesOf(halfMebibytes << 20, logsCount));

    [Fact]
    public void All_logs_are_due_before_the_other_half_is_full_and_on_an_idle_broker_too()
    {
        for (var logsCount = 1; logsCount < 3_000; logsCount++)
        {
            Assert.Equal(logsCount, CatchUpPace.DueCount(logsCount, filledShare: 0.75, elapsedMs: 0));
            Assert.Equal(logsCount, CatchUpPace.DueCount(logsCount, filledShare: 0, CatchUpPace.SpreadMsMax));
        }
    }
}
