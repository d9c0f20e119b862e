using FastLog.Broker.Listeners;
using FastLog.Broker.Nodes;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Mirrors;

/// <summary>The APIs of mirrors. Nodes use them too, to follow the topics of a source.</summary>
internal static class MirrorApis
{
    public static Api[] All =>
    [
        Api.Forwarded(
            ApiKey.AlterMirror,
            Whole(Alter, or: ClusterAction),
            Decider,
            first: service => service is ClientService broker ? new AlterMirrorHandler(broker) : Decider(service)),
        Api.OfBrokers(
            ApiKey.DescribeMirrors, Whole(Describe, or: ClusterAction), broker => new DescribeMirrorsHandler(broker)),
        Api.OfControllers(
            ApiKey.ReportMirrors,
            Whole(ClusterAction),
            controller => new NodeRequestHandler<ReportMirrorsRequest, ReportMirrorsResponse>(
                (request, _) => controller.Node.Controller.ReportMirrorsAsync(request))),
    ];

    private static NodeRequestHandler<AlterMirrorRequest, AlterMirrorResponse> Decider(NodeService controller) =>
        new((request, _) => controller.Node.Controller.AlterMirrorAsync(request));
}
