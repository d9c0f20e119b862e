using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Forwarding;

/// <summary>
/// The version in which a client's request goes to the active controller. That may run an older release than the
/// broker whose versions the client saw, and must be sent nothing that it cannot read.
/// </summary>
internal static class ForwardedVersions
{
    // The highest metadata.version that a controller registers with tells its release.
    private const short MetadataVersionOfKafka41 = 27;
    private const short MetadataVersionOfKafka42 = 29;
    private const short MetadataVersionOfKafka44 = 33;

    /// <summary>The version; null when the request asks for what the controller does not know.</summary>
    /// <param name="request">The request.</param>
    /// <param name="version">The version that the client sent it in.</param>
    /// <param name="controller">The active controller; null when it is not known.</param>
    public static short? Choose(IRequest request, short version, ControllerImage? controller) => request switch
    {
        AlterPartitionReassignmentsRequest { AllowReplicationFactorChange: true } => 0,
        AlterPartitionReassignmentsRequest when IsOlder(controller, MetadataVersionOfKafka41) => null,
        AddRaftVoterRequest { AckWhenCommitted: true } => 0,
        AddRaftVoterRequest when IsOlder(controller, MetadataVersionOfKafka42) => null,
        UnregisterControllerRequest when IsOlder(controller, MetadataVersionOfKafka44) => null,
        _ => version,
    };

    private static bool IsOlder(ControllerImage? controller, short metadataVersion) =>
        controller is not null && controller.Features.Any(
            feature => feature.Name == FeatureLevels.MetadataVersion && feature.MaxLevel < metadataVersion);
}
