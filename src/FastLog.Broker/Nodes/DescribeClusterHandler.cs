using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Broker.Schemas;
using FastLog.Broker.Topics;
using FastLog.Cluster;
using FastLog.Cluster.Events;
using FastLog.Cluster.Health;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Nodes;

/// <summary>
/// DescribeCluster: the cluster's id and its nodes. A broker's listener tells of brokers, a controller's listener of
/// controllers (KIP-919).
/// </summary>
/// <param name="view">This node.</param>
/// <param name="endPointType">Which of them are told of here.</param>
/// <param name="events">What has happened lately, where that is told.</param>
internal sealed class DescribeClusterHandler(IBrokerView view, DescribedNodes endPointType, EventList? events = null)
    : RequestHandler<DescribeClusterRequest, DescribeClusterResponse>
{
    private const string Unsupported = "Unsupported endpoint type ";

    /// <summary>What a broker tells beyond Kafka's answer; null on a controller's listener.</summary>
    public BrokerDetails? Details { get; init; }

    /// <summary>Takes pulses and knows who has stepped back; null where nobody does.</summary>
    public ClusterNode? Node { get; init; }

    /// <summary>Answers the calls for <c>_schemas</c>; null on a controller's listener.</summary>
    public SchemaTopic? Schemas { get; init; }

    // It waits only where it was asked to, as for a measurement.
    protected override RequestPhase WaitsIn => RequestPhase.Idle;

    protected override bool IsOfNode(DescribeClusterRequest request) =>
        !request.Pulse.IsEmpty || request.SchemaTopicId != Guid.Empty;

    internal override ValueTask<DescribeClusterResponse> HandleAsync(
        RequestContext context, DescribeClusterRequest request)
    {
        if (request.SchemaTopicId != Guid.Empty && Schemas is not null && context.MayBeNode())
        {
            return new(Schemas.AnswerAsync(request));
        }

        if (IsOfNode(request))
        {
            return ValueTask.FromResult(context.MayBeNode()
                ? new DescribeClusterResponse { Pulse = Node?.AnswerPulse(request.Pulse) ?? default }
                : request.ErrorResponse(ErrorCode.ClusterAuthorizationFailed, context.Version));
        }

        // ClusterAction lets a node's pulses in, and nothing else.
        if (endPointType == DescribedNodes.Controllers
            && !context.Allows(AclOperation.Alter, AclResourceType.Cluster, AclBinding.ClusterName))
        {
            return ValueTask.FromResult(request.ErrorResponse(ErrorCode.ClusterAuthorizationFailed, context.Version));
        }

        if (request.EndpointType != (sbyte)endPointType)
        {
            return ValueTask.FromResult(Refuse(context, request));
        }

        if ((request.IncludeEvents || request.IncludeAilments) && context.OperationsOnCluster() == 0)
        {
            return ValueTask.FromResult(request.ErrorResponse(ErrorCode.ClusterAuthorizationFailed, context.Version));
        }

        var response = new DescribeClusterResponse
        {
            ClusterId = view.Image.ClusterId,
            EndpointType = (sbyte)endPointType,
        };
        if (endPointType == DescribedNodes.Brokers)
        {
            AddBrokers(response, context.Connection.ListenerName, request);
        }
        else
        {
            AddControllers(response, context.Connection.ListenerName);
        }

        if (request.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = context.OperationsOnCluster();
        }

        foreach (var one in request.IncludeEvents ? events?.Recent ?? [] : [])
        {
            var entry = response.Events.Add();
            (entry.TimeMs, entry.NodeId, entry.Level) = (one.TimeMs, one.NodeId, (sbyte)one.Level);
            (entry.Kind, entry.Text) = (one.Kind, one.Text);
        }

        if (request.IncludeBuilds && context.OperationsOnCluster() != 0)
        {
            var image = view.Image;
            foreach (var node in NodeVersion.AllIn(image))
            {
                var entry = response.Builds.Add();
                (entry.NodeId, entry.SoftwareVersion) = node;
                entry.IncarnationId = image.FindBroker(node.NodeId)?.IncarnationId
                    ?? image.Controllers.First(controller => controller.Id == node.NodeId).IncarnationId;
            }
        }

        Details?.AddTo(response, request, context);

        if (request.IncludeAilments && Node is not null)
        {
            AddAilments(response, request, Node, mayDescribe: context.OperationsOnCluster() != 0);
        }

        return Details?.AddMeasuredAsync(response, request, context) ?? ValueTask.FromResult(response);
    }

    // What fills the memory has the names of users and groups, so it is only for those who may describe the cluster.
    private static void AddAilments(
        DescribeClusterResponse response, DescribeClusterRequest request, ClusterNode node, bool mayDescribe)
    {
        var ailments = node.Ailments.Select(ailment => (ailment.NodeId, ailment.Name, ailment.Text))
            .Concat(node.Stalls.Select(stall => (stall.NodeId, stall.Name, stall.Text)))
            .Concat(node.FindKeyProblems().Concat(node.FindConfigProblems()).Concat(BacklogCheck.Of(node))
                .Concat(SaturationCheck.Of(node))
                .Concat(request.IncludeRefusedWrites ? node.FindRefusedWrites() : [])
                .Concat(mayDescribe ? node.FindMemoryProblems() : [])
                .Select(check => (node.NodeId, check.Name, Text: check.Reason)));
        foreach (var one in ailments)
        {
            var entry = response.Ailments.Add();
            (entry.NodeId, entry.Kind, entry.Text) = one;
        }
    }

    private DescribeClusterResponse Refuse(in RequestContext context, DescribeClusterRequest request)
    {
        var isKnown = Enum.IsDefined((DescribedNodes)request.EndpointType);
        return new DescribeClusterResponse
        {
            // Version 0 always asks for brokers and knows neither of the other errors.
            ErrorCode = context.Version == 0 ? ErrorCode.InvalidRequest
                : isKnown ? ErrorCode.MismatchedEndpointType
                : ErrorCode.UnsupportedEndpointType,
            ErrorMessage = isKnown
                ? $"The request was sent to an endpoint of type {NameOf(endPointType)}, "
                    + $"but we wanted an endpoint of type {NameOf((DescribedNodes)request.EndpointType)}"
                : Unsupported + request.EndpointType,
        };
    }

    private static string NameOf(DescribedNodes nodes) => nodes == DescribedNodes.Brokers ? "BROKER" : "CONTROLLER";

    private void AddBrokers(DescribeClusterResponse response, string listener, DescribeClusterRequest request)
    {
        response.ControllerId = ShownBrokers.ControllerId(view, listener);
        foreach (var broker in view.Image.Brokers)
        {
            if (broker.FindEndPoint(listener) is { } endPoint && (!broker.IsFenced || request.IncludeFencedBrokers))
            {
                var entry = response.Brokers.Add();
                (entry.BrokerId, entry.Host, entry.Port) = (broker.Id, endPoint.Host, endPoint.Port);
                (entry.Rack, entry.IsFenced) = (broker.Rack, broker.IsFenced);
                entry.IsCordoned = request.IncludeCordons && view.Image.IsCordoned(broker.Id);
            }
        }
    }

    private void AddControllers(DescribeClusterResponse response, string listener)
    {
        // A voter is known before it has registered; who is not among the voters yet has.
        var controllers = view.Image.Controllers
            .Select(controller => (controller.Id, EndPoints: controller.EndPoints
                .Select(endPoint => (endPoint.ListenerName, endPoint.Host, endPoint.Port))))
            .Concat(view.Quorum.Voters.Voters.Select(voter => (voter.Id, EndPoints: voter.EndPoints
                .Select(endPoint => (endPoint.ListenerName, endPoint.Host, endPoint.Port)))))
            .DistinctBy(controller => controller.Id)
            .OrderBy(controller => controller.Id);
        var leaderId = view.Quorum.Leader.LeaderId;
        foreach (var (id, endPoints) in controllers)
        {
            foreach (var (_, host, port) in endPoints.Where(endPoint => endPoint.ListenerName == listener))
            {
                var entry = response.Brokers.Add();
                (entry.BrokerId, entry.Host, entry.Port) = (id, host, port);
                response.ControllerId = id == leaderId ? leaderId : response.ControllerId;
            }
        }
    }
}

/// <summary>Which nodes DescribeCluster tells of; the numbers are Kafka's.</summary>
internal enum DescribedNodes
{
    /// <summary>Those that serve clients.</summary>
    Brokers = 1,

    /// <summary>Those that may be the active controller.</summary>
    Controllers = 2,
}
