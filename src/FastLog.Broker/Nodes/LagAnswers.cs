using FastLog.Broker.Authorization;
using FastLog.Broker.Lag;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Nodes;

/// <summary>Answers what one DescribeCluster asks about unread records, outlooks and rebalances.</summary>
internal sealed class LagAnswers(ClientService broker, RequestContext context, DescribeClusterResponse response)
{
    public static bool AreAskedBy(DescribeClusterRequest request) =>
        request.UnreadFrom.Count > 0 || AsksForOutlooks(request) || request.RebalancesOfGroup is not null;

    // Thousands of groups take too long for a socket's thread.
    public Task AddAsync(DescribeClusterRequest request) => NodeEnvironment.Current.Run(() => AnswerAsync(request));

    private async Task AnswerAsync(DescribeClusterRequest request)
    {
        var isNode = context.MayBeNode();
        var positions = request.UnreadFrom.Take(UnreadRecords.PositionsMax).Select(at =>
            isNode || MaySeeTopic(at.Topic) ? new Position(at.Topic, at.PartitionIndex, at.Offset) : (Position?)null);
        response.Unread.AddRange(await broker.Lags.Unread.FindAsync(positions).ConfigureAwait(false));
        if (AsksForOutlooks(request))
        {
            AddOutlooks(request, await broker.Lags.ReadAsync().ConfigureAwait(false));
        }

        if (request.RebalancesOfGroup is { } groupId)
        {
            AddRebalances(groupId);
        }
    }

    private static bool AsksForOutlooks(DescribeClusterRequest request) =>
        request.OutlookOfGroups.Count > 0 || request.IncludeTroubledGroups;

    private void AddOutlooks(DescribeClusterRequest request, IReadOnlyDictionary<string, WatchedGroup> watched)
    {
        var wallMs = broker.Time.GetUtcNow().ToUnixTimeMilliseconds();
        HashSet<string> restless = [];
        HashSet<string> active = [];
        LookAtShards(shard =>
        {
            foreach (var group in shard.Groups.All)
            {
                if (group.Rebalances.AreFrequent(wallMs))
                {
                    restless.Add(group.Id);
                }

                if (!group.IsEmpty)
                {
                    active.Add(group.Id);
                }
            }
        });

        // Most groups without members are simply not used any more.
        var troubled = active.Where(id => watched.GetValueOrDefault(id) is { Outlook.IsTroubled: true });
        var asked = request.OutlookOfGroups.Union(request.IncludeTroubledGroups ? troubled.Concat(restless) : []);
        foreach (var id in asked.Where(MaySeeGroup))
        {
            if (watched.TryGetValue(id, out var group) && group.Known.Topics.Split(',').All(MaySeeTopic))
            {
                Add(id, group.Outlook, restless.Contains(id));
            }
            else if (restless.Contains(id))
            {
                Add(id, new(Trend.Unknown, BehindMs: null), keepsRebalancing: true);
            }
        }
    }

    private void Add(string groupId, Outlook outlook, bool keepsRebalancing) => response.Outlooks.Add(new()
    {
        GroupId = groupId,
        Trend = outlook.Trend.ToString(),
        Growth = outlook.Growth,
        CaughtUpInMs = outlook.CaughtUpInMs ?? -1,
        OvertakenInMs = outlook.OvertakenInMs ?? -1,
        StalledTopic = outlook.Stall?.Position.Topic,
        StalledPartition = outlook.Stall?.Position.Index ?? -1,
        StalledMs = outlook.Stall?.Ms ?? -1,
        KeepsRebalancing = keepsRebalancing,
        WorstTopic = outlook.Worst?.Position.Topic,
        WorstPartition = outlook.Worst?.Position.Index ?? 0,
        WorstGrowth = outlook.Worst?.Growth ?? 0,
        Uncommitted = outlook.Uncommitted,
    });

    private void AddRebalances(string groupId)
    {
        if (MaySeeGroup(groupId))
        {
            LookAtShards(shard => response.Rebalances.AddRange(shard.Groups.Find(groupId)?.Rebalances.List() ?? []));
        }
        else
        {
            response.ErrorCode = ErrorCode.GroupAuthorizationFailed;
        }
    }

    private void LookAtShards(Action<GroupShard> look)
    {
        foreach (var runner in broker.Coordinators.Groups.Shards.Runners)
        {
            runner.Look(look);
        }
    }

    private bool MaySeeTopic(string topic) => context.Allows(AclOperation.Describe, AclResourceType.Topic, topic);

    private bool MaySeeGroup(string id) => context.Allows(AclOperation.Describe, AclResourceType.Group, id);
}
