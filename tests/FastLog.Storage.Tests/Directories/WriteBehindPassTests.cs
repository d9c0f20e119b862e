using FastLog.Storage.Directories;
using FastLog.Testing;

namespace FastLog.Storage.Tests.Directories;

public sealed class WriteBehindPassTests
{
    private readonly ManualClock _clock = new();

    [Theory]
    [InlineData(true, 1000, 0, "0 250 500 750", 1000)]
    [InlineData(true, 1000, 100, "0 250 500 750", 1000)]
    [InlineData(true, 1000, 400, "0 400 800 1200", 1600)]
    [InlineData(true, 0, 0, "0 0 0 0", 0)]
    [InlineData(false, 1000, 0, "0 0 0 0", 1000)]
    public void Only_direct_writes_are_spread_over_the_period(
        bool isDirect, int periodMs, int writeMs, string writtenAtMs, int nextPassMs)
    {
        var (pass, times) = (new WriteBehindPass(), new List<long>());
        pass.Begin(_clock, Enumerable.Repeat(Write, 4));

        while (!pass.IsFinished)
        {
            _clock.Advance(pass.GoOn(TimeSpan.FromMilliseconds(periodMs)));
        }

        Assert.Equal((writtenAtMs, nextPassMs), (string.Join(' ', times), _clock.NowMs - ManualClock.StartMs));

        bool Write()
        {
            times.Add(_clock.NowMs - ManualClock.StartMs);
            _clock.Advance(writeMs);
            return isDirect;
        }
    }
}
