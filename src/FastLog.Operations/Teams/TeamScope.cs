using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;

namespace FastLog.Operations.Teams;

/// <summary>A principal and a resource that one entry of a file's ACLs names.</summary>
internal sealed record AclClaim(string Principal, AclResourceType Type, AclPatternType Pattern, string Name)
{
    /// <summary>An entry with neither operations nor a resource, which revokes all rights of a user.</summary>
    public static AclClaim Everywhere(string principal) => new(principal, AclResourceType.Any, AclPatternType.Any, "");
}

/// <summary>Decides which ACLs and quotas are a file's own, and so may be pruned. Naming a user is not enough: a team
/// also names the users of other teams, to share its topics with them.</summary>
internal sealed class TeamScope(TeamFile file)
{
    private readonly HashSet<AclClaim> _claims = [.. file.Claims];
    private readonly ILookup<string, AclClaim> _byPrincipal = file.Claims.ToLookup(claim => claim.Principal);
    private readonly HashSet<string> _topics = [.. file.Topics.Select(topic => topic.Name)];
    private readonly HashSet<QuotaEntity> _entities = [.. file.Quotas.Select(quota => quota.Entity)];
    private readonly HashSet<QuotaName?> _quotaUsers = [.. file.Quotas.Select(quota => quota.Entity.User)];

    /// <summary>Whether the file names an ACL's principal.</summary>
    public bool Names(AclBinding acl) => _byPrincipal.Contains(acl.Principal);

    /// <summary>Whether the file has an entity, or names its user.</summary>
    public bool Names(QuotaEntity entity) => _entities.Contains(entity) || (entity.User?.Name is { } user
        && (_quotaUsers.Contains(entity.User) || _byPrincipal.Contains(KafkaPrincipal.User(user).ToString())));

    /// <summary>Whether an ACL of a principal that the file names is on one of the file's resources.</summary>
    public bool Owns(AclBinding acl) => acl switch
    {
        _ when _claims.Contains(new(acl.Principal, acl.ResourceType, acl.PatternType, acl.ResourceName)) => true,

        // User:* is no team's own.
        { Principal: AclBinding.Everyone } => false,
        { ResourceType: AclResourceType.Topic, PatternType: AclPatternType.Literal }
            when _topics.Contains(acl.ResourceName) => true,

        // A denial is how somebody else makes an exception from a wide grant, and removing it would add a right.
        { Permission: AclPermissionType.Deny } => false,
        _ => _claims.Contains(AclClaim.Everywhere(acl.Principal)) || _byPrincipal[acl.Principal].Any(
            claim => claim.Type == acl.ResourceType && claim.Pattern == AclPatternType.Prefixed
                && acl.ResourceName.StartsWith(claim.Name, StringComparison.Ordinal)),
    };

    /// <summary>Whether the file has this entity, or the quota of its user as a whole, or revokes that user.</summary>
    public bool Owns(QuotaEntity entity) => _entities.Contains(entity) || (entity.User?.Name is { } user
        && (_entities.Contains(new(entity.User))
            || _claims.Contains(AclClaim.Everywhere(KafkaPrincipal.User(user).ToString()))));
}
