using FastLog.Broker.Forwarding;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Nodes;

/// <summary>The APIs that describe and change the nodes of a cluster, and those that nodes ask a controller.</summary>
internal static class NodeApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.ApiVersions, Nothing, broker => new ApiVersionsHandler(broker.View) { ChecksIdentity = true }),
        Api.OfControllers(ApiKey.ApiVersions, Nothing, controller => new ApiVersionsHandler(controller.View)),
        Api.OfBrokers(
            ApiKey.DescribeCluster,
            Nothing,
            broker => new DescribeClusterHandler(broker.View, DescribedNodes.Brokers, broker.Node.Events)
            {
                Details = new BrokerDetails(broker),
                Node = broker.Node,
                Schemas = broker.Registry.Leader,
            }),
        Api.OfControllers(
            ApiKey.DescribeCluster,
            Whole(Alter, or: ClusterAction),
            controller => new DescribeClusterHandler(controller.View, DescribedNodes.Controllers)
            {
                Node = controller.Node,
            }),
        Api.Forwarded(
            ApiKey.UpdateFeatures,
            Whole(Alter),
            active => new UpdateFeaturesHandler(active.View, active.Node.Controller)),
        Api.Forwarded(
            ApiKey.UnregisterBroker,
            Whole(Alter),
            active => new UnregisterBrokerHandler(active.View, active.Node.Controller)),
        Api.Forwarded(
            ApiKey.UnregisterController,
            Whole(Alter),
            active => new NodeRequestHandler<UnregisterControllerRequest, UnregisterControllerResponse>(
                (request, _) => active.Node.ControllerApis.UnregisterControllerAsync(
                    request, [.. active.Node.Quorum.Voters.Voters.Select(voter => voter.Id), active.Node.NodeId]))),
        Api.Forwarded(
            ApiKey.DescribeQuorum,
            Whole(Describe),
            active => new DescribeQuorumHandler(active.Node, active.Time)),
        Api.Forwarded(
            ApiKey.AddRaftVoter,
            Whole(Alter),
            active => new QuorumHandler<AddRaftVoterRequest, AddRaftVoterResponse>(active.Node)),
        Api.Forwarded(
            ApiKey.RemoveRaftVoter,
            Whole(Alter),
            active => new QuorumHandler<RemoveRaftVoterRequest, RemoveRaftVoterResponse>(active.Node)),

        OfQuorum<VoteRequest, VoteResponse>(ApiKey.Vote),
        OfQuorum<BeginQuorumEpochRequest, BeginQuorumEpochResponse>(ApiKey.BeginQuorumEpoch),
        OfQuorum<EndQuorumEpochRequest, EndQuorumEpochResponse>(ApiKey.EndQuorumEpoch),
        OfQuorum<FetchRequest, FetchResponse>(ApiKey.Fetch),
        OfQuorum<FetchSnapshotRequest, FetchSnapshotResponse>(ApiKey.FetchSnapshot),
        OfQuorum<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(ApiKey.UpdateRaftVoter),

        Api.OfControllers(ApiKey.Envelope, Whole(ClusterAction), controller => new EnvelopeHandler(controller.Local)),
        OfNodes<BrokerRegistrationRequest, BrokerRegistrationResponse>(
            ApiKey.BrokerRegistration, (apis, request, _) => apis.RegisterBrokerAsync(request)),
        Api.OfControllers(
            ApiKey.BrokerHeartbeat,
            Whole(ClusterAction),
            controller => new NodeRequestHandler<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(
                (request, _) => HeartbeatAsync(controller.Node, request))),
        OfNodes<ControllerRegistrationRequest, ControllerRegistrationResponse>(
            ApiKey.ControllerRegistration, (apis, request, _) => apis.RegisterControllerAsync(request)),
        OfNodes<AlterPartitionRequest, AlterPartitionResponse>(
            ApiKey.AlterPartition, (apis, request, version) => apis.AlterPartitionAsync(request, version)),
        OfNodes<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse>(
            ApiKey.AssignReplicasToDirs, (apis, request, _) => apis.AssignReplicasToDirsAsync(request)),
        OfNodes<AllocateProducerIdsRequest, AllocateProducerIdsResponse>(
            ApiKey.AllocateProducerIds, (apis, request, _) => apis.AllocateProducerIdsAsync(request)),
    ];

    private static async ValueTask<BrokerHeartbeatResponse> HeartbeatAsync(
        ClusterNode node, BrokerHeartbeatRequest request)
    {
        var response = await node.ControllerApis.HeartbeatAsync(request).ConfigureAwait(false);
        node.Events.Exchange(request, response);
        node.Loads.Exchange(request, response);
        return response;
    }

    /// <summary>An API by which the nodes of the quorum ask each other.</summary>
    private static Api OfQuorum<TRequest, TResponse>(ApiKey key)
        where TRequest : class, IRequest<TResponse>, new()
        where TResponse : class, IResponse, new() => Api.OfControllers(
            key, Whole(ClusterAction), controller => new QuorumHandler<TRequest, TResponse>(controller.Node));

    /// <summary>An API by which other nodes ask the active controller.</summary>
    private static Api OfNodes<TRequest, TResponse>(
        ApiKey key, Func<ControllerApis, TRequest, short, ValueTask<TResponse>> answer)
        where TRequest : class, IRequest<TResponse>, new()
        where TResponse : class, IResponse, new() => Api.OfControllers(
            key,
            Whole(ClusterAction),
            controller => new NodeRequestHandler<TRequest, TResponse>(
                (request, version) => answer(controller.Node.ControllerApis, request, version)));
}
