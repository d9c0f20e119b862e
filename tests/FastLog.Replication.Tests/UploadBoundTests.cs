using FastLog.Configs;
using FastLog.Replication.Tiering;
using FastLog.Storage.Logs;

namespace FastLog.Replication.Tests;

/// <summary>When segments that wait for upload are about to break a bound of their topic.</summary>
public sealed class UploadBoundTests
{
    [Theory]
    [InlineData("retention.ms", "-1", false)]
    [InlineData("local.retention.bytes", "1", true)]
    [InlineData("local.retention.bytes", "1000", true)]
    [InlineData("local.retention.bytes", "1100", false)]
    [InlineData("local.retention.ms", "120000", true)]
    [InlineData("local.retention.ms", "130000", false)]
    [InlineData("segment.ms", "120000", true)]
    [InlineData("segment.ms", "130000", false)]
    public void A_closed_segment_is_at_a_bound_from_half_of_it_until_its_upload(string key, string value, bool isAt)
    {
        var clock = new ManualClock();
        var backlog = new UploadBacklog(clock);
        var topic = new TopicConfig(BrokerConfigValues.Defaults, new Dictionary<string, string> { [key] = value });
        var closed = new SegmentRange(0, 10, SizeInBytes: 5000, clock.NowMs, IsActive: false);
        var active = new SegmentRange(10, 11, SizeInBytes: 500, clock.NowMs, IsActive: true);

        backlog.Note([closed, active], topic.Settings);
        clock.Advance(60_000);
        Assert.Equal(isAt, backlog.IsAtBound);

        backlog.Note([active], topic.Settings);
        Assert.False(backlog.IsAtBound);
    }
}
