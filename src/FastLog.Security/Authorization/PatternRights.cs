namespace FastLog.Security.Authorization;

/// <summary>What the ACLs with one name say, by principal and host.</summary>
internal sealed class PatternRights
{
    private static readonly KafkaPrincipal Everyone = PrincipalOf(AclBinding.Everyone);

    private readonly Dictionary<KafkaPrincipal, HostRights[]> _byPrincipal;
    private readonly HostRights[] _ofEveryone;

    /// <summary>Sums up ACLs that have their name in common.</summary>
    public PatternRights(IEnumerable<AclBinding> acls)
    {
        _byPrincipal = acls
            .GroupBy(acl => PrincipalOf(acl.Principal))
            .ToDictionary(
                ofPrincipal => ofPrincipal.Key,
                ofPrincipal => ofPrincipal
                    .GroupBy(acl => ClientHost.Normalize(acl.Host), StringComparer.Ordinal)
                    .Select(ofHost => HostRights.Of(ofHost.Key, ofHost))
                    .ToArray());
        _byPrincipal.Remove(Everyone, out var ofEveryone);
        _ofEveryone = ofEveryone ?? [];
    }

    /// <summary>Adds what they say about a principal at a host.</summary>
    public void AddTo(ref AclRights rights, KafkaPrincipal principal, string host)
    {
        rights.HasAcls = true;
        Add(ref rights, _ofEveryone, host);
        if (_byPrincipal.Count > 0 && _byPrincipal.TryGetValue(principal, out var own))
        {
            Add(ref rights, own, host);
        }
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

    // An ACL of before such names were checked is about nobody.
    private static KafkaPrincipal PrincipalOf(string text) =>
        KafkaPrincipal.Parse(text) ?? new KafkaPrincipal("", text);

    private readonly record struct HostRights(string Host, HostRange? Range, int Allowed, int Denied)
    {
        public static HostRights Of(string host, IEnumerable<AclBinding> acls)
        {
            var (allowed, denied) = (0, 0);
            foreach (var acl in acls)
            {
                allowed |= acl.Permission == AclPermissionType.Allow ? AclOperations.AllowedBy(acl.Operation) : 0;
                denied |= acl.Permission == AclPermissionType.Deny ? AclOperations.DeniedBy(acl.Operation) : 0;
            }

            return new HostRights(host, HostRange.Parse(host), allowed, denied);
        }
    }
}
