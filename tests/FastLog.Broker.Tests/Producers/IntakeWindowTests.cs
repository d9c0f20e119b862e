using FastLog.Broker.Producers;

namespace FastLog.Broker.Tests.Producers;

public sealed class IntakeWindowTests
{
    [Theory]
    [InlineData(125e6, 0.008, 0, 6_250_000)]
    [InlineData(125e6, 0.1, 0, 25_000_000)]
    [InlineData(125e6, 0, 100, 25_000_000)]
    [InlineData(1e6, 0.008, 0, 1 << 20)]
    [InlineData(0, 0.008, 0, 8 << 20)]
    public void The_window_follows_the_limit_and_the_rounds(double limit, double roundSeconds, int backoffMs, int bytes)
    {
        var window = new IntakeWindow(backoffMs);

        window.Update(nowMs: 0, limit, roundSeconds);

        Assert.Equal(bytes, window.Bytes);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1e6)]
    public void A_disk_that_is_faster_than_its_limit_gets_its_window_within_a_second(double limit)
    {
        var window = new IntakeWindow(backoffMs: 0);

        for (var nowMs = 0; nowMs <= 1000; nowMs += 10)
        {
            if (window.IsDue(nowMs))
            {
                window.Update(nowMs, limit, roundSeconds: 0.01);
            }

            window.CountCommitted(Math.Min(window.Bytes, 20_000_000));
        }

        Assert.Equal(100_000_000, window.Bytes);
    }
}
