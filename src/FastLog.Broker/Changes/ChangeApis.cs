using FastLog.Broker.Listeners;
using FastLog.Broker.Nodes;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Changes;

/// <summary>The APIs of the history of changes. Clients can only read it.</summary>
internal static class ChangeApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.DescribeChanges,
            Parts(Topic(Describe), Group(Describe), OnCluster(Describe)),
            broker => new DescribeChangesHandler(broker.View)),
        Api.OfControllers(
            ApiKey.ReportChanges,
            Whole(ClusterAction),
            controller => new NodeRequestHandler<ReportChangesRequest, ReportChangesResponse>(
                (request, _) => controller.Node.Controller.ReportChangesAsync(request))),
    ];
}
