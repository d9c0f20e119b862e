using FastLog.Cluster.Failover;

namespace FastLog.Cluster.Tests.Failover;

/// <summary>A gauge whose probes each take a second. Rates are in MB/s.</summary>
public sealed class DiskThroughputTests
{
    private readonly DiskGauge _gauge = new();
    private long _nowMs;
    private long _movedBytes;

    [Theory]
    [InlineData(25, 0, 3, true)]
    [InlineData(50, 25, 700, false)]
    [InlineData(0, 25, 700, true)]
    [InlineData(0, 25, 60, false)]
    [InlineData(0, 0, 700, false)]
    public void Only_a_configured_or_long_known_rate_explains_a_probe(
        int configured, int learned, int seconds, bool isBusy) =>
        Assert.Equal(isBusy, Run(seconds, rate: 25, learned, configured)[^1]);

    [Theory]
    [InlineData(25, 0)]
    [InlineData(25, 12)]
    [InlineData(0, 12)]
    public void A_disk_that_hangs_or_degrades_is_never_busy_though_its_model_follows_it(int learnedBefore, int rate)
    {
        Run(seconds: 700, rate: 25, learnedBefore);

        Assert.DoesNotContain(true, Run(seconds: 2_000, rate, learned: 12));
    }

    private List<bool> Run(int seconds, int rate, int learned, int configured = 0)
    {
        List<bool> wasBusy = [];
        for (var tick = 1; tick <= 10 * seconds; tick++)
        {
            (_nowMs, _movedBytes) = (_nowMs + 100, _movedBytes + (rate * 100_000));
            if (tick % 10 == 0)
            {
                _gauge.OnProbed(hasRoom: true, _nowMs);
            }

            var work = new DeviceWork(_movedBytes, configured * 1e6, learned * 1e6);
            _gauge.Look(waitMs: 0, refusalsCount: 0, isAsked: true, _nowMs, work);
            wasBusy.Add(_gauge.IsBusy);
        }

        return wasBusy;
    }
}
