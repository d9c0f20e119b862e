using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Images;

/// <summary>The ACLs of a metadata image. Immutable.</summary>
public sealed class AclImage
{
    private readonly AclIndex _acls;

    private AclImage(MetadataImage image) => _acls = image.Kept.Acls;

    /// <summary>The ACLs, in no particular order.</summary>
    public IReadOnlyList<AclBinding> All => _acls.All;

    /// <summary>Reads the ACLs of an image.</summary>
    /// <param name="image">The image.</param>
    public static AclImage Of(MetadataImage image)
    {
        ArgumentNullException.ThrowIfNull(image);
        return new AclImage(image);
    }

    /// <summary>The ACLs that come or go.</summary>
    public static IEnumerable<(AclBinding Acl, bool IsAdded)> ChangesIn(MetadataDelta delta)
    {
        foreach (var (before, after) in delta.ChangesOf<AccessControlEntryRecord>())
        {
            var (removed, added) = (before is null ? null : ToBinding(before), after is null ? null : ToBinding(after));
            if (removed is not null && removed != added)
            {
                yield return (removed, false);
            }

            if (added is not null && added != removed)
            {
                yield return (added, true);
            }
        }
    }

    internal static AclBinding ToBinding(AccessControlEntryRecord record) => new(
        (AclResourceType)record.ResourceType,
        record.ResourceName,
        (AclPatternType)record.PatternType,
        record.Principal,
        record.Host,
        (AclOperation)record.Operation,
        (AclPermissionType)record.PermissionType);

    internal static AccessControlEntryRecord ToRecord(Guid id, AclBinding acl) => new()
    {
        Id = id,
        ResourceType = (sbyte)acl.ResourceType,
        ResourceName = acl.ResourceName,
        PatternType = (sbyte)acl.PatternType,
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = (sbyte)acl.Operation,
        PermissionType = (sbyte)acl.Permission,
    };
}
