namespace FastLog.Security.Authorization;

/// <summary>Which ACLs are meant; what is left out says nothing.</summary>
public sealed record AclFilter
{
    /// <summary>The type of the resources.</summary>
    public AclResourceType ResourceType { get; init; } = AclResourceType.Any;

    /// <summary>Their name, or null.</summary>
    public string? ResourceName { get; init; }

    /// <summary>How the name stands in the ACL; <see cref="AclPatternType.Match"/> finds all that concern a
    /// resource.</summary>
    public AclPatternType PatternType { get; init; } = AclPatternType.Any;

    /// <summary>The principal, as the ACL has it, or null.</summary>
    public string? Principal { get; init; }

    /// <summary>The host, as the ACL has it, or null.</summary>
    public string? Host { get; init; }

    /// <summary>The operation, as the ACL has it.</summary>
    public AclOperation Operation { get; init; } = AclOperation.Any;

    /// <summary>Whether it allows or forbids.</summary>
    public AclPermissionType Permission { get; init; } = AclPermissionType.Any;

    /// <summary>Whether the filter has a value of a later version, so that nobody knows what it means.</summary>
    public bool HasUnknown =>
        !Enum.IsDefined(ResourceType) || !Enum.IsDefined(PatternType) || !Enum.IsDefined(Operation)
        || !Enum.IsDefined(Permission) || ResourceType == AclResourceType.Unknown
        || PatternType == AclPatternType.Unknown || Operation == AclOperation.Unknown
        || Permission == AclPermissionType.Unknown;

    /// <summary>The filter that means one ACL and no other.</summary>
    public static AclFilter Exactly(AclBinding acl)
    {
        ArgumentNullException.ThrowIfNull(acl);
        return new()
        {
            ResourceType = acl.ResourceType,
            ResourceName = acl.ResourceName,
            PatternType = acl.PatternType,
            Principal = acl.Principal,
            Host = acl.Host,
            Operation = acl.Operation,
            Permission = acl.Permission,
        };
    }

    /// <summary>Whether an ACL is meant.</summary>
    public bool Matches(AclBinding acl)
    {
        ArgumentNullException.ThrowIfNull(acl);
        return (ResourceType == AclResourceType.Any || ResourceType == acl.ResourceType)
            && (PatternType is AclPatternType.Any or AclPatternType.Match || PatternType == acl.PatternType)
            && (ResourceName is null || MatchesName(acl))
            && (Principal is null || Principal == acl.Principal)
            && (Host is null || Host == acl.Host)
            && (Operation == AclOperation.Any || Operation == acl.Operation)
            && (Permission == AclPermissionType.Any || Permission == acl.Permission);
    }

    private bool MatchesName(AclBinding acl) => PatternType != AclPatternType.Match
        ? acl.ResourceName == ResourceName
        : acl.PatternType == AclPatternType.Prefixed
            ? ResourceName!.StartsWith(acl.ResourceName, StringComparison.Ordinal)
            : acl.ResourceName == ResourceName || acl.ResourceName == AclBinding.Wildcard;
}
