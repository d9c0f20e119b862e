using System.Collections.Immutable;

namespace FastLog.Security.Authorization;

/// <summary>The ACLs of one type of resource. Immutable.</summary>
internal sealed class ResourceAcls
{
    private static readonly ImmutableHashSet<Pattern> NoPatterns = ImmutableHashSet.Create<Pattern>();

    private readonly ImmutableDictionary<string, PatternRights> _literals;
    private readonly PatternRights? _ofAll;
    private readonly PrefixTable _prefixes;

    // The names and prefixes whose ACLs mention a principal.
    private readonly ImmutableDictionary<KafkaPrincipal, ImmutableHashSet<Pattern>> _patterns;

    private ResourceAcls(
        ImmutableDictionary<string, PatternRights> literals,
        PrefixTable prefixes,
        ImmutableDictionary<KafkaPrincipal, ImmutableHashSet<Pattern>> patterns)
    {
        (_literals, _prefixes, _patterns) = (literals, prefixes, patterns);
        _ofAll = FindLiteral(AclBinding.Wildcard);
    }

    public static ResourceAcls Empty { get; } = new(
        ImmutableDictionary.Create<string, PatternRights>(StringComparer.Ordinal),
        PrefixTable.Empty,
        ImmutableDictionary.Create<KafkaPrincipal, ImmutableHashSet<Pattern>>());

    /// <inheritdoc cref="AclTable.With"/>
    public ResourceAcls With(AclBinding acl, bool isAdded)
    {
        if (acl.PatternType is not (AclPatternType.Literal or AclPatternType.Prefixed))
        {
            return this;
        }

        var (name, isLiteral) = (acl.ResourceName, acl.PatternType == AclPatternType.Literal);
        var principal = PatternRights.PrincipalOf(acl.Principal);
        var before = isLiteral ? FindLiteral(name) : _prefixes.Find(name);
        var rights = (before ?? PatternRights.Empty).With(principal, acl, isAdded);
        var patterns = rights?.Mentions(principal) == true
            ? PatternsOf(principal).Add(new(name, isLiteral))
            : PatternsOf(principal).Remove(new(name, isLiteral));
        return new(
            !isLiteral ? _literals : rights is null ? _literals.Remove(name) : _literals.SetItem(name, rights),
            isLiteral ? _prefixes : _prefixes.With(name, rights),
            patterns.IsEmpty ? _patterns.Remove(principal) : _patterns.SetItem(principal, patterns));
    }

    public AclRights RightsOf(KafkaPrincipal principal, string host, string name) =>
        RightsOf(principal, host, new Pattern(name, IsLiteral: true));

    public bool AllowSomewhere(KafkaPrincipal principal, string host, AclOperation operation, bool isFreeWithoutAcl)
    {
        AclRights toAll = default;
        _ofAll?.AddTo(ref toAll, principal, host);
        if (AclOperations.Has(toAll.Denied, operation))
        {
            return false;
        }

        // If a prefix allows a longer name, it allows itself too. So the patterns of others need no look.
        return (isFreeWithoutAcl && !toAll.HasAcls)
            || AclOperations.Has(toAll.Allowed, operation)
            || PatternsOf(principal).Concat(PatternsOf(PatternRights.Everyone))
                .Any(pattern => AclOperations.Has(RightsOf(principal, host, pattern).Granted, operation));
    }

    // A prefix stands for a name that only begins so, and has no literal ACL.
    private AclRights RightsOf(KafkaPrincipal principal, string host, Pattern pattern)
    {
        AclRights rights = default;
        _ofAll?.AddTo(ref rights, principal, host);
        (pattern.IsLiteral ? FindLiteral(pattern.Name) : null)?.AddTo(ref rights, principal, host);
        _prefixes.AddTo(ref rights, principal, host, pattern.Name);
        return rights;
    }

    private PatternRights? FindLiteral(string name) =>
        !_literals.IsEmpty && _literals.TryGetValue(name, out var rights) ? rights : null;

    private ImmutableHashSet<Pattern> PatternsOf(KafkaPrincipal principal) =>
        _patterns.TryGetValue(principal, out var patterns) ? patterns : NoPatterns;

    private readonly record struct Pattern(string Name, bool IsLiteral);
}
