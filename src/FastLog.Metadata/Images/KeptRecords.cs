using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Entry = (string Key, FastLog.Protocol.IMetadataRecord? Record);

namespace FastLog.Metadata.Images;

/// <summary>
/// What the metadata says of quotas, ACLs, credentials and tokens: the newest record of each, kept as it is. Immutable;
/// a change copies no other record.
/// </summary>
public sealed class KeptRecords
{
    // A key begins with its kind, which gives the order that Kafka writes them in.
    private const string QuotaKind = "1 ";
    private const string AclKind = "2 ";
    private const string UserKind = "3 ";
    private const string TokenKind = "4 ";

    private readonly ImmutableSortedSet<Entry> _entries;

    private KeptRecords(ImmutableSortedSet<Entry> entries, AclIndex acls) => (_entries, Acls) = (entries, acls);

    public static KeptRecords None { get; } = new(
        ImmutableSortedSet.Create<Entry>(
            Comparer<Entry>.Create((one, other) => string.CompareOrdinal(one.Key, other.Key))),
        AclIndex.Empty);

    /// <summary>What the records are about, in order.</summary>
    public IEnumerable<string> Keys => _entries.Select(entry => entry.Key);

    /// <summary>The records, in the order of a snapshot.</summary>
    public IEnumerable<IMetadataRecord> All => _entries.Select(entry => entry.Record!);

    public AclIndex Acls { get; }

    public IEnumerable<ClientQuotaRecord> Quotas => Under<ClientQuotaRecord>(QuotaKind);

    public IEnumerable<UserScramCredentialRecord> Users => Under<UserScramCredentialRecord>(UserKind);

    public IEnumerable<DelegationTokenRecord> Tokens => Under<DelegationTokenRecord>(TokenKind);

    /// <summary>What a record is about; null if it is of another kind.</summary>
    public static string? KeyOf(IMetadataRecord record) => record switch
    {
        ClientQuotaRecord quota => $"{QuotaKind}{quota.Key} {Describe(quota)}",
        AccessControlEntryRecord entry => $"{AclKind}{entry.Id}",
        RemoveAccessControlEntryRecord entry => $"{AclKind}{entry.Id}",
        UserScramCredentialRecord credential => UserKey(credential.Mechanism, credential.Name),
        RemoveUserScramCredentialRecord credential => UserKey(credential.Mechanism, credential.Name),
        DelegationTokenRecord token => TokenKind + token.TokenId,
        RemoveDelegationTokenRecord token => TokenKind + token.TokenId,
        _ => null,
    };

    /// <summary>The newest record about a key; null when there is none, or it was removed.</summary>
    public IMetadataRecord? Find(string key) => _entries.TryGetValue((key, null), out var found) ? found.Record : null;

    public UserScramCredentialRecord? FindUser(sbyte mechanism, string name) =>
        Find(UserKey(mechanism, name)) as UserScramCredentialRecord;

    public DelegationTokenRecord? FindToken(string id) => Find(TokenKind + id) as DelegationTokenRecord;

    /// <summary>The credentials of one mechanism, in the order of their names.</summary>
    public IEnumerable<UserScramCredentialRecord> UsersOf(sbyte mechanism) =>
        Under<UserScramCredentialRecord>(UserKey(mechanism, ""));

    /// <summary>Takes in the newest record about each of some keys, or takes away what it removes.</summary>
    public KeptRecords With(IReadOnlyDictionary<string, IMetadataRecord> changes)
    {
        if (changes.Count == 0)
        {
            return this;
        }

        var entries = _entries.ToBuilder();
        foreach (var (key, record) in changes)
        {
            entries.Remove((key, null));
            if (!IsRemoval(record))
            {
                entries.Add((key, record));
            }
        }

        return new(
            entries.ToImmutable(),
            Acls.With(
                removed: changes.Keys.Select(Find).OfType<AccessControlEntryRecord>(),
                added: changes.Values.OfType<AccessControlEntryRecord>()));
    }

    private static string UserKey(sbyte mechanism, string name) => $"{UserKind}{mechanism} {name}";

    private static bool IsRemoval(IMetadataRecord record) => record
        is ClientQuotaRecord { Remove: true }
        or RemoveAccessControlEntryRecord
        or RemoveUserScramCredentialRecord
        or RemoveDelegationTokenRecord;

    // The same entity may be written in another order. No name means the default entity, which is none called "".
    // A separator inside a name is doubled, so that two entities never have one key.
    private static string Describe(ClientQuotaRecord quota) => string.Join(
        '\0',
        quota.Entity
            .Select(entity => entity.EntityType + (entity.EntityName is { } name ? "=" + name : ""))
            .Select(part => part.Replace("\0", "\0\0", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal));

    private IEnumerable<TRecord> Under<TRecord>(string prefix) => _entries.From((prefix, null))
        .TakeWhile(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Select(entry => (TRecord)entry.Record!);
}
