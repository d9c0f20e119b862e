using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Shares;

/// <summary>The APIs that run share groups.</summary>
internal static class ShareApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.ShareGroupHeartbeat,
            Parts(Group(Read), Topic(Describe)),
            broker => new ShareGroupHeartbeatHandler(
                broker.Coordinators.Groups, broker.Coordinators.Shares, broker.Topics)),
        Api.OfBrokers(
            ApiKey.ShareGroupDescribe,
            Parts(Group(Describe), Topic(Describe)),
            broker => new ShareGroupDescribeHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(
            ApiKey.ShareFetch,
            Parts(Group(Read), Topic(Read)),
            broker => new ShareFetchHandler(broker.Coordinators.Shares, broker.Hints, broker.Config.FetchBytesMax)),
        Api.OfBrokers(
            ApiKey.ShareAcknowledge,
            Parts(Group(Read), Topic(Read)),
            broker => new ShareAcknowledgeHandler(broker.Coordinators.Shares, broker.Hints)),
        Api.OfBrokers(
            ApiKey.DescribeShareGroupOffsets,
            Parts(Group(Describe), Topic(Describe)),
            broker => new DescribeShareGroupOffsetsHandler(broker.Coordinators.Shares, () => broker.Node.Rivals)),
        Api.OfBrokers(
            ApiKey.AlterShareGroupOffsets,
            Parts(Group(Read), Topic(Read)),
            broker => new AlterShareGroupOffsetsHandler(broker.Coordinators.Shares, broker.Topics, broker.Changes)),
        Api.OfBrokers(
            ApiKey.DeleteShareGroupOffsets,
            Parts(Group(Delete), Topic(Read)),
            broker => new DeleteShareGroupOffsetsHandler(broker.Coordinators.Shares, broker.Changes)),

        // What brokers ask a share coordinator.
        OfCoordinator(ApiKey.InitializeShareGroupState, ShareStateHandlers.Initialize),
        OfCoordinator(ApiKey.ReadShareGroupState, ShareStateHandlers.Read),
        OfCoordinator(ApiKey.WriteShareGroupState, ShareStateHandlers.Write),
        OfCoordinator(ApiKey.DeleteShareGroupState, ShareStateHandlers.Delete),
        OfCoordinator(ApiKey.ReadShareGroupStateSummary, ShareStateHandlers.Summarize),
    ];

    private static Api OfCoordinator(ApiKey key, Func<ShareStateStore, RequestHandler> handler) =>
        Api.OfBrokers(key, Parts(OnCluster(ClusterAction)), broker => handler(broker.Coordinators.Shares.Store));
}
