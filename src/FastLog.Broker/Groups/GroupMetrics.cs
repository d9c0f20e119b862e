using System.Diagnostics.Metrics;
using FastLog.Broker.Lag;
using FastLog.Coordination;

namespace FastLog.Broker.Groups;

/// <summary>The instruments of the group coordinator: groups, commits, and how far groups are behind.</summary>
internal static class GroupMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "FastLog.Coordination";

    private const int GroupSeriesMax = 1000;
    private const int PartitionSeriesMax = 1000;

    /// <summary>Makes the instruments; they live as long as the meter.</summary>
    /// <returns>What they read.</returns>
    public static GroupGauges Attach(Meter meter, GroupCoordinator groups, LagWatch lags)
    {
        var figures = new GroupGauges(groups, lags, GroupSeriesMax, PartitionSeriesMax);
        meter.CreateObservableGauge(
            "fastlog.groups", figures.Groups, null, "Groups coordinated by this broker, by type and state.");
        meter.CreateObservableCounter(
            "fastlog.group.commits", () => figures.CommitsCount, null, "Offsets committed, one per partition.");
        meter.CreateObservableGauge(
            "fastlog.group.offsets", () => figures.OffsetsCount, null, "Committed offsets that are kept.");
        meter.CreateObservableGauge(
            "fastlog.group.lag.total",
            figures.LagByGroup,
            null,
            "Consumer lag: a group's unread offsets up to the high watermarks, by group.");
        meter.CreateObservableGauge(
            "fastlog.group.lag",
            figures.LagByPartition,
            null,
            "Consumer lag: unread offsets up to the high watermark, by group and partition.");
        meter.CreateObservableGauge(
            "fastlog.group.committed.offset",
            figures.OffsetsByPartition,
            null,
            "The committed offset, by group and partition, including partitions that other brokers lead.");
        meter.CreateObservableGauge(
            "fastlog.group.series.hidden",
            () => figures.HiddenGroupsCount,
            null,
            "Groups whose series are hidden because there are too many.");
        meter.CreateObservableGauge(
            "fastlog.group.offset.series.hidden",
            () => figures.HiddenOffsetsCount,
            null,
            "Committed offsets whose series are hidden because there are too many.");
        meter.CreateObservableGauge(
            "fastlog.group.behind",
            () => figures.OutlookByGroup(outlook => outlook.BehindMs / 1000.0),
            "s",
            "Consumer lag in time: the age of a group's oldest unread record; 0 when there is none.");
        meter.CreateObservableGauge(
            "fastlog.group.lag.growth.per.second",
            () => figures.OutlookByGroup(outlook => HasGrowth(outlook) ? outlook.Growth : null),
            null,
            "Records a second by which a group falls behind; negative while it catches up.");
        meter.CreateObservableGauge(
            "fastlog.group.catch.up",
            () => figures.OutlookByGroup(outlook => outlook.CaughtUpInMs / 1000.0),
            "s",
            "Time until a group that is catching up has no lag.");
        meter.CreateObservableGauge(
            "fastlog.group.retention.left",
            () => figures.OutlookByGroup(outlook => outlook.OvertakenInMs / 1000.0),
            "s",
            "Time until retention may delete records that a group has not read; absent unless it is heading there.");
        meter.CreateObservableGauge(
            "fastlog.group.uncommitted.records",
            () => figures.OutlookByGroup(outlook => outlook.Uncommitted),
            null,
            "Records in partitions that a group's members hold without a committed offset; they are not in its lag.");
        return figures;
    }

    // A group that is only moments behind has this metric from the first scrape on, even before it has a trend.
    public static bool HasGrowth(Outlook outlook) =>
        outlook.Trend != Trend.Unknown || outlook.BehindMs <= PartitionCourse.LateMsMin;
}
