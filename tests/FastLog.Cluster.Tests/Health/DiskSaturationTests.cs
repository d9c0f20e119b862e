using FastLog.Cluster.Failover;
using FastLog.Cluster.Health;

namespace FastLog.Cluster.Tests.Health;

/// <summary>When health names a disk whose commits keep queueing.</summary>
public sealed class DiskSaturationTests
{
    private readonly DiskSaturation _saturation = new();
    private DeviceWork _work;
    private double _queuedSeconds;
    private double _now;

    [Theory]
    [InlineData(20e6, "log.disk.bytes.per.second says 20.0 MB/s")]
    [InlineData(0, "has moved 12.0 MB/s before")]
    public void A_disk_that_has_degraded_is_named_soon_in_spite_of_calm_moments(double configured, string usual)
    {
        _work = _work with { ConfiguredRate = configured };
        Assert.All(Run(100, megabytes: 12, queuedSeconds: 0), found => Assert.Null(found));
        for (var i = 0; i < 7; i++)
        {
            Run(3, megabytes: 5, queuedSeconds: 1);
            Run(1, megabytes: 5, queuedSeconds: 0);
        }

        var check = SaturationCheck.Of(Assert.NotNull(Run(1, 5, 1)[0]), "/data of node 3", journalFolder: null);

        Assert.Equal(
            "commits keep queueing for the disk under /data of node 3, so producers wait. "
                + $"The disk moves 5.0 MB/s, but {usual}",
            check.Reason);
        Assert.Equal(check, AilmentCheck.Of("disk-saturated", check.Reason));
        var facts = new NodeFacts(3, ControllerId: 1, [], new(1, 100)) { SaturatedDisks = [check] };
        Assert.Contains(check, HealthReport.Of(facts).Checks);
    }

    [Theory]
    [InlineData(20e6)]
    [InlineData(0)]
    public void A_minute_at_the_peak_gets_no_warning_but_lasting_overload_does(double configured)
    {
        _work = _work with { ConfiguredRate = configured };

        Assert.All([.. Run(60, 0, 0), .. Run(70, 20, 1), .. Run(90, 0, 0)], found => Assert.Null(found));
        Assert.True(Run(75, 20, 1)[^1] is { Rate: 20e6, UsualRate: null });
    }

    [Fact]
    public void A_warning_lasts_until_the_queue_has_ended()
    {
        Run(75, 20, 1);

        Assert.All(Run(200, 20, 0.5), found => Assert.NotNull(found));
        Assert.Null(Run(10, 10, 0)[^1]);
    }

    [Fact]
    public void Commits_that_take_seconds_count_with_their_whole_time()
    {
        _work = _work with { ConfiguredRate = 20e6 };
        for (var i = 0; i < 5; i++)
        {
            Run(3, megabytes: 0, queuedSeconds: 0);
            Run(1, megabytes: 20, queuedSeconds: 4);
        }

        Assert.True(Run(1, 0, 0)[0] is { Rate: 5e6, UsualRate: 20e6 });
    }

    [Fact]
    public void Looks_in_which_no_commit_ends_count_for_the_rate()
    {
        for (var i = 0; i < 50; i++)
        {
            Run(1, megabytes: 0, queuedSeconds: 0);
            Run(1, megabytes: 10, queuedSeconds: 1.7);
        }

        Assert.InRange(Assert.NotNull(Run(1, 0, 0)[0]).Rate, 5e6, 5.2e6);
    }

    [Fact]
    public void A_journal_volume_is_named_too() => Assert.Contains(
        "/data or its journal volume /journal",
        SaturationCheck.Of(default, "/data", "/journal").Reason,
        StringComparison.Ordinal);

    private List<DiskSaturation.Finding?> Run(int seconds, int megabytes, double queuedSeconds)
    {
        List<DiskSaturation.Finding?> findings = [];
        for (var i = 0; i < seconds; i++)
        {
            _work = _work with { MovedBytes = _work.MovedBytes + (megabytes * 1_000_000L) };
            _queuedSeconds += queuedSeconds;
            findings.Add(_saturation.Look(_queuedSeconds, _work, ++_now));
        }

        return findings;
    }
}
