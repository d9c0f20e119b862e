using System.Collections.Immutable;
using System.Globalization;

namespace FastLog.Iceberg.State;

/// <summary>What the ledger's records add up to. Readers must agree whether or not the topic has been compacted, so an
/// unreadable value removes its key like a tombstone.</summary>
public sealed record LedgerState
{
    public static LedgerState Empty { get; } = new();

    public ImmutableSortedDictionary<string, TableDefinition> Definitions { get; private init; } =
        None<TableDefinition>();

    /// <summary>How many records could not be read.</summary>
    public int SkippedCount { get; private init; }

    /// <summary>The tables of FastLog's own catalog, by name. They outlive their definitions.</summary>
    public IEnumerable<string> StoredTables => Proposals.Keys.Where(table => PointerOf(table) is not null);

    /// <summary>The tables that were dropped lately, by the keys of their records.</summary>
    public ImmutableSortedDictionary<string, TableDrop> Drops { get; private init; } = None<TableDrop>();

    /// <summary>Those of dropped tables. Earlier releases know no drops, and follow these until they are deleted.
    /// </summary>
    public IEnumerable<TablePointer> VoidPointers =>
        Drops.Values.SelectMany(drop => ProposalsOf(drop.Table).Where(drop.Voids));

    private ImmutableSortedDictionary<string, byte[]> TokenKeys { get; init; } = None<byte[]>();

    private ImmutableSortedDictionary<string, WriterStatus> Statuses { get; init; } = None<WriterStatus>();

    // Each table's pointers that have no tombstone yet, in the order of the log.
    private ImmutableSortedDictionary<string, TablePointer[]> Proposals { get; init; } = None<TablePointer[]>();

    public IReadOnlyList<WriterStatus> StatusesOf(string table) =>
        [.. Statuses.Values.Where(status => status.Table == table)];

    /// <summary>Keys for the access tokens of FastLog's own catalog, by the keys of their records.</summary>
    public IEnumerable<KeyValuePair<string, byte[]>> TokenKeysOf(string kind) =>
        TokenKeys.Where(key => key.Key.StartsWith($"{kind}/", StringComparison.Ordinal));

    /// <summary>The first proposal of the highest version, unless its table was dropped.</summary>
    public TablePointer? PointerOf(string table) => ProposalsOf(table)
        .Where(pointer => !Drops.Values.Any(drop => drop.Voids(pointer)))
        .MaxBy(pointer => pointer.Version);

    /// <summary>The other proposals. No later record can make one of them the table's pointer.</summary>
    public IEnumerable<TablePointer> ObsoletePointersOf(string table)
    {
        var current = PointerOf(table);
        return ProposalsOf(table).Where(pointer => pointer != current);
    }

    public LedgerState Apply(LedgerRecord record) => record.Key.Split('/') switch
    {
        [LedgerRecord.DefinitionKind, var table] => ApplyDefinition(record, table),
        [LedgerRecord.StatusKind, _, _, ..] => ApplyStatus(record),
        [LedgerRecord.PointerKind, { Length: > 0 } table, var number, var id]
            when table.All(TableDefinition.IsNameCharacter)
            && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            && Guid.TryParseExact(id, "N", out var nonce) =>
            ApplyPointer(record, new TablePointer(table, version, nonce, Location: "")),
        [LedgerRecord.DropKind, _] => record.Read<TableDrop>() is { } drop && LedgerRecord.KeyOf(drop) == record.Key
            ? this with { Drops = Drops.SetItem(record.Key, drop) }
            : Skip(record) with { Drops = Drops.Remove(record.Key) },
        [LedgerRecord.SigningKeyKind or LedgerRecord.EncryptionKeyKind, _] => record.Read<byte[]>() is { } key
            ? this with { TokenKeys = TokenKeys.SetItem(record.Key, key) }
            : Skip(record) with { TokenKeys = TokenKeys.Remove(record.Key) },

        // A note of 0.8.0, which says nothing about the tables.
        ["key-erasure"] => this,
        _ => Skip(record),
    };

    private static ImmutableSortedDictionary<string, T> None<T>() =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    private TablePointer[] ProposalsOf(string table) => Proposals.TryGetValue(table, out var found) ? found : [];

    private LedgerState Skip(LedgerRecord record) =>
        record.Value is null ? this : this with { SkippedCount = SkippedCount + 1 };

    private LedgerState ApplyDefinition(LedgerRecord record, string table) =>
        record.ReadDefinition() is { Topic.Length: > 0, CommitIntervalMs: >= 0 } definition
        && definition.Name == table && TableDefinition.WhyNotName(table) is null
            ? this with { Definitions = Definitions.SetItem(table, definition) }
            : Skip(record) with { Definitions = Definitions.Remove(table) };

    private LedgerState ApplyStatus(LedgerRecord record) =>
        record.Read<WriterStatus>() is { } status && LedgerRecord.StatusKey(status.Table, status.WriterId) == record.Key
            ? this with { Statuses = Statuses.SetItem(record.Key, status) }
            : Skip(record) with { Statuses = Statuses.Remove(record.Key) };

    private LedgerState ApplyPointer(LedgerRecord record, TablePointer ofKey)
    {
        // A pointer of a later release still takes its version. A writer that skipped it would fork the table.
        var pointer = record.Read<TablePointer>() ?? (record.HasLaterFormat ? ofKey : null);
        var proposals = ProposalsOf(ofKey.Table);
        return pointer is not null && HasKey(pointer)
            ? WithProposals(ofKey.Table, proposals.Any(HasKey) ? proposals : [.. proposals, pointer])
            : Skip(record).WithProposals(ofKey.Table, [.. proposals.Where(other => !HasKey(other))]);

        bool HasKey(TablePointer other) => LedgerRecord.KeyOf(other) == record.Key;
    }

    private LedgerState WithProposals(string table, TablePointer[] proposals) =>
        this with { Proposals = proposals is [] ? Proposals.Remove(table) : Proposals.SetItem(table, proposals) };
}
