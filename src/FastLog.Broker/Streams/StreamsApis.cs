using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Streams;

/// <summary>The APIs that run streams groups. Their offsets go through those of all groups.</summary>
internal static class StreamsApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.StreamsGroupHeartbeat,
            Parts(Group(Read), Topic(Describe)),
            broker => new StreamsGroupHeartbeatHandler(
                broker.Coordinators.Groups, new StreamsFeature(broker.View, broker.Config), broker.Topics)),
        Api.OfBrokers(
            ApiKey.StreamsGroupDescribe,
            Parts(Group(Describe), Topic(Describe)),
            broker => new StreamsGroupDescribeHandler(
                broker.Coordinators.Groups, new StreamsFeature(broker.View, broker.Config))),
        Api.OfBrokers(
            ApiKey.StreamsGroupTopologyDescriptionUpdate, Parts(Group(Read)), _ => new TopologyDescriptionHandler()),
    ];
}
