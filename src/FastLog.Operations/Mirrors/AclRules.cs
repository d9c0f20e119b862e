using FastLog.Security.Authorization;

namespace FastLog.Operations.Mirrors;

/// <summary>An ACL that only one side has, and that the sync creates or deletes here.</summary>
internal sealed record AclDifference(AclBinding Acl, bool IsAtSource)
    : Difference(IsAtSource ? $"the copy lacks the ACL '{Acl}'" : $"the source has revoked the ACL '{Acl}'")
{
    /// <summary>Whatever takes a right away comes first: new denials, revoked grants, new grants, revoked denials.
    /// A grant that only changes its form goes after the new one has come, so that no client is refused in between.
    /// </summary>
    public int Rank => Acl.Permission == AclPermissionType.Deny ? (IsAtSource ? 0 : 4)
        : IsAtSource ? 2
        : IsReplaced ? 3 : 1;

    /// <summary>Whether the source still has it, but it is to be narrower or wider here.</summary>
    public bool IsReplaced { get; init; }
}

/// <summary>The names of some topics, groups or transactional ids, by the cluster on which they live.</summary>
public sealed record Residents(HashSet<string> Here, HashSet<string> AtSource)
{
    /// <summary>Those that this cluster uses for itself. Unlike <see cref="Here"/>, none came by this mirror.</summary>
    public HashSet<string> Own { get; init; } = [];

    /// <summary>Those that an ACL is limited to if it reaches too far.</summary>
    public HashSet<string> Copied { get; init; } = [];
}

/// <summary>Decides who owns an ACL, and compares the ACLs of both sides. It asks nobody.</summary>
/// <remarks>An ACL belongs to the cluster on which its resources live. Of those that belong to the source, the sync
/// deletes only the ones that it has noted as the source's.</remarks>
/// <param name="view">The mirror.</param>
/// <param name="residents">The resources by their type.</param>
public sealed class AclRules(MirrorView view, Dictionary<AclResourceType, Residents> residents)
{
    private enum Owner
    {
        Source,
        Here,

        /// <summary>It covers resources on both sides, so neither side may change it for the other.</summary>
        Both,

        /// <summary>It is about nothing that this mirror copies.</summary>
        Other,
    }

    /// <summary>The topic that an ACL names; null for patterns and for other resources.</summary>
    public static string? TopicOf(AclBinding acl) =>
        acl.ResourceType == AclResourceType.Topic && NamesOne(acl) ? acl.ResourceName : null;

    /// <summary>Whether an ACL is neither a prefix nor the wildcard.</summary>
    public static bool NamesOne(AclBinding acl) =>
        acl.PatternType == AclPatternType.Literal && acl.ResourceName != AclBinding.Wildcard;

    /// <summary>Whether an ACL is about any of some names.</summary>
    public static bool Covers(AclBinding acl, HashSet<string> names) =>
        NamesOne(acl) ? names.Contains(acl.ResourceName)
        : acl.PatternType == AclPatternType.Literal ? names.Count > 0
        : names.Any(name => name.StartsWith(acl.ResourceName, StringComparison.Ordinal));

    /// <summary>Whether an ACL is about applications. Those that administer the source stay there.</summary>
    public static bool Follows(AclBinding acl, Func<string, bool> isFollowed) => TopicOf(acl) is { } topic
        ? isFollowed(topic)
        : acl.ResourceType is AclResourceType.Topic or AclResourceType.Group or AclResourceType.TransactionalId;

    /// <summary>The differences, and the changes of notes on ACLs that stay as they are.</summary>
    /// <param name="source">The source's ACLs.</param>
    /// <param name="here">This cluster's.</param>
    /// <param name="isFromHere">Whether the source has an ACL only as a copy of this cluster's.</param>
    public (List<Difference> Differences, List<KeyValuePair<string, string?>> Notes) Compare(
        IReadOnlyList<AclBinding> source, IReadOnlyList<AclBinding> here, Func<AclBinding, bool> isFromHere)
    {
        var (ours, noted) = (here.ToHashSet(), MirrorNotes.Acls.Of(view.Mirror));
        var (isReversed, shared) = (view.IsReversed, MirrorNotes.SharedAcls.Of(view.Mirror));

        // A reversal needs the notes of a mirror that has switched everything. A last turn may still run then, if the
        // broker that has told the notes was a moment behind.
        var isCopying = view.Mirror.Topics.Any(topic => topic.IsCopying);
        var (wanted, differences) = new AclScope(view.Settings, residents).Narrow(source, Stays);
        var (theirs, alike) = (wanted.ToHashSet(), source.ToLookup(WithoutResource));
        var notes = shared.Keys.Except(here.Select(acl => $"{acl}"))
            .Select(gone => MirrorNotes.SharedAcls.Set(gone, null)).ToList();
        foreach (var acl in wanted.Union(here).Where(acl => TopicOf(acl) is not { } topic || view.Concerns(topic)))
        {
            var (owner, route) = (OwnerOf(acl), noted.GetValueOrDefault($"{acl}"));
            var isRevoked = !theirs.Contains(acl) && (route is not null || view.Copies.WasSwitched(acl));
            var isNew = !ours.Contains(acl) && !isFromHere(acl);
            var (concernsSource, wasShared) = (owner is Owner.Source or Owner.Both, shared.ContainsKey($"{acl}"));
            if (owner == Owner.Here && route is not null && isCopying)
            {
                notes.Add(MirrorNotes.Acls.Set($"{acl}", null));
            }
            else if (owner == Owner.Both && (isRevoked || isNew))
            {
                differences.Add(new(
                    $"only {(isNew ? "the source" : "this cluster")} has the ACL '{acl}'. It also covers local "
                    + "resources, so it is not mirrored: add or delete it manually so that both clusters match"));
            }
            else if (owner == Owner.Source && (isRevoked || isNew))
            {
                var isReplaced = isRevoked && IsAtSourceInSomeForm(acl);
                differences.Add(new AclDifference(acl, isNew) { IsReplaced = isReplaced });
            }
            else if (concernsSource && !theirs.Contains(acl) && (wasShared || (isReversed && owner == Owner.Source)))
            {
                differences.Add(new(
                    $"only this cluster has the ACL '{acl}': delete it if it was revoked in the source cluster",
                    DifferenceKind.Notice));
            }
            else if (owner == Owner.Source && ours.Contains(acl) && !isFromHere(acl)
                && (route is not null || isReversed) && route != view.Copies.RouteOf(acl))
            {
                // After a reversal, the ACLs that both sides have belong to the new source.
                notes.Add(MirrorNotes.Acls.Set($"{acl}", view.Copies.RouteOf(acl)));
            }
            else if (concernsSource && route is null && !wasShared
                && ours.Contains(acl) && theirs.Contains(acl) && !isFromHere(acl))
            {
                notes.Add(MirrorNotes.SharedAcls.Set($"{acl}"));
            }
        }

        // What cannot be listed still belongs to the source while no topic has moved. Taking rights away must not wait.
        if (residents.GetValueOrDefault(AclResourceType.Topic)?.Here.Count == 0)
        {
            var brought = here.Where(acl => IsUnread(acl) && AclScope.IsGrant(acl) && noted.ContainsKey($"{acl}"))
                .ToLookup(IsAtSourceInSomeForm);
            var denials = source.Where(acl => IsUnread(acl) && !AclScope.IsGrant(acl) && !isFromHere(acl)).Except(ours);
            differences.AddRange(brought[false].Select(acl => new AclDifference(acl, IsAtSource: false)));
            differences.AddRange(denials.SelectMany(denial => Against([.. brought[true]], denial)).Except(ours)
                .Select(acl => new AclDifference(acl, IsAtSource: true)));
        }

        return (differences, notes);

        bool IsUnread(AclBinding acl) => !residents.ContainsKey(acl.ResourceType);

        bool IsAtSourceInSomeForm(AclBinding acl) =>
            alike[WithoutResource(acl)].Any(one => AclScope.Includes(one, acl));

        // The mirror narrows only what it has brought, and only until a switch makes applications here depend on it.
        bool Stays(AclBinding acl) => isFromHere(acl) || (ours.Contains(acl)
            && (!noted.ContainsKey($"{acl}") || isReversed || OwnerOf(acl) is Owner.Here or Owner.Both));
    }

    // A wide denial could lock this cluster's own applications out, so it goes only as far as the copied grants do.
    private static IEnumerable<AclBinding> Against(List<AclBinding> grants, AclBinding denial) =>
        NamesOne(denial) || grants.Exists(grant => AclScope.Includes(grant, denial))
            ? [denial]
            : AclScope.Within(grants, denial);

    private static AclBinding WithoutResource(AclBinding acl) =>
        acl with { ResourceName = "", PatternType = AclPatternType.Literal };

    private Owner OwnerOf(AclBinding acl)
    {
        if (!residents.TryGetValue(acl.ResourceType, out var names))
        {
            return Owner.Other;
        }

        // The patterns say only what is added: a topic that they no longer choose goes on copying.
        return Covers(acl, names.Here) ? (Covers(acl, names.AtSource) ? Owner.Both : Owner.Here)
            : Follows(acl, topic => names.AtSource.Contains(topic) || view.Settings.Selects(topic)) ? Owner.Source
            : Owner.Other;
    }
}
