using FastLog.Cluster.Failover;
using FastLog.Cluster.Health;
using FastLog.Platform;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Tests.Health;

public sealed class StallListTests
{
    private readonly QueueProgress _queue = new(QueueKind.Disk, "/a");
    private readonly RecordingLogger _log = new();
    private readonly StallList _list;
    private DateTimeOffset _now = new(2027, 1, 2, 3, 4, 10, TimeSpan.Zero);

    public StallListTests() => _list = new StallList(nodeId: 7, _log);

    [Fact]
    public void A_stall_says_what_waits_and_since_when_and_is_logged_once()
    {
        var stall = Assert.Single(Look(4, 5, 6, 7));

        Assert.Equal("disk-stuck", stall.Name);
        Assert.Equal(
            "the disk queue '/a' of node 7 has been held up since 2027-01-02 03:04:07 UTC, at /a/f", stall.Text);
        Assert.Contains(stall.Text, Assert.Single(_log.Lines));
        Assert.Empty(Look(0));
        Assert.Contains("no longer held up", _log.Lines[^1]);
    }

    [Fact]
    public void Work_that_is_old_at_one_look_only_is_no_stall()
    {
        Assert.Empty(Look(0, 60));
        Assert.Empty(Look(0));
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void A_queue_that_stalls_again_and_again_is_logged_once_a_minute()
    {
        for (var round = 0; round < 10; round++)
        {
            Assert.Single(Look(0, 1, 2, 3, 4, 5, 6, 7, 8, 9));
        }

        Assert.Equal(2, _log.Of(LogLevel.Warning).Count);
    }

    [Fact]
    public void Every_kind_of_queue_has_advice() => Assert.All(
        Enum.GetValues<QueueKind>(),
        kind => Assert.NotNull(Stall.FindAdvice(Stall.Of(7, new(kind, "q"), _now, null).Name)));

    // One look each second; the answer is that of the last.
    private IReadOnlyList<Stall> Look(params int[] ageSeconds) => Array.ConvertAll(
        ageSeconds, age => _list.Look([(_queue, (TimeSpan.FromSeconds(age), "/a/f"))], _now = _now.AddSeconds(1)))[^1];
}
