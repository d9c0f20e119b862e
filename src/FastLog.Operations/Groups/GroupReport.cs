using FastLog.Client;

namespace FastLog.Operations.Groups;

/// <summary>All that the command line and the console show of one group.</summary>
public sealed record GroupReport(
    GroupLag Lag, GroupOutlook? Outlook, int? CoordinatorId, IReadOnlyList<GroupRebalance> Rebalances)
{
    public GroupStanding Standing { get; } = GroupStanding.Of(Lag.Partitions, Lag.Group.State).With(Outlook);

    /// <summary>What is wrong with it, the cause first, each with its remedy.</summary>
    public IEnumerable<(string Reason, string Advice)> Findings => GroupFindings.Of(this);

    /// <exception cref="KafkaException">GroupIdNotFound, ...</exception>
    public static async Task<GroupReport> ReadAsync(AdminClient admin, string id, CancellationToken cancellationToken)
    {
        var lag = await GroupLag.ReadAsync(admin, id, cancellationToken).ConfigureAwait(false);
        var outlooks = await admin.DescribeGroupOutlooksAsync([id], cancellationToken).ConfigureAwait(false);
        var (coordinatorId, rebalances) =
            await admin.DescribeGroupCoordinationAsync(id, cancellationToken).ConfigureAwait(false);
        return new(lag, outlooks.GetValueOrDefault(id), coordinatorId, rebalances);
    }

    /// <summary>The reason for a rebalance, in words.</summary>
    public static string ReasonFor(GroupRebalance rebalance)
    {
        var who = NameOf(rebalance.ClientId, rebalance.Host)
            + (rebalance.MembersCount > 1 ? $" and {rebalance.MembersCount - 1} more" : "");
        var what = rebalance.Cause switch
        {
            RebalanceCause.Joined => $"{who} joined",
            RebalanceCause.Left => $"{who} left",
            RebalanceCause.SessionExpired => $"{who} stopped sending heartbeats",
            RebalanceCause.TooSlow => $"{who} did not finish a rebalance in time",
            RebalanceCause.MemberChanged => $"{who} changed subscriptions or settings",
            RebalanceCause.Rejoined => $"{who} asked for a new assignment",
            RebalanceCause.TopicsChanged => "subscribed topics or their partitions changed",
            RebalanceCause.ProtocolChanged => "the group went back to the classic protocol",
            RebalanceCause.GroupTooLarge => "the group had more members than group.max.size",
            RebalanceCause.NotStored => "the coordinator could not store the assignment",
            _ => "the cause is unknown to this version",
        };
        return rebalance.ClientReason is { } reason ? $"{what} ({reason})" : what;
    }

    internal static string NameOf(string? clientId, string? host) =>
        $"{(string.IsNullOrEmpty(clientId) ? "a client" : $"client {clientId}")} on {host?.TrimStart('/')}";
}
