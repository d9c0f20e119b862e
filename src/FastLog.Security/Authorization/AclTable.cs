using System.Collections.Immutable;

namespace FastLog.Security.Authorization;

/// <summary>
/// All ACLs, arranged so that those of a resource are found however many there are: by one look-up for its name and a
/// search for its prefixes. Immutable; asking allocates nothing, and a change copies no other name's ACLs.
/// </summary>
public sealed class AclTable
{
    private readonly ImmutableDictionary<int, ResourceAcls> _byType;

    /// <summary>Arranges ACLs.</summary>
    public AclTable(IEnumerable<AclBinding> acls) =>
        _byType = acls.Aggregate(Empty, (table, acl) => table.With(acl, isAdded: true))._byType;

    private AclTable(ImmutableDictionary<int, ResourceAcls> byType) => _byType = byType;

    public static AclTable Empty { get; } = new(ImmutableDictionary.Create<int, ResourceAcls>());

    /// <summary>The table with one ACL more or less. One that was added twice holds until it is removed twice.
    /// </summary>
    public AclTable With(AclBinding acl, bool isAdded) =>
        new(_byType.SetItem((int)acl.ResourceType, Of(acl.ResourceType).With(acl, isAdded)));

    /// <summary>What the ACLs of a resource say about somebody.</summary>
    internal AclRights RightsOf(KafkaPrincipal principal, string host, AclResourceType type, string name) =>
        Of(type).RightsOf(principal, host, name);

    /// <summary>
    /// Whether there is a name for which ACLs allow somebody an operation. A resource need not have it yet.
    /// </summary>
    /// <param name="principal">Who.</param>
    /// <param name="host">Where from.</param>
    /// <param name="operation">What.</param>
    /// <param name="type">To which resources.</param>
    /// <param name="isFreeWithoutAcl">Whether all is allowed to names without any ACL.</param>
    internal bool AllowSomewhere(
        KafkaPrincipal principal, string host, AclOperation operation, AclResourceType type, bool isFreeWithoutAcl) =>
        Of(type).AllowSomewhere(principal, host, operation, isFreeWithoutAcl);

    private ResourceAcls Of(AclResourceType type) =>
        _byType.TryGetValue((int)type, out var acls) ? acls : ResourceAcls.Empty;
}
