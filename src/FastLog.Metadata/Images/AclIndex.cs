using System.Collections.Immutable;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using Entry = (FastLog.Security.Authorization.AclBinding Acl, System.Guid Id);

namespace FastLog.Metadata.Images;

/// <summary>The stored ACLs by resource name and principal, so that the controller finds one without reading the
/// others. Kafka may have stored the same ACL under several ids. Immutable.</summary>
public sealed class AclIndex
{
    // Less than every ACL of the same name and principal.
    private static readonly AclBinding Least = new(
        (AclResourceType)sbyte.MinValue,
        "",
        (AclPatternType)sbyte.MinValue,
        "",
        "",
        (AclOperation)sbyte.MinValue,
        (AclPermissionType)sbyte.MinValue);

    private readonly ImmutableSortedSet<Entry> _entries;

    private AclIndex(ImmutableSortedSet<Entry> entries) => _entries = entries;

    public static AclIndex Empty { get; } = new(ImmutableSortedSet.Create<Entry>(Comparer<Entry>.Create(Compare)));

    public IReadOnlyList<AclBinding> All => field ??= [.. _entries.Select(entry => entry.Acl)];

    public bool Contains(AclBinding acl) => From(acl).FirstOrDefault().Acl == acl;

    /// <summary>Those that a filter means. Only a filter without an exact name reads all.</summary>
    public IEnumerable<Entry> Find(AclFilter filter)
    {
        var candidates = filter is { ResourceName: { } name, PatternType: not AclPatternType.Match }
            ? From(Least with { ResourceName = name, Principal = filter.Principal ?? "" })
                .TakeWhile(entry => entry.Acl.ResourceName == name
                    && (filter.Principal is null || entry.Acl.Principal == filter.Principal))
            : _entries;
        return candidates.Where(entry => filter.Matches(entry.Acl));
    }

    /// <summary>Those that cover a topic by its name, a prefix or the wildcard. It reads no others.</summary>
    public IEnumerable<Entry> Over(string topic)
    {
        var covering = new AclFilter { ResourceName = topic, PatternType = AclPatternType.Match };
        return Enumerable.Range(0, topic.Length + 1).Select(length => topic[..length]).Append(AclBinding.Wildcard)
            .SelectMany(name => Find(new() { ResourceType = AclResourceType.Topic, ResourceName = name }))
            .Where(entry => covering.Matches(entry.Acl));
    }

    public AclIndex With(IEnumerable<AccessControlEntryRecord> removed, IEnumerable<AccessControlEntryRecord> added)
    {
        var entries = _entries.Except(removed.Select(EntryOf)).Union(added.Select(EntryOf));
        return entries == _entries ? this : new(entries);
    }

    private static Entry EntryOf(AccessControlEntryRecord record) => (AclImage.ToBinding(record), record.Id);

    private static int Compare(Entry one, Entry other) =>
        string.CompareOrdinal(one.Acl.ResourceName, other.Acl.ResourceName) is not 0 and var byName ? byName
        : string.CompareOrdinal(one.Acl.Principal, other.Acl.Principal) is not 0 and var byPrincipal ? byPrincipal
        : string.CompareOrdinal(one.Acl.Host, other.Acl.Host) is not 0 and var byHost ? byHost
        : RestOf(one).CompareTo(RestOf(other));

    private static (int, int, int, int, Guid) RestOf(Entry entry) => (
        (int)entry.Acl.ResourceType,
        (int)entry.Acl.PatternType,
        (int)entry.Acl.Operation,
        (int)entry.Acl.Permission,
        entry.Id);

    private IEnumerable<Entry> From(AclBinding first) => _entries.From<Entry>((first, Guid.Empty));
}
