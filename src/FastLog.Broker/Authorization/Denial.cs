using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authorization;

/// <summary>A right that a request lacked. The client is told only the error, but an operator needs the right.
/// </summary>
internal sealed record Denial(ApiKey Api, Right Right, string Name)
{
    /// <summary>The missing right in words; null if it is not the reason for this error.</summary>
    /// <remarks>Whoever may see other users' errors may list the groups, but perhaps not the other resources.</remarks>
    public string? Explain(ApiKey api, ErrorCode error) => api != Api || error != Right.Refusal
        ? null
        : $"The user lacks {Right.Operation} on the " + Right.Resource switch
        {
            AclResourceType.Topic => "topic.",
            AclResourceType.Group => $"group '{Name}'.",
            AclResourceType.Cluster => "cluster.",
            AclResourceType.TransactionalId => "transactional id.",
            _ => "token or its owner.",
        };
}
