using System.Text.Json;

namespace FastLog.Iceberg.State;

/// <summary>A record of the ledger's topic. Readers ignore fields that they do not know, so the format's version
/// changes only when that would mislead them.</summary>
/// <param name="Key">The kind of record, the table, and what else identifies it, with slashes between them.</param>
/// <param name="Value">JSON; null for a tombstone.</param>
public sealed record LedgerRecord(string Key, byte[]? Value)
{
    public const string DefinitionKind = "table";
    public const string StatusKind = "writer";
    public const string PointerKind = "pointer";
    public const string DropKind = "drop";
    public const string SigningKeyKind = "signing-key";
    public const string EncryptionKeyKind = "token-key";

    private const int FormatVersion = 1;

    // A definition is stored in the lowest version that has all its options.
    private const int OptionsVersion = 2;

    public bool HasLaterFormat => Parse<JsonElement>() is { Version: > FormatVersion };

    public static string DefinitionKey(string table) => $"{DefinitionKind}/{table}";

    public static string StatusKey(string table, string writer) => $"{StatusKind}/{table}/{writer}";

    public static string KeyOf(TablePointer pointer) =>
        $"{PointerKind}/{pointer.Table}/{pointer.Version}/{pointer.Nonce:N}";

    public static string KeyOf(TableDrop drop) => $"{DropKind}/{Path.GetFileName(drop.Folder)}";

    public static LedgerRecord Of(TableDefinition definition) => Of(
        DefinitionKey(definition.Name),
        definition,
        definition is { Values: ValueMode.Bytes or ValueMode.Schema, Keys: ValueMode.Bytes, ValueSchema: null }
            ? FormatVersion
            : OptionsVersion);

    public static LedgerRecord Of(TableDrop drop) => Of(KeyOf(drop), drop);

    public static LedgerRecord OfSigningKey(Guid id, byte[] key) => Of($"{SigningKeyKind}/{id:N}", key);

    public static LedgerRecord Of(WriterStatus status) => Of(StatusKey(status.Table, status.WriterId), status);

    public static LedgerRecord Of(TablePointer pointer) => Of(KeyOf(pointer), pointer);

    public static LedgerRecord Tombstone(string key) => new(key, null);

    /// <summary>Null for a tombstone, and for a value that cannot be read.</summary>
    public T? Read<T>()
        where T : class => Parse<T>() is { Version: FormatVersion } read ? read.Value : null;

    public TableDefinition? ReadDefinition() =>
        Parse<TableDefinition>() is { Version: FormatVersion or OptionsVersion } read ? read.Value : null;

    private static LedgerRecord Of<T>(string key, T value, int version = FormatVersion) =>
        new(key, JsonSerializer.SerializeToUtf8Bytes(new(version, value), LedgerJson.Of<T>()));

    private Versioned<T>? Parse<T>()
    {
        try
        {
            return Value is null ? null : JsonSerializer.Deserialize(Value, LedgerJson.Of<T>());
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
