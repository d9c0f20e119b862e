using System.Collections.Immutable;

namespace FastLog.Security.Authorization;

/// <summary>
/// The prefixes of one type of resource in ordinal order. A binary search finds the last one up to a name. Whatever
/// else begins the name also begins that one, so the search goes on with what both have in common. Immutable.
/// </summary>
internal sealed class PrefixTable
{
    private readonly ImmutableSortedSet<Entry> _entries;

    private PrefixTable(ImmutableSortedSet<Entry> entries) => _entries = entries;

    public static PrefixTable Empty { get; } = new(ImmutableSortedSet.Create<Entry>(
        Comparer<Entry>.Create((one, other) => one.Prefix.Span.SequenceCompareTo(other.Prefix.Span))));

    /// <summary>The ACLs of exactly this prefix, or null.</summary>
    public PatternRights? Find(string prefix) =>
        _entries.TryGetValue(new(prefix.AsMemory()), out var found) ? found.Rights : null;

    /// <summary>The table with other ACLs for one prefix; null for none.</summary>
    public PrefixTable With(string prefix, PatternRights? rights)
    {
        var entry = new Entry(prefix.AsMemory(), rights);
        var others = _entries.Remove(entry);
        return new(rights is null ? others : others.Add(entry));
    }

    /// <summary>Adds what the ACLs of all prefixes of a name say.</summary>
    public void AddTo(ref AclRights rights, KafkaPrincipal principal, string host, string name)
    {
        var length = name.Length;
        while (length >= 0 && LastUpTo(name.AsMemory(0, length)) is { Rights: { } found } last)
        {
            length = last.Prefix.Span.CommonPrefixLength(name.AsSpan(0, length));
            if (length == last.Prefix.Length)
            {
                found.AddTo(ref rights, principal, host);
                length--;
            }
        }
    }

    private Entry LastUpTo(ReadOnlyMemory<char> name) => _entries.IndexOf(new(name)) switch
    {
        >= 0 and var at => _entries[at],
        ~0 => default,
        var next => _entries[~next - 1],
    };

    /// <summary>A prefix with its ACLs, or only a text to search for.</summary>
    private readonly record struct Entry(ReadOnlyMemory<char> Prefix, PatternRights? Rights = null);
}
