using FastLog.Client;
using static System.FormattableString;

namespace FastLog.Operations.Groups;

/// <summary>Says why a group is in trouble, and what to do; asks nobody.</summary>
internal static class GroupFindings
{
    private const int RebalancesJudgedMax = 6;

    // One partition with this share of the lag is a problem that more consumers cannot solve.
    private const double SkewedShare = 0.8;

    public static IEnumerable<(string Reason, string Advice)> Of(GroupReport report)
    {
        var (outlook, lag) = (report.Standing.Outlook, report.Lag);
        if (outlook.KeepsRebalancing && report.Rebalances.Count > 0)
        {
            yield return Restless(report.Rebalances);
        }

        if (lag.Partitions.FirstOrDefault(one => one.Partition == outlook.StalledPartition) is { Lag: > 0 } stalled)
        {
            yield return Stalled(lag, stalled, GroupStanding.ShowTime(outlook.StalledMs ?? 0));
        }
        else if (outlook.Trend == LagTrend.FallingBehind)
        {
            yield return FallingBehind(lag, outlook);
        }

        // Every new group is without a commit for a moment.
        if (report.Standing.LacksCommit && outlook.Trend >= LagTrend.Steady)
        {
            yield return lag.Partitions.Where(one => one.Uncommitted > 0).ToList() is { Count: > 0 } held
                ? Uncommitted(held, outlook)
                : UncommittedInRebalance(outlook);
        }

        if (lag.Partitions.Where(one => one.IsBeyondEnd).ToList() is [var beyond, .. var others])
        {
            yield return (
                $"The group's offset in {beyond.Partition} is {beyond.Committed}, beyond the end of the log at "
                    + $"{beyond.End}.{Likewise(others.Count)}",
                "The log was truncated or restored, or the offset was set by mistake. Its consumers go on where "
                    + "auto.offset.reset says, or skip records if the log reaches that offset first. Stop them, and "
                    + "choose an offset with 'fastlog group reset-offsets'.");
        }

        if (report.Standing.Expired is > 0 and var expired)
        {
            yield return (
                Invariant($"Up to {expired:N0} records were deleted before the group got there. They are not lag."),
                "Its consumers go on where auto.offset.reset says. To lose no more, raise the topic's retention.");
        }
        else if (outlook.OvertakenInMs is < TimeSpan.MillisecondsPerDay and var ms)
        {
            yield return (
                "Retention may delete records that the group has not read "
                    + (ms == 0 ? "at any moment." : $"in {GroupStanding.ShowTime(ms)}."),
                "Raise retention.ms or retention.bytes of its topics until it has caught up.");
        }
    }

    private static (string, string) Restless(IReadOnlyList<GroupRebalance> rebalances)
    {
        // Members join because they were gone, and the others rejoin then. So the way they went is the cause.
        var usual = rebalances.Take(RebalancesJudgedMax).GroupBy(one => one.Cause)
            .MaxBy(same => (same.Key is not (RebalanceCause.Joined or RebalanceCause.Rejoined), same.Count()))!.First();
        var advice = usual.Cause switch
        {
            RebalanceCause.SessionExpired => "Look for crashes, long pauses or network faults of that client, or "
                + "raise its session timeout.",
            RebalanceCause.TooSlow => "Lower that client's max.poll.records, or raise its max.poll.interval.ms.",
            RebalanceCause.Left or RebalanceCause.Joined => "Unless you are deploying it, read that client's log: it "
                + "keeps restarting, or exceeds max.poll.interval.ms between polls. With group.instance.id, a restart "
                + "needs no rebalance.",
            RebalanceCause.TopicsChanged => "Subscribe to fewer topics that are created and deleted.",
            RebalanceCause.NotStored => "'fastlog cluster health' says why __consumer_offsets takes no writes.",
            _ => "Let all members subscribe once, to the same topics and with the same settings.",
        };
        return ($"The group keeps rebalancing, mostly because {GroupReport.ReasonFor(usual)}.", advice);
    }

    private static (string, string) Stalled(GroupLag lag, PartitionLag stalled, string time)
    {
        var group = lag.Group;
        var rest = $"its offset in {stalled.Partition} has stayed at {stalled.Committed} for at least {time}";
        return stalled switch
        {
            _ when group.Members.Count == 0 => (
                $"The group has no members, and {rest}.",
                "Start its consumers, or delete the group if nobody needs it."),
            { Unread.WaitsForTransaction: true } => (
                $"An open transaction holds the group up: {rest}.",
                "Find it with 'fastlog transaction list --state Ongoing', and restart its producer."),
            _ when group.Type == "share" => (
                $"The group does not finish a record: {rest}.",
                "Unless its deliveries are delayed on purpose, read the logs of its members."),
            { Owner: { } owner } => (
                $"The group is stuck: {rest}, although {GroupReport.NameOf(owner.ClientId, owner.Host)} has that "
                    + $"partition. Records wait in {lag.Partitions.Count(one => one.Owner == owner && one.Lag > 0)} of "
                    + $"that member's {Plural.Partitions(owner.Assignment.Count)}.",
                "That client hangs, fails on a record, or does not commit. Read its log, then restart it or remove "
                    + "the member. To skip a bad record, stop the group and reset its offsets."),
            _ => (
                $"No member of the group reads {stalled.Partition}: {rest}.",
                "If the group is rebalancing, look for a member that does not respond. If it no longer needs the "
                    + "topic, delete those offsets with 'fastlog group delete GROUP --topic TOPIC'."),
        };
    }

    private static (string, string) FallingBehind(GroupLag lag, GroupOutlook outlook)
    {
        var worst = lag.Partitions.FirstOrDefault(one => one.Partition == outlook.WorstPartition);
        if (worst is null || lag.Partitions.Count == 1
            || outlook.WorstGrowthPerSecond < SkewedShare * outlook.GrowthPerSecond)
        {
            return (
                $"The group reads more slowly than producers write: its lag grows by {Rate(outlook.GrowthPerSecond)}.",
                Relief(lag));
        }

        var reader = worst.Owner is { } owner ? GroupReport.NameOf(owner.ClientId, owner.Host) : "its consumer";
        return (
            $"The group reads {worst.Partition} more slowly than producers write: its lag there grows by "
                + $"{Rate(outlook.WorstGrowthPerSecond)}.",
            lag.Group.Members.Count == 0 || lag.Group.Type == "share"
                ? Relief(lag)
                : $"Check {reader}, and whether a few keys get most of the records.");

        static string Rate(double perSecond) => perSecond < 1.5
            ? Invariant($"{60 * perSecond:0.#} records a minute")
            : Invariant($"{perSecond:N0} records a second");
    }

    private static (string, string) Uncommitted(List<PartitionLag> partitions, GroupOutlook outlook)
    {
        var worst = partitions.MaxBy(one => (one.Partition == outlook.StalledPartition, one.Uncommitted))!;
        var reader = worst.Owner is { } owner ? GroupReport.NameOf(owner.ClientId, owner.Host) : "a member";
        var isStalled = worst.Partition == outlook.StalledPartition;
        return (
            $"The group has committed no offset in {worst.Partition}, although {reader} has that partition. "
                + Invariant($"Its log has {worst.Uncommitted:N0} {(worst.Uncommitted == 1 ? "record" : "records")}")
                + (isStalled ? $", and new ones have waited {GroupStanding.ShowTime(outlook.StalledMs ?? 0)}." : ".")
                + Likewise(partitions.Count - 1),
            "That client hangs, fails on its first record, or does not commit. Read its log."
                + (isStalled ? "" : " If it began at the end on purpose, this ends with its first commit."));
    }

    private static (string, string) UncommittedInRebalance(GroupOutlook outlook) => (
        $"The group is rebalancing, and has committed no offset in {outlook.WorstPartition}.",
        "A member may hang or fail on its first record there. Read the logs of the members.");

    private static string Likewise(int othersCount) =>
        othersCount == 0 ? "" : $" The same holds for {othersCount} more of its partitions.";

    private static string Relief(GroupLag lag)
    {
        var (worst, members) = (lag.Partitions.MaxBy(one => one.Lag), lag.Group.Members.Count);
        return members == 0 ? "It has no members. Start its consumers, unless they assign partitions themselves."
            : lag.Group.Type == "share" ? "Add consumers, or make them faster."
            : lag.Partitions.Count > 1 && worst is { Owner: { } owner } && worst.Lag >= SkewedShare * lag.Total
                ? $"Most of the lag is in {worst.Partition}. Check {GroupReport.NameOf(owner.ClientId, owner.Host)}, "
                    + "and whether a few keys get most of the records."
            : members < lag.Partitions.Count
                ? $"Add consumers, or make them faster: it has {members} for {lag.Partitions.Count} partitions."
            : "Each partition has its own consumer. Make them faster, or add partitions and consumers.";
    }
}
