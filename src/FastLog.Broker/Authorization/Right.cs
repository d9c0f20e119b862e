using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authorization;

/// <summary>What somebody must be allowed to do to a resource.</summary>
/// <param name="Resource">The type of the resource.</param>
/// <param name="Operation">The operation.</param>
/// <param name="OrOnCluster">An operation that gives the right to all resources when it is allowed on the cluster; null
/// for none.</param>
public sealed record Right(AclResourceType Resource, AclOperation Operation, AclOperation? OrOnCluster = null)
{
    /// <summary>The error that whoever lacks it is told.</summary>
    public ErrorCode Refusal => Resource switch
    {
        AclResourceType.Topic => ErrorCode.TopicAuthorizationFailed,
        AclResourceType.Group => ErrorCode.GroupAuthorizationFailed,
        AclResourceType.TransactionalId => ErrorCode.TransactionalIdAuthorizationFailed,
        AclResourceType.DelegationToken or AclResourceType.User => ErrorCode.DelegationTokenAuthorizationFailed,
        _ => ErrorCode.ClusterAuthorizationFailed,
    };
}

/// <summary>What an API needs.</summary>
/// <param name="Whole">The right without which a request is refused as a whole, before its handler sees it; null where
/// there is none.</param>
/// <param name="Parts">The rights to what a request is about, one for each type of resource; its handler asks.</param>
public sealed record ApiRight(Right? Whole, Right[] Parts)
{
    /// <summary>The right to a resource that a request names.</summary>
    public Right On(AclResourceType type)
    {
        foreach (var right in Parts)
        {
            if (right.Resource == type)
            {
                return right;
            }
        }

        throw new InvalidOperationException($"this API declares no right to a {type}");
    }
}
