using System.Text.Json.Serialization;
using FastLog.Client;
using static System.FormattableString;

namespace FastLog.Operations.Groups;

/// <summary>How far a group is behind in time, and where that is heading. Null means unknown or never.</summary>
/// <param name="BehindMs">The age of its oldest unread record.</param>
/// <param name="Expired">The offsets that were deleted before it read them.</param>
/// <param name="HasMembers">Whether consumers have joined it.</param>
/// <param name="Outlook">Its trend.</param>
internal sealed record GroupStanding(long? BehindMs, long Expired, bool HasMembers, GroupOutlook Outlook)
{
    private const long OutlookAgeMsMax = 15_000;

    /// <summary>What lists sort by. An unknown age comes after groups that are late, and before those that keep up.
    /// </summary>
    [JsonIgnore]
    public long RankMs { get; private init; }

    /// <summary>The records in partitions that members hold without a committed offset. They are not lag.</summary>
    public long Uncommitted { get; private init; }

    /// <summary>The first partition whose committed offset is beyond the end of its log.</summary>
    public TopicAndPartition? BeyondEnd { get; private init; }

    /// <summary>The trend in a word or two.</summary>
    public string Label => Outlook.Trend switch
    {
        LagTrend.CaughtUp => "caught up",
        LagTrend.KeepingUp => "keeping up",
        LagTrend.CatchingUp => "catching up",
        LagTrend.Steady => "not catching up",
        LagTrend.FallingBehind => "falling behind",
        LagTrend.Stalled => HasMembers ? "stuck" : "not reading",
        _ => BeyondEnd is null ? "no trend yet" : "beyond the end",
    };

    /// <summary>Where the trouble is, in words.</summary>
    public string? Detail => this switch
    {
        { BeyondEnd: { } partition } => $"{partition} ends before the committed offset",
        { Uncommitted: > 0 } => Invariant($"{Uncommitted:N0} unread without a commit"),
        { Outlook.WorstPartition: { } partition, HasSeveralPartitions: true } => $"worst in {partition}",
        _ => null,
    };

    /// <summary>What comes of it, in words.</summary>
    public string? Forecast => Expired > 0 ? Invariant($"{Expired:N0} expired unread") : Outlook switch
    {
        { OvertakenInMs: 0 } => "retention may overtake it now",
        { OvertakenInMs: { } ms } => $"retention overtakes it in {ShowTime(ms)}",
        { CaughtUpInMs: { } ms } => $"caught up in {ShowTime(ms)}",
        _ => null,
    };

    private bool HasSeveralPartitions { get; init; }

    // The outlook of a share group is joined from its leaders, and does not show whether one is missing.
    private bool IsWatchedAsOne { get; init; }

    public static GroupStanding Of(IReadOnlyList<PartitionLag> partitions, string state)
    {
        var isDone = partitions.Count > 0
            && partitions.All(one => (one.Lag ?? one.Uncommitted) == 0 && !one.IsBeyondEnd);
        return new(
            // The age of some partitions alone would be too low, and look like good news.
            partitions.All(one => one.BehindMs is not null) ? partitions.Max(one => one.BehindMs) : null,
            // A single offset may have been a transaction marker.
            partitions.Sum(one => one is { Committed: not null, Unread.Expired: > 1 } ? one.Unread.Expired : 0),
            state != "Empty",
            new(isDone ? LagTrend.CaughtUp : LagTrend.Unknown))
        {
            RankMs = partitions.Max(one => (one.IsBeyondEnd ? null : one.BehindMs) ?? (long?)OutlookAgeMsMax) ?? 0,
            Uncommitted = partitions.Sum(one => one.Uncommitted) ?? 0,
            BeyondEnd = partitions.FirstOrDefault(one => one.IsBeyondEnd)?.Partition,
            HasSeveralPartitions = partitions.Count > 1,
            IsWatchedAsOne = partitions.Count > 0 && partitions.All(one => one is { End: not null, ShareLag: null }),
        };
    }

    public static GroupStanding Of(SurveyedGroup group) => group.Standing;

    /// <summary>Adds the broker's outlook. That is some seconds older, so it cannot decide whether there is lag.
    /// </summary>
    public GroupStanding With(GroupOutlook? told) => this with
    {
        Outlook = told switch
        {
            null => Outlook,
            _ when Outlook.Trend == LagTrend.CaughtUp || IsTooGood(told) =>
                Outlook with { KeepsRebalancing = told.KeepsRebalancing },
            // What is unread has come since the broker looked.
            { Trend: LagTrend.CaughtUp } when IsWatchedAsOne || BehindMs is > 0 and <= OutlookAgeMsMax =>
                told with { Trend = LagTrend.KeepingUp },
            { Trend: LagTrend.CaughtUp } => told with { Trend = LagTrend.Unknown },
            _ => told,
        },
    };

    internal static string ShowTime(long ms) => (ms / 1000.0) switch
    {
        < 100 and var seconds => Invariant($"{Math.Max(1, seconds):0} s"),
        < 100 * 60 and var seconds => Invariant($"{seconds / 60:0} min"),
        < 48 * 3600 and var seconds => Invariant($"{seconds / 3600:0} h"),
        var seconds => Invariant($"{seconds / 86400:0} d"),
    };

    /// <summary>Whether good news leaves out a partition, as that of FastLog up to 0.7.0 does.</summary>
    private bool IsTooGood(GroupOutlook told) =>
        told.Trend is LagTrend.CaughtUp or LagTrend.KeepingUp or LagTrend.CatchingUp
        && (BeyondEnd is not null || (Uncommitted > 0 && told.UncommittedRecords == 0));
}
