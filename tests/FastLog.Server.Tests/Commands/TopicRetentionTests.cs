using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public sealed class TopicRetentionTests
{
    [Theory]
    [InlineData("delete", "CreateTime", "1000", 8_999, true)]
    [InlineData("compact,delete", "CreateTime", "1000", 0, true)]
    [InlineData("delete", "CreateTime", "1000", 9_000, false)]
    [InlineData("delete", "CreateTime", "1000", -1, false)]
    [InlineData("delete", "CreateTime", "-1", 0, false)]
    [InlineData("delete", "LogAppendTime", "1000", 0, false)]
    [InlineData("compact", "CreateTime", "1000", 0, false)]
    public void A_record_is_lost_only_where_its_own_timestamp_has_it_deleted(
        string policy, string timestampType, string retentionMs, long timestampMs, bool isLost)
    {
        var retention = TopicRetention.Of(
            "t",
            new Dictionary<string, string?>
            {
                ["cleanup.policy"] = policy,
                ["message.timestamp.type"] = timestampType,
                ["retention.ms"] = retentionMs,
            });

        Assert.Equal(isLost, retention.WhyLost(timestampMs, nowMs: 10_000) is not null);
    }

    [Fact]
    public void A_user_who_may_not_see_the_retention_is_told_the_permission() =>
        Assert.Contains("DescribeConfigs", new TopicRetention("t", 1, IsAssumed: true).WhyLost(0, nowMs: 10_000));
}
