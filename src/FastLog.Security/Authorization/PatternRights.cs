using System.Collections.Immutable;

namespace FastLog.Security.Authorization;

/// <summary>What the ACLs with one name say, by principal and host. Immutable.</summary>
internal sealed class PatternRights
{
    private readonly ImmutableDictionary<KafkaPrincipal, HostRights[]> _byPrincipal;
    private readonly HostRights[] _ofEveryone;

    private PatternRights(ImmutableDictionary<KafkaPrincipal, HostRights[]> byPrincipal)
    {
        _byPrincipal = byPrincipal;
        _ofEveryone = Of(Everyone);
    }

    public static KafkaPrincipal Everyone { get; } = PrincipalOf(AclBinding.Everyone);

    /// <summary>What the first ACL of a name is added to.</summary>
    public static PatternRights Empty { get; } = new(ImmutableDictionary.Create<KafkaPrincipal, HostRights[]>());

    /// <summary>The principal of an ACL. A malformed one, which old ACLs may have, matches nobody.</summary>
    public static KafkaPrincipal PrincipalOf(string text) => KafkaPrincipal.Parse(text) ?? new KafkaPrincipal("", text);

    public bool Mentions(KafkaPrincipal principal) => _byPrincipal.ContainsKey(principal);

    /// <summary>The same with one ACL of a principal more or less; null when no ACL is left.</summary>
    public PatternRights? With(KafkaPrincipal principal, AclBinding acl, bool isAdded)
    {
        var (before, changed) = (Of(principal), HostRights.Of(acl));
        var after = isAdded ? [.. before, changed]
            : Array.FindIndex(before, changed.SaysTheSameAs) is >= 0 and var at
                ? [.. before.AsSpan(0, at), .. before.AsSpan(at + 1)]
            : before;
        var byPrincipal = after.Length == 0 ? _byPrincipal.Remove(principal) : _byPrincipal.SetItem(principal, after);
        return byPrincipal.IsEmpty ? null : new(byPrincipal);
    }

    /// <summary>Adds what they say about a principal at a host.</summary>
    public void AddTo(ref AclRights rights, KafkaPrincipal principal, string host)
    {
        rights.HasAcls = true;
        Add(ref rights, _ofEveryone, host);
        Add(ref rights, Of(principal), host);
    }

    private static void Add(ref AclRights rights, HostRights[] all, string host)
    {
        foreach (ref readonly var found in all.AsSpan())
        {
            if (found.Host == AclBinding.Wildcard || found.Host == host || found.Range?.Contains(host) == true)
            {
                rights.Allowed |= found.Allowed;
                rights.Denied |= found.Denied;
            }
        }
    }

    private HostRights[] Of(KafkaPrincipal principal) => _byPrincipal.TryGetValue(principal, out var own) ? own : [];

    /// <summary>What one ACL says.</summary>
    private readonly record struct HostRights(string Host, HostRange? Range, int Allowed, int Denied)
    {
        public static HostRights Of(AclBinding acl)
        {
            var host = ClientHost.Normalize(acl.Host);
            return new(
                host,
                HostRange.Parse(host),
                acl.Permission == AclPermissionType.Allow ? AclOperations.AllowedBy(acl.Operation) : 0,
                acl.Permission == AclPermissionType.Deny ? AclOperations.DeniedBy(acl.Operation) : 0);
        }

        public bool SaysTheSameAs(HostRights other) =>
            Host == other.Host && Allowed == other.Allowed && Denied == other.Denied;
    }
}
