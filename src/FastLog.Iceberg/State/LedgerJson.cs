using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Status;
using FastLog.Schemas;

namespace FastLog.Iceberg.State;

/// <summary>The value of a <see cref="LedgerRecord"/>, with the version of its format.</summary>
internal sealed record Versioned<T>(int Version, T Value);

/// <summary>The values that the ledger's topic holds.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    Converters =
    [
        typeof(StoredEnum<GapCause>), typeof(StoredEnum<MisfitCause>), typeof(StoredEnum<SchemaType>),
        typeof(StoredEnum<TimeGrain>), typeof(StoredEnum<ValueMode>),
    ])]
[JsonSerializable(typeof(Versioned<byte[]>))]
[JsonSerializable(typeof(Versioned<JsonElement>))]
[JsonSerializable(typeof(Versioned<TableDefinition>))]
[JsonSerializable(typeof(Versioned<TableDrop>))]
[JsonSerializable(typeof(Versioned<TablePointer>))]
[JsonSerializable(typeof(Versioned<WriterStatus>))]
internal sealed partial class LedgerJson : JsonSerializerContext
{
    public static JsonTypeInfo<Versioned<T>> Of<T>() => Default.Options.GetTypeInfo<Versioned<T>>();
}
