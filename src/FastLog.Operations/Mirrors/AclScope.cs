using FastLog.Security.Authorization;

namespace FastLog.Operations.Mirrors;

/// <summary>Decides what the source's ACLs become here, so that they reach nothing of this cluster's own. It asks
/// nobody.</summary>
/// <remarks>An ACL that reaches too far is replaced by one literal ACL for each name that is copied. A move of a whole
/// cluster keeps its wildcards, which applications need for the topics and groups that they create later.</remarks>
/// <param name="settings">What the mirror follows.</param>
/// <param name="residents">The resources by their type.</param>
internal sealed class AclScope(MirrorSettings settings, Dictionary<AclResourceType, Residents> residents)
{
    /// <summary>Each copy takes a note, and the groups and a switch need most of a mirror's notes.</summary>
    public const int LiteralsMax = 25_000;

    /// <summary>Whether this cluster has topics of its own, beside those that every cluster has.</summary>
    public bool HasOwnTopics => OwnOf(AclResourceType.Topic).Any();

    /// <summary>Whether the mirror chooses every topic, and this cluster has none of its own.</summary>
    public bool IsWholeCluster => settings.SelectsEvery("") && !HasOwnTopics;

    /// <summary>The ACLs that this cluster is to have, and what the operator should know of those that changed.
    /// </summary>
    /// <param name="source">The source's ACLs.</param>
    /// <param name="stays">Whether this cluster has an ACL in its own right, so that it counts as it is.</param>
    public (List<AclBinding> Wanted, List<Difference> Remarks) Narrow(
        IReadOnlyList<AclBinding> source, Func<AclBinding, bool> stays)
    {
        var wide = source.Where(acl => !stays(acl) && ReachesTooFar(acl)).ToHashSet();
        var grants = source.Where(acl => IsGrant(acl) && !wide.Contains(acl)).ToList();

        // A denial must hold wherever a grant does.
        wide.RemoveWhere(acl => !IsGrant(acl) && grants.Exists(grant => Includes(grant, acl)));
        var wanted = source.Where(acl => !wide.Contains(acl)).ToList();
        var room = LiteralsMax;
        List<Difference> remarks = [];
        foreach (var acl in wide.OrderBy(IsGrant).ThenBy(acl => $"{acl}", StringComparer.Ordinal))
        {
            var parts = PartsOf(acl, grants);
            if (parts.Count <= room)
            {
                room -= parts.Count;
                wanted.AddRange(parts);
                remarks.AddRange(NoticeOf(acl, parts.Count));
            }
            else if (IsGrant(acl))
            {
                remarks.Add(new(
                    $"the ACL '{acl}' is not mirrored, because limiting it to what the mirror copies would take more "
                    + $"than {LiteralsMax} ACLs in all: add it here yourself, or use narrower ACLs at the source"));
            }
            else
            {
                wanted.Add(acl);
            }
        }

        return ([.. wanted.Distinct()], remarks);
    }

    /// <summary>Whether an ACL is about all resources that another one is about.</summary>
    public static bool Includes(AclBinding acl, AclBinding other) => acl.ResourceType == other.ResourceType
        && (AclRules.NamesOne(acl)
            ? AclRules.NamesOne(other) && acl.ResourceName == other.ResourceName
            : PrefixOf(other).StartsWith(PrefixOf(acl), StringComparison.Ordinal));

    /// <summary>A denial, limited to the resources of each grant that it includes.</summary>
    public static IEnumerable<AclBinding> Within(List<AclBinding> grants, AclBinding denial) => grants
        .Where(grant => Includes(denial, grant))
        .Select(grant => denial with { ResourceName = grant.ResourceName, PatternType = grant.PatternType });

    public static bool IsGrant(AclBinding acl) => acl.Permission == AclPermissionType.Allow;

    private static bool IsWildcard(AclBinding acl) =>
        acl is { PatternType: AclPatternType.Literal, ResourceName: AclBinding.Wildcard };

    private static string PrefixOf(AclBinding acl) => IsWildcard(acl) ? "" : acl.ResourceName;

    // An ACL on other topics of the source is of no concern, and a topic of the same name is reported already.
    private static IEnumerable<Difference> NoticeOf(AclBinding acl, int partsCount) =>
        IsGrant(acl) && (partsCount > 0 || acl.ResourceType != AclResourceType.Topic)
            ?
            [
                new(
                    $"the ACL '{acl}' counts here only for what the mirror copies ({partsCount} name(s)), since it "
                    + "would also cover what belongs to this cluster: add it here yourself if it should",
                    DifferenceKind.Notice),
            ]
            : [];

    private bool ReachesTooFar(AclBinding acl)
    {
        if (!residents.TryGetValue(acl.ResourceType, out var names))
        {
            return false;
        }

        if (AclRules.NamesOne(acl))
        {
            return IsGrant(acl) && names.Own.Contains(acl.ResourceName);
        }

        // A prefix of groups or transactional ids names an application, which makes up the rest as it runs.
        var reachesLaterNames = IsWildcard(acl) ? !IsWholeCluster
            : acl.ResourceType == AclResourceType.Topic && !settings.SelectsEvery(acl.ResourceName);
        return reachesLaterNames
            || OwnOf(acl.ResourceType).Any(name => name.StartsWith(PrefixOf(acl), StringComparison.Ordinal));
    }

    private IEnumerable<string> OwnOf(AclResourceType type) =>
        residents[type].Own.Where(name => type != AclResourceType.Topic || !IsOfEveryCluster(name));

    // The coordinators' topics do not make a cluster somebody else's, nor does a registry that the mirror is to fill.
    // Iceberg's catalog does: who may write to it can have any topic copied to the warehouse.
    private bool IsOfEveryCluster(string topic) => topic == InternalTopics.Schemas
        ? settings.Selects(topic)
        : topic != InternalTopics.Tables && InternalTopics.Contains(topic);

    private List<AclBinding> PartsOf(AclBinding acl, List<AclBinding> grants)
    {
        var names = residents[acl.ResourceType];
        var literals = names.Copied.Except(names.Own).Where(name => name != AclBinding.Wildcard)
            .Select(name => acl with { ResourceName = name, PatternType = AclPatternType.Literal });
        return [.. literals.Where(part => Includes(acl, part)).Union(IsGrant(acl) ? [] : Within(grants, acl))];
    }
}
