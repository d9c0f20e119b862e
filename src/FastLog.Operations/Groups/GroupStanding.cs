using System.Text.Json.Serialization;
using FastLog.Client;
using static System.FormattableString;

namespace FastLog.Operations.Groups;

/// <summary>How far a group is behind in time, and where that is heading. Null means unknown or never.</summary>
/// <param name="BehindMs">The age of its oldest unread record, in the partitions with a committed offset.</param>
/// <param name="Expired">The offsets that were deleted before it read them.</param>
/// <param name="HasMembers">Whether consumers have joined it.</param>
/// <param name="Outlook">Its trend.</param>
public sealed record GroupStanding(long? BehindMs, long Expired, bool HasMembers, GroupOutlook Outlook)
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
        { LacksCommit: true } => Invariant($"{Uncommitted:N0} unread without a commit"),
        { Outlook.WorstPartition: { } partition, Partitions.Count: > 1 } => FurthestBehindBut(partition) is { } other
            ? $"furthest behind in {other}, worst trend in {partition}"
            : $"worst in {partition}",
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

    /// <summary>Whether records wait without a commit, and no partition with a commit does worse.</summary>
    [JsonIgnore]
    public bool LacksCommit => Uncommitted > 0 && !Partitions.Any(one =>
        one.Committed is not null && one.Partition == (Outlook.WorstPartition ?? Outlook.StalledPartition));

    private IReadOnlyList<PartitionLag> Partitions { get; init; } = [];

    // Members hold no partitions then, so only the broker knows those without a commit.
    private bool IsRebalancing { get; init; }

    // The outlook of a share group is joined from its leaders, and does not show whether one is missing.
    private bool IsWatchedAsOne { get; init; }

    public static GroupStanding Of(IReadOnlyList<PartitionLag> partitions, string state)
    {
        var committed = partitions.Where(one => one.Committed is not null).ToList();
        var isDone = partitions.Count > 0 && partitions.All(one => one.IsDone);
        return new(
            // The age of some partitions alone would be too low, and look like good news.
            committed.TrueForAll(one => one.BehindMs is not null) ? committed.Max(one => one.BehindMs) : null,
            // A single offset may have been a transaction marker.
            committed.Sum(one => one.Unread?.Expired > 1 ? one.Unread.Expired : 0),
            state != "Empty",
            new(isDone ? LagTrend.CaughtUp : LagTrend.Unknown))
        {
            RankMs = partitions.Select(RankMsOf).DefaultIfEmpty().Max(),
            Uncommitted = partitions.Sum(one => one.Uncommitted) ?? 0,
            BeyondEnd = partitions.FirstOrDefault(one => one.IsBeyondEnd)?.Partition,
            Partitions = partitions,
            IsRebalancing = state is not ("Stable" or "Empty"),
            IsWatchedAsOne = partitions.Count > 0 && partitions.All(one => one is { End: not null, IsShared: false }),
        };

        static long RankMsOf(PartitionLag one) =>
            one.IsDone ? 0 : (one.IsBeyondEnd ? null : one.BehindMs) ?? OutlookAgeMsMax;
    }

    public static GroupStanding Of(SurveyedGroup group) => group.Standing;

    /// <summary>Adds the broker's outlook. That is some seconds older, so it cannot decide whether there is lag.
    /// </summary>
    public GroupStanding With(GroupOutlook? told) => this with
    {
        Uncommitted = KnowsMore(told) ? Math.Max(Uncommitted, told!.UncommittedRecords) : Uncommitted,
        Outlook = told switch
        {
            null => Outlook,
            // Only members can take records from a queue, however lately these came.
            { Trend: LagTrend.CaughtUp or LagTrend.KeepingUp or LagTrend.CatchingUp }
                when !HasMembers && Partitions.Any(one => one is { IsShared: true, Lag: > 0 }) =>
                told with { Trend = LagTrend.Stalled, CaughtUpInMs = null },
            _ when (Outlook.Trend == LagTrend.CaughtUp && !KnowsMore(told)) || IsTooGood(told) =>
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

    /// <summary>The partition that gives the group its time behind; null if this one does, or none is known to.
    /// </summary>
    private TopicAndPartition? FurthestBehindBut(TopicAndPartition partition) =>
        BehindMs > 0 && !Partitions.Any(one => one.Partition == partition && one.BehindMs == BehindMs)
            ? Partitions.FirstOrDefault(one => one.BehindMs == BehindMs)?.Partition
            : null;

    private bool KnowsMore(GroupOutlook? told) => IsRebalancing && told is { UncommittedRecords: > 0 };

    /// <summary>Whether good news leaves out a partition: one whose leader does not answer, one that a queue's last
    /// worker never began, or one that FastLog up to 0.7.0 does not watch.</summary>
    private bool IsTooGood(GroupOutlook told) =>
        told.Trend is LagTrend.CaughtUp or LagTrend.KeepingUp or LagTrend.CatchingUp
        && (BeyondEnd is not null
            || (Uncommitted > 0 && told.UncommittedRecords == 0)
            || Partitions.Any(one => one.End is null || (one.IsMissing && !HasMembers)));
}
