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

    /// <summary>The trend in a word or two.</summary>
    public string Label => Outlook.Trend switch
    {
        LagTrend.CaughtUp => "caught up",
        LagTrend.KeepingUp => "keeping up",
        LagTrend.CatchingUp => "catching up",
        LagTrend.Steady => "not catching up",
        LagTrend.FallingBehind => "falling behind",
        LagTrend.Stalled => HasMembers ? "stuck" : "not reading",
        _ => "no trend yet",
    };

    /// <summary>What comes of it, in words.</summary>
    public string? Forecast => Expired > 0 ? Invariant($"{Expired:N0} expired unread") : Outlook switch
    {
        { OvertakenInMs: 0 } => "retention may overtake it now",
        { OvertakenInMs: { } ms } => $"retention overtakes it in {ShowTime(ms)}",
        { CaughtUpInMs: { } ms } => $"caught up in {ShowTime(ms)}",
        _ => null,
    };

    public static GroupStanding Of(IReadOnlyList<PartitionLag> partitions, string state)
    {
        // The age of some partitions alone would be too low, and look like good news.
        var committed = partitions.Where(one => one.Committed is not null).ToList();
        // A member may hang before its first commit.
        var isDone = committed.Count > 0 && partitions.All(one => one.Lag == 0 || one is { Committed: null, End: 0 });
        return new(
            committed.TrueForAll(one => one.BehindMs is not null) ? committed.Max(one => one.BehindMs) : null,
            // A single offset may have been a transaction marker.
            committed.Sum(one => one.Unread?.Expired > 1 ? one.Unread.Expired : 0),
            state != "Empty",
            new(isDone ? LagTrend.CaughtUp : LagTrend.Unknown))
        {
            RankMs = committed.Max(one => one.BehindMs ?? (long?)OutlookAgeMsMax) ?? 0,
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
            _ when Outlook.Trend == LagTrend.CaughtUp => Outlook with { KeepsRebalancing = told.KeepsRebalancing },
            { Trend: LagTrend.CaughtUp } =>
                told with { Trend = BehindMs is > 0 and <= OutlookAgeMsMax ? LagTrend.KeepingUp : LagTrend.Unknown },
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
}
