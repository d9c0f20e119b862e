using FastLog.Broker.Groups;
using FastLog.Broker.Lag;

namespace FastLog.Broker.Tests.Lag;

public sealed class GrowthMetricTests
{
    [Theory]
    [InlineData(2_000L, true)]
    [InlineData(60_000L, false)]
    [InlineData(null, false)]
    public void A_group_without_a_trend_has_the_metric_only_while_it_is_moments_behind(long? behindMs, bool hasIt)
    {
        Assert.Equal(hasIt, GroupMetrics.HasGrowth(new Outlook(Trend.Unknown, behindMs)));
    }
}
