using FastLog.Broker.Coordinators;
using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Groups;

/// <summary>The APIs that find coordinators, run consumer groups and keep their offsets.</summary>
internal static class GroupApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.FindCoordinator,
            Parts(Group(Describe), TransactionalId(Describe), OnCluster(ClusterAction)),
            broker => new FindCoordinatorHandler(
                broker.View, broker.Topics, broker.Coordinators, () => broker.Node.Rivals)),
        Api.OfBrokers(ApiKey.JoinGroup, Parts(Group(Read)), broker => new JoinGroupHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(ApiKey.SyncGroup, Parts(Group(Read)), broker => new SyncGroupHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(ApiKey.Heartbeat, Parts(Group(Read)), broker => new HeartbeatHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(
            ApiKey.LeaveGroup,
            Parts(Group(Read)),
            broker => new LeaveGroupHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(
            ApiKey.ConsumerGroupHeartbeat,
            Parts(Group(Read), Topic(Describe)),
            broker => new ConsumerGroupHeartbeatHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(
            ApiKey.OffsetCommit,
            Parts(Group(Read), Topic(Read)),
            broker => new OffsetCommitHandler(broker.Coordinators.Groups, () => broker.View.Image, broker.Changes)),
        Api.OfBrokers(
            ApiKey.OffsetFetch,
            Parts(Group(Describe), Topic(Describe)),
            broker => new OffsetFetchHandler(broker.Coordinators.Groups, () => broker.View.Image)),
        Api.OfBrokers(
            ApiKey.OffsetDelete,
            Parts(Group(Delete), Topic(Read)),
            broker => new OffsetDeleteHandler(broker.Coordinators.Groups, broker.Changes)),
        Api.OfBrokers(
            ApiKey.ListGroups,
            Parts(Group(Describe, Describe)),
            broker => new ListGroupsHandler(broker.Coordinators)),
        Api.OfBrokers(
            ApiKey.DescribeGroups,
            Parts(Group(Describe)),
            broker => new DescribeGroupsHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(
            ApiKey.ConsumerGroupDescribe,
            Parts(Group(Describe), Topic(Describe)),
            broker => new ConsumerGroupDescribeHandler(broker.Coordinators.Groups)),
        Api.OfBrokers(
            ApiKey.DeleteGroups,
            Parts(Group(Delete)),
            broker => new DeleteGroupsHandler(
                broker.Coordinators.Groups, broker.Coordinators.Shares.Groups, broker.Changes)),
    ];
}
