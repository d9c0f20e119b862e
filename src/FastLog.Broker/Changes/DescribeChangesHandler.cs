using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using static FastLog.Metadata.Images.ChangeKinds;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Changes;

/// <summary>DescribeChanges: a user sees the history of what the user may describe.</summary>
internal sealed class DescribeChangesHandler(IBrokerView broker)
    : RequestHandler<DescribeChangesRequest, DescribeChangesResponse>
{
    // A search may read the whole history, which is too long for the thread of a socket.
    internal override ValueTask<DescribeChangesResponse> HandleAsync(
        RequestContext context, DescribeChangesRequest request) =>
        new(NodeEnvironment.Current.Run(() => Search(context, request)));

    private static bool Matches(DescribeChangesRequest wanted, Change change) =>
        change.TimeMs >= wanted.SinceMs
        && Is(wanted.Kind, change.Kind)
        && (Is(wanted.User, change.Author.User) || change.Author.User == $"User:{wanted.User}")
        && ((Is(wanted.ResourceType, change.ResourceType) && Is(wanted.Resource, change.Resource))
            || (wanted.ResourceType == change.ResourceType && change.IsOfAclOver(wanted.Resource))
            || (change.Topic.Length > 0
                && Is(wanted.ResourceType, Change.TopicType)
                && Is(wanted.Resource, change.Topic)));

    private static bool Is(string wanted, string actual) => wanted.Length == 0 || wanted == actual;

    /// <summary>What the sender may know of an entry; null for nothing.</summary>
    private static Change? Shown(RequestContext context, Change change)
    {
        var (type, name) = change switch
        {
            { Kind: AclCreated or AclDeleted } => (AclResourceType.Cluster, AclBinding.ClusterName),
            { ResourceType: Change.TopicType } => (AclResourceType.Topic, change.Resource),
            { ResourceType: Change.GroupType } => (AclResourceType.Group, change.Resource),
            _ => (AclResourceType.Cluster, AclBinding.ClusterName),
        };
        var hidesConfigs = change.Kind is TopicCreated or ConfigChanged or ThrottleChanged or QuotaChanged
            && !context.Allows(DescribeConfigs, type, name);
        return !context.Allows(Describe, type, name)
            || (change.Topic.Length > 0 && !context.Allows(Describe, AclResourceType.Topic, change.Topic))
            || (hidesConfigs && type == AclResourceType.Cluster)
                ? null

            // A new topic's first detail is its partitions and replicas, and the others are its configs.
            : hidesConfigs ? change with { Details = change.Kind == TopicCreated ? [change.Details[0]] : [] }
            : change;
    }

    /// <summary>A gap has lost the names, so it answers every search that one of its entries could have matched.
    /// </summary>
    private static DescribeChangesResponse.Gap? ShownGap(
        RequestContext context, DescribeChangesRequest wanted, Change gap)
    {
        var (kind, seesCluster) =
            (gap.Resource, context.Allows(Describe, AclResourceType.Cluster, AclBinding.ClusterName));
        var isShown = seesCluster
            ? wanted.User.Length == 0 || gap.MayHideChangesBy(wanted.User)
            : kind is not (AclCreated or AclDeleted) && gap.ResourceType is Change.TopicType or Change.GroupType;
        var matches = gap.TimeMs >= wanted.SinceMs
            && Is(wanted.Kind, kind)
            && (Is(wanted.ResourceType, gap.ResourceType)
                || (gap.Topic.Length > 0 && wanted.ResourceType == Change.TopicType));
        return !isShown || !matches ? null : new()
        {
            Kind = kind,
            ResourceType = gap.ResourceType,
            Count = gap.Count,
            FirstTimeMs = gap.FirstTimeMs,
            LastTimeMs = gap.TimeMs,
            Users = { gap.Details.Where(_ => seesCluster) },
        };
    }

    private DescribeChangesResponse Search(RequestContext context, DescribeChangesRequest request)
    {
        var byIsGap = broker.Image.Changes.All.Reverse().ToLookup(change => change.Kind == Gap);

        // The text is looked for last, so that it cannot probe what is hidden.
        var found = byIsGap[false]
            .Where(change => Matches(request, change))
            .Select(change => Shown(context, change)).OfType<Change>()
            .Where(change => change.Texts.Any(text => text.Contains(request.Text, StringComparison.OrdinalIgnoreCase)));
        var response = new DescribeChangesResponse();
        foreach (var change in found.OrderByDescending(change => change.TimeMs).Take(request.Limit))
        {
            response.Changes.Add(new() { Data = change.Encode() });
        }

        response.Gaps.AddRange(
            byIsGap[true].Select(gap => ShownGap(context, request, gap)).OfType<DescribeChangesResponse.Gap>());
        return response;
    }
}
