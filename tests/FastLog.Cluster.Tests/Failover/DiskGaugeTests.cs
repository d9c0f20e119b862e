using FastLog.Cluster.Failover;

namespace FastLog.Cluster.Tests.Failover;

public sealed class DiskGaugeTests
{
    private readonly DiskGauge _gauge = new();

    [Fact]
    public void A_slow_write_counts_until_a_sync_is_timed()
    {
        var gauge = new DiskGauge();
        Assert.Equal(DiskProbe.Write, LookAt(0));
        LookAt(3_000);
        gauge.OnProbed(hasRoom: true, 3_000);
        Assert.Equal((DiskProbe.Sync, 3_000L), (LookAt(3_100), gauge.SyncMs));

        gauge.OnProbed(hasRoom: true, 3_101);
        LookAt(3_200);
        Assert.Equal(1, gauge.SyncMs);

        DiskProbe? LookAt(long nowMs) => gauge.Look(waitMs: 0, refusalsCount: 0, isAsked: false, nowMs);
    }

    [Fact]
    public void A_disk_is_synced_only_while_it_or_another_looks_slow()
    {
        Assert.Equal(DiskProbe.Write, Probe(0));
        Assert.Null(Probe(100));
        Assert.Equal(DiskProbe.Sync, Probe(200, waitMs: 150));
        Assert.Equal(DiskProbe.Sync, Probe(700));
        Assert.Equal(DiskProbe.Write, Probe(3_000));
        Assert.Equal(-1, _gauge.SyncMs);
        Assert.Equal(DiskProbe.Sync, Probe(3_100, isAsked: true));
        Assert.False(_gauge.IsSuspect);
    }

    [Fact]
    public void A_write_that_hangs_counts_while_it_lasts()
    {
        _gauge.Look(waitMs: 0, refusalsCount: 0, isAsked: false, nowMs: 0);

        Assert.Null(_gauge.Look(waitMs: 0, refusalsCount: 0, isAsked: false, nowMs: 1_500));
        Assert.Equal((1_500, true), (_gauge.SyncMs, _gauge.IsSuspect));
    }

    [Fact]
    public void A_disk_is_full_from_a_refusal_until_it_has_room_and_refuses_no_more()
    {
        List<bool> seen = [];
        foreach (var (nowMs, refusalsCount, hasRoom) in
            new[] { (0, 0, false), (1_000, 1, false), (9_000, 1, true), (10_000, 2, true), (13_000, 2, true) })
        {
            _gauge.Look(waitMs: 0, refusalsCount, isAsked: false, nowMs);
            _gauge.OnProbed(hasRoom, nowMs);
            seen.Add(_gauge.IsFull);
        }

        Assert.Equal([false, true, true, true, false], seen);
    }

    private DiskProbe? Probe(long nowMs, long waitMs = 0, bool isAsked = false)
    {
        var probe = _gauge.Look(waitMs, refusalsCount: 0, isAsked, nowMs);
        if (probe is not null)
        {
            _gauge.OnProbed(hasRoom: true, nowMs + 5);
        }

        return probe;
    }
}
