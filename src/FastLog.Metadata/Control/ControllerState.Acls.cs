using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Control;

/// <content>CreateAcls and DeleteAcls (KIP-140, KIP-290).</content>
public sealed partial class ControllerState
{
    /// <summary>ACLs that one request may create or delete: as in Kafka, so that its records always fit one atomic
    /// batch.</summary>
    public const int AclsPerRequestMax = 10_000;

    /// <summary>Creates ACLs. Each is answered for itself; one that is there already stays as it is.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="wanted">The ACLs.</param>
    public Decision<IReadOnlyList<AclCreation>> CreateAcls(MetadataImage image, IReadOnlyList<AclBinding> wanted)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(wanted);
        var created = new HashSet<AclBinding>();
        var records = new List<MetadataRecord>();
        var results = new List<AclCreation>(wanted.Count);
        foreach (var acl in wanted)
        {
            var refusal = Check(acl) ?? CheckHost(image, acl.Host);
            if (refusal is null && !created.Contains(acl) && !image.Kept.Acls.Contains(acl))
            {
                if (records.Count == AclsPerRequestMax)
                {
                    refusal = new Refusal(
                        ErrorCode.PolicyViolation, $"One request can create {AclsPerRequestMax} ACLs at most.");
                }
                else
                {
                    created.Add(acl);
                    records.Add(RecordVersions.Versioned(AclImage.ToRecord(_newId(), acl)));
                }
            }

            results.Add(new AclCreation(refusal?.Error ?? ErrorCode.None, refusal?.Message));
        }

        return new Decision<IReadOnlyList<AclCreation>>(records, results);
    }

    /// <summary>Deletes all ACLs that one of the filters means; of several filters that mean one, each tells of
    /// it.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="filters">The filters.</param>
    public static Decision<IReadOnlyList<AclDeletion>> DeleteAcls(
        MetadataImage image, IReadOnlyList<AclFilter> filters)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(filters);
        var deleted = new HashSet<Guid>();
        var results = new List<AclDeletion>(filters.Count);
        foreach (var filter in filters)
        {
            if (filter.HasUnknown)
            {
                results.Add(new AclDeletion(
                    ErrorCode.InvalidRequest,
                    "The ACL filter has a type or an operation that this controller does not know.",
                    []));
                continue;
            }

            var matching = image.Kept.Acls.Find(filter).ToList();
            deleted.UnionWith(matching.Select(entry => entry.Id));
            results.Add(new AclDeletion(ErrorCode.None, null, [.. matching.Select(entry => entry.Acl)]));
        }

        if (deleted.Count > AclsPerRequestMax)
        {
            // A part of them would look like all.
            var message =
                $"One request can delete {AclsPerRequestMax} ACLs at most, and this one matches {deleted.Count}.";
            return new([], [.. filters.Select(_ => new AclDeletion(ErrorCode.InvalidRequest, message, []))]);
        }

        return new(
            [.. deleted.Select(id => RecordVersions.Versioned(new RemoveAccessControlEntryRecord { Id = id }))],
            results);
    }

    // An older node ignores a range, and would let in whom the ACL denies.
    private static Refusal? CheckHost(MetadataImage image, string host)
    {
        const short Needed = FeatureLevels.OldestMetadataVersionWithHostRanges;
        return !HostRange.IsMeant(host) ? null
            : LevelOf(image, FeatureLevels.MetadataVersion) < Needed
                ? new Refusal(ErrorCode.UnsupportedVersion, $"A range of hosts needs metadata.version {Needed}.")
            : HostRange.Parse(host) is null
                ? new Refusal(ErrorCode.InvalidRequest, "The host is not a range in CIDR notation, as in 10.0.0.0/8.")
            : null;
    }

    private static Refusal? Check(AclBinding acl)
    {
        var reason =
            !Enum.IsDefined(acl.ResourceType) || acl.ResourceType is AclResourceType.Unknown or AclResourceType.Any
                ? $"{acl.ResourceType} is not a valid resource type for an ACL."
            : acl.PatternType is not (AclPatternType.Literal or AclPatternType.Prefixed)
                ? $"{acl.PatternType} is not a valid pattern type for an ACL."
            : !Enum.IsDefined(acl.Operation) || acl.Operation is AclOperation.Unknown or AclOperation.Any
                ? $"{acl.Operation} is not a valid operation for an ACL."
            : acl.Permission is not (AclPermissionType.Allow or AclPermissionType.Deny)
                ? $"{acl.Permission} is not a valid permission type for an ACL."
            : acl.ResourceName.Length == 0 ? "The name of the resource is empty."
            : acl.ResourceType == AclResourceType.Cluster && acl.ResourceName != AclBinding.ClusterName
                ? $"The only resource of the type CLUSTER is {AclBinding.ClusterName}."
            : KafkaPrincipal.Parse(acl.Principal) is null
                ? $"The principal {acl.Principal} has no type prefix, as in User:alice."
            : null;
        return reason is null ? null : new Refusal(ErrorCode.InvalidRequest, reason);
    }
}
